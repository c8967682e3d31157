package io.etcdaws.sandbox.machine;

import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.sandbox.aws.SystemsManagerApi;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The agent of Systems Manager on a machine that is a directory. */
public final class SandboxAgent {
    private final Path directory;
    private final Map<String, String> environment;
    private final Set<Process> scripts = ConcurrentHashMap.newKeySet();

    /** The scripts find {@code program} as {@code etcd-aws}, and it gets this environment. */
    public SandboxAgent(Path machine, Map<String, String> environment, List<String> program) throws IOException {
        this.directory = Files.createDirectories(machine.resolve("agent"));
        this.environment = new HashMap<>(environment);
        this.environment.put("PATH", directory + ":" + environment.getOrDefault("PATH", "/usr/bin:/bin"));
        this.environment.put("REMOTE_JOBS", directory.resolve("jobs").toString());
        this.environment.put("LC_ALL", "C.UTF-8");
        Path launcher = Files.writeString(
                directory.resolve("etcd-aws"),
                "#!/bin/sh\nexec " + program.stream().map(ShellCommand::quote).collect(Collectors.joining(" "))
                        + " \"$@\"\n");
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
    }

    public CompletableFuture<SystemsManagerApi.Result> run(String script) {
        Process process = ProcessTree.start(ProcessTree.command(directory, environment, List.of("sh", "-c", script)));
        scripts.add(process);
        StringBuilder output = new StringBuilder();
        StringBuilder errors = new StringBuilder();
        return BackgroundIo.readLines(
                        process.getInputStream(), line -> output.append(line).append('\n'))
                .thenCombine(
                        BackgroundIo.readLines(
                                process.getErrorStream(),
                                line -> errors.append(line).append('\n')),
                        (_, _) -> process)
                .thenCompose(Process::onExit)
                .thenApply(
                        ended -> new SystemsManagerApi.Result(ended.exitValue(), output.toString(), errors.toString()))
                .whenComplete((_, _) -> scripts.remove(process))
                .toCompletableFuture();
    }

    /** Also finds the jobs that the scripts have left running. */
    List<Long> pids() {
        Stream<ProcessHandle> jobs = Stream.ofNullable(
                        directory.resolve("jobs").toFile().listFiles())
                .flatMap(Stream::of)
                .filter(job -> !new File(job, "exit").exists())
                .flatMap(job -> runnerOf(job.toPath()).stream());
        return Stream.concat(scripts.stream().map(Process::toHandle), jobs)
                .flatMap(it -> Stream.concat(Stream.of(it), it.descendants()))
                .map(ProcessHandle::pid)
                .toList();
    }

    private static Optional<ProcessHandle> runnerOf(Path job) {
        try {
            return ProcessHandle.of(Long.parseLong(
                            Files.readSymbolicLink(job.resolve("claim")).toString()))
                    .filter(it -> it.info().commandLine().orElse("").contains(job.toString()));
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    public void powerOff() {
        ProcessTree.signal("KILL", pids());
    }
}
