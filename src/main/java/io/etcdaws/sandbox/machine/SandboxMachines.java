package io.etcdaws.sandbox.machine;

import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.sandbox.aws.EmulatedAws;
import io.etcdaws.sandbox.aws.EmulatedGroup;
import io.etcdaws.sandbox.aws.EmulatedInstance;
import io.etcdaws.sandbox.aws.SystemsManagerApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The running machines. Thread-safe. */
public final class SandboxMachines implements SystemsManagerApi.Agents {
    private final WorkDirectory work;
    private final EmulatedAws aws;
    private final Map<String, SandboxMachine> machines = new TreeMap<>();
    private final Set<Process> ofOperator = ConcurrentHashMap.newKeySet();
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
        return !ofOperator.isEmpty() || machines.values().stream().anyMatch(SandboxMachine::isBusy);
    }

    @Override
    public synchronized boolean isOnline(String instance) {
        return machines.containsKey(instance);
    }

    @Override
    public synchronized CompletableFuture<SystemsManagerApi.Result> run(String instance, String script) {
        return Optional.ofNullable(machines.get(instance))
                .map(it -> it.agent().run(script))
                .orElseGet(() -> CompletableFuture.failedFuture(new IOException("the instance is off")));
    }

    /** Runs etcd-aws on the machine of an operator, which is no instance, and knows only AWS. */
    public void runAsOperator(
            SandboxMachine.Host host, List<String> arguments, Consumer<String> output, IntConsumer exitCode) {
        Map<String, String> environment = host.credentials();
        environment.putAll(Map.of(
                "AWS_REGION", EmulatedGroup.REGION, "HOME", work.directory().toString(), "LC_ALL", "C.UTF-8"));
        ProcessTree.run(
                ProcessTree.command(
                        work.directory(),
                        environment,
                        Stream.concat(host.java().stream(), arguments.stream()).toList()),
                ofOperator,
                output,
                exitCode);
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
        work.killOnExit(
                Stream.concat(pids().values().stream(), ofOperator.stream().map(ProcessTree::pids))
                        .flatMap(List::stream));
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
        ofOperator.forEach(ChildProcess::kill);
        machines.values().forEach(SandboxMachine::powerOff);
        machines.clear();
    }
}
