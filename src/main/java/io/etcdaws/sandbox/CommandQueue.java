package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.machine.SandboxException.require;

import io.etcdaws.sandbox.SandboxAction.Verb;
import io.etcdaws.sandbox.machine.BackgroundIo;
import io.etcdaws.sandbox.machine.SandboxException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The commands that are due: first those from the terminal and the web page, then those of a script or a story. */
final class CommandQueue {
    /** How long a script waits for a leader that its next command needs. The command then fails. */
    private static final Duration TIME_TO_ELECT = Duration.ofSeconds(30);

    private record RestoreResult(int exitCode, String lastMessage) {}

    private final Queue<SandboxAction> typed = new ConcurrentLinkedQueue<>();
    private final Queue<SandboxAction> script = new ArrayDeque<>();
    private final SandboxReporter reporter;
    private final boolean interactive;
    private final boolean automaticRecovery;

    /** The restores of the script's last command, one for each node. */
    private final Queue<RestoreResult> restores = new ConcurrentLinkedQueue<>();

    private volatile boolean backupFailed;
    private Optional<ScriptWait> waiting = Optional.empty();
    private Instant since = Instant.EPOCH;
    private Optional<Instant> electionSince = Optional.empty();

    /** With a script file, nobody can type, and the sandbox ends with the script. */
    CommandQueue(SandboxReporter reporter, Optional<List<SandboxAction>> file, boolean automaticRecovery) {
        this.automaticRecovery = automaticRecovery;
        this.reporter = reporter;
        this.interactive = file.isEmpty();
        if (file.isPresent()) {
            script.addAll(file.get());
            script.add(SandboxAction.QUIT);
        }
    }

    /** Ctrl-D ends the sandbox in a terminal. */
    void listen(InputStream keyboard) {
        CompletionStage<Void> end = BackgroundIo.readLines(keyboard, line -> {
            reporter.terminal().typed(line);
            type(line);
        });
        end.whenComplete((_, failure) -> {
            if (failure != null) {
                reporter.refuse("cannot read the keyboard: " + failure.getMessage());
            } else if (reporter.terminal().isLive()) {
                typed.add(SandboxAction.QUIT);
            }
        });
    }

    /** Thread-safe. */
    void type(String line) {
        try {
            require(interactive, "a script is running, so this is not possible: " + line);
            SandboxAction.parse(line).ifPresent(typed::add);
        } catch (SandboxException e) {
            reporter.refuse(String.valueOf(e.getMessage()));
        }
    }

    /**
     * The next command, if one is due. Fails if a wait takes too long.
     *
     * @param state read after the last command
     * @param busy whether the last command still runs; a script waits for its end
     */
    Optional<SandboxAction> next(SandboxState state, Instant now, boolean busy) {
        SandboxAction command = typed.poll();
        if (command == null) {
            return busy ? Optional.empty() : continueScript(state, now);
        }
        if (command.verb() != Verb.STORY) {
            return Optional.of(command);
        }
        endScript();
        script.addAll(command.expand());
        return Optional.empty();
    }

    /** Thread-safe. */
    void restoreEnded(int exitCode, List<String> output) {
        // The advised commands below a message are indented.
        String lastMessage =
                output.stream().filter(line -> line.matches("\\S.*")).reduce("", (_, later) -> later);
        restores.add(new RestoreResult(exitCode, lastMessage));
    }

    /** Thread-safe. The next steps of a script may rely on the snapshot. */
    void backupEnded(int exitCode) {
        backupFailed = exitCode != 0;
    }

    /** A lost cluster cannot converge if its restore has failed. A restore that a serving cluster refuses does no harm. */
    private void failIfClusterStaysLost(SandboxState state) {
        RestoreResult first = restores.peek();
        if (first != null && !automaticRecovery && state.find("leader").isEmpty()) {
            require(
                    restores.stream().anyMatch(it -> it.exitCode() == 0),
                    "the restore has failed: " + first.lastMessage());
        }
    }

    private Optional<SandboxAction> continueScript(SandboxState state, Instant now) {
        require(!backupFailed || script.isEmpty(), "the snapshot was not saved");
        if (waiting.filter(wait -> wait.voters().isPresent()).isPresent()) {
            failIfClusterStaysLost(state);
        }
        waiting = waiting.filter(wait -> !wait.isOver(state, Duration.between(since, now)));
        SandboxAction next = waiting.isPresent() || awaitsElection(state, now) ? null : script.poll();
        if (next == null) {
            return Optional.empty();
        }
        if (next.verb() != Verb.WAIT) {
            restores.clear();
            return Optional.of(next);
        }
        // The next state shows the result of the last command.
        waiting = Optional.of(ScriptWait.parse(next.argument()));
        since = now;
        return Optional.empty();
    }

    private boolean awaitsElection(SandboxState state, Instant now) {
        SandboxAction next = script.peek();
        boolean lacksLeader =
                next != null && next.needsLeader() && state.find("leader").isEmpty();
        electionSince = lacksLeader ? electionSince.or(() -> Optional.of(now)) : Optional.empty();
        return electionSince.filter(it -> now.isBefore(it.plus(TIME_TO_ELECT))).isPresent();
    }

    /** Ends a story, and makes a script file fail. */
    void failed(String why) {
        require(interactive, why + "; the script stops");
        reporter.refuse(why + (script.isEmpty() ? "" : "; the story ends"));
        endScript();
    }

    private void endScript() {
        script.clear();
        backupFailed = false;
        waiting = Optional.empty();
        electionSince = Optional.empty();
    }
}
