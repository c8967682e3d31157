package io.etcdaws.sandbox.machine;

import io.etcdaws.platform.os.ChildProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A process that is restarted when it exits, like a unit with {@code Restart=always}. Thread-safe. */
public final class RestartingService {
    private final Supplier<ProcessBuilder> command;
    private final Duration restartPause;
    private Instant due = Instant.MIN;
    private Optional<Process> process = Optional.empty();
    private boolean enabled;
    private int starts;

    RestartingService(Supplier<ProcessBuilder> command, Duration restartPause) {
        this.command = command;
        this.restartPause = restartPause;
    }

    public synchronized void enable() {
        enabled = true;
        due = Instant.MIN;
    }

    /** Ends the restarts. Returns the last process, which may still run. */
    public synchronized Optional<Process> disable() {
        enabled = false;
        return process;
    }

    synchronized void startIfDue() {
        if (runs()) {
            due = Instant.now().plus(restartPause);
        } else if (enabled && !Instant.now().isBefore(due)) {
            start(command.get());
        }
    }

    synchronized void start(ProcessBuilder builder) {
        process = Optional.of(ProcessTree.start(builder));
        starts++;
        due = Instant.now().plus(restartPause);
    }

    public synchronized boolean runs() {
        return process.filter(Process::isAlive).isPresent();
    }

    synchronized List<Long> pids() {
        return process.map(ProcessTree::pids).orElse(List.of());
    }

    public synchronized int starts() {
        return starts;
    }

    public void signal(String signal) {
        ProcessTree.signal(signal, pids());
    }

    public synchronized void kill() {
        process.ifPresent(ChildProcess::kill);
    }
}
