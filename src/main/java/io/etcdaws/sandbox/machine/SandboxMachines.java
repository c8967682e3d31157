package io.etcdaws.sandbox.machine;

import io.etcdaws.sandbox.aws.EmulatedAws;
import io.etcdaws.sandbox.aws.EmulatedInstance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The running machines. Thread-safe. */
public final class SandboxMachines {
    private final WorkDirectory work;
    private final EmulatedAws aws;
    private final Map<String, SandboxMachine> machines = new TreeMap<>();
    private boolean closed;

    public SandboxMachines(WorkDirectory work, EmulatedAws aws) {
        this.work = work;
        this.aws = aws;
    }

    public synchronized Map<String, SandboxMachine> all() {
        return new TreeMap<>(machines);
    }

    public synchronized Map<String, List<Long>> pids() {
        return machines.values().stream().collect(Collectors.toMap(SandboxMachine::id, SandboxMachine::pids));
    }

    /** Where clients find etcd. */
    public synchronized List<String> clientUrls() {
        return machines.values().stream().map(SandboxMachine::clientUrl).toList();
    }

    public synchronized void with(String id, Consumer<SandboxMachine> action) {
        Optional.ofNullable(machines.get(id)).ifPresent(action);
    }

    /** Whether an operator's command runs on any of them. */
    public synchronized boolean areBusy() {
        return machines.values().stream().anyMatch(SandboxMachine::isBusy);
    }

    /** Starts and stops machines to match the instances. */
    public synchronized void follow(List<EmulatedInstance> instances, SandboxMachine.Host host) {
        if (closed) {
            return;
        }
        for (EmulatedInstance instance : instances) {
            if (instance.isOn()) {
                machines.computeIfAbsent(instance.id(), _ -> switchOn(instance, host));
            } else if (machines.containsKey(instance.id())) {
                machines.remove(instance.id()).powerOff();
                aws.withdrawMetadata(instance);
            }
        }
        machines.values().forEach(SandboxMachine::supervise);
        work.killOnExit(pids().values().stream().flatMap(List::stream));
    }

    private SandboxMachine switchOn(EmulatedInstance instance, SandboxMachine.Host host) {
        try {
            String metadata = aws.serveMetadata(instance).toCompletableFuture().join();
            return new SandboxMachine(host, instance, work.directory().resolve("node-" + instance.number()), metadata);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public synchronized void close() {
        closed = true;
        machines.values().forEach(SandboxMachine::powerOff);
        machines.clear();
    }
}
