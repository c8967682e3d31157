package io.etcdaws.node.reports;

import io.etcdaws.model.ObservationText;
import io.etcdaws.node.rules.setup.SettingsFiles;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.aws.CloudWatchLogs;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.LockFiles;
import io.etcdaws.platform.files.SymlinkSafeFile;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the journal's audit lines to log groups, and remembers the last one. None is skipped. A line arrives twice only if AWS's answer is lost, or
 * if the process is killed while it waits for that answer.
 */
final class AuditSender {
    static final String LOG_GROUP = "ETCD_AWS_AUDIT_LOG";
    private static final String STREAM = "audit";

    /** The journal gets this process's own lines through a socket. */
    private static final Duration FOR_THE_JOURNAL = Duration.ofMillis(200);

    private final Target target;
    private final AwsClients aws;
    private final Duration retryDelay;
    private final Consumer<String> warnings;
    private @Nullable CloudWatchLogs logs;
    private volatile Optional<AuditJournalReader> followed = Optional.empty();

    /** What a node sends to, and where it keeps its place in the journal. */
    record Target(Map<String, String> environment, List<String> logGroups, Path state) {
        static Optional<Target> of(UnitEnvironment environment) {
            return environment
                    .find(LOG_GROUP)
                    .map(group -> new Target(
                            environment.variables(),
                            Stream.concat(Stream.of(group), environment.find(SettingsFiles.AUDIT_LOG_COPY).stream())
                                    .toList(),
                            Path.of(environment.find("STATE_DIRECTORY").orElse("/var/lib/etcd-aws"))));
        }

        /** Has the position of the last line that all log groups have. */
        SymlinkSafeFile cursor() {
            return new SymlinkSafeFile(state.resolve("audit.cursor"));
        }

        /** Has the position of the last line that the first of two log groups has. */
        SymlinkSafeFile cursorOfFirst() {
            return new SymlinkSafeFile(state.resolve("audit.first-cursor"));
        }

        AuditJournalReader unsent(boolean follows) throws IOException {
            return AuditJournalReader.open(environment, positionIn(cursor()), follows);
        }

        String explain(IOException failure) {
            if (failure instanceof SentByOther) {
                return "another process sends the audit lines, so this one sends none";
            }
            return "cannot send the audit lines: " + FileErrors.reason(failure)
                    + ". This user must be allowed to read the journal and to write " + cursor().path()
                    + ". If that file is damaged, delete it: all lines are then sent again";
        }
    }

    private static final class SentByOther extends IOException {}

    AuditSender(Target target, AwsClients aws, Duration retryDelay, Consumer<String> warnings) {
        this.target = target;
        this.aws = aws;
        this.retryDelay = retryDelay;
        this.warnings = warnings;
    }

    private static Optional<String> positionIn(SymlinkSafeFile file) throws IOException {
        return file.read().map(String::strip).filter(text -> !text.isEmpty());
    }

    /** Follows the journal through all failures. After the stop, it sends the lines that have come until then. */
    void sendUntil(CompletableFuture<?> stop) {
        closeJournalAt(stop);
        String warned = "";
        while (!stop.isDone()) {
            String problem = failureOf(true, stop).orElse(warned);
            // systemd ends journalctl together with this process, which is no failure.
            if (!Threads.endsWithin(stop, retryDelay) && !problem.equals(warned)) {
                warnings.accept(problem);
                warned = problem;
            }
        }
        sendLast(stop);
    }

    /** Like {@link #sendUntil}, but ends with the journal, and fails with it. A unit then starts the process again. */
    void sendWhileJournalRuns(CompletableFuture<?> stop) throws IOException {
        closeJournalAt(stop);
        try {
            send(false, stop);
            send(true, stop);
        } catch (IOException e) {
            if (!Threads.endsWithin(stop, FOR_THE_JOURNAL)) {
                throw e;
            }
        }
        if (stop.isDone()) {
            sendLast(stop);
        }
    }

    private void closeJournalAt(CompletableFuture<?> stop) {
        var _ = stop.thenRun(() -> followed.ifPresent(AuditJournalReader::close));
    }

    private void sendLast(CompletableFuture<?> stop) {
        Threads.sleep(FOR_THE_JOURNAL);
        failureOf(false, stop).ifPresent(warnings);
    }

    private Optional<String> failureOf(boolean follows, CompletableFuture<?> stop) {
        try {
            send(follows, stop);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(target.explain(e));
        }
    }

    /** Returns when the journal has ended, or after the stop. */
    private void send(boolean follows, CompletableFuture<?> stop) throws IOException {
        try (FileChannel lock =
                LockFiles.open(target.state().resolve("audit.lock"), () -> {}, LockFiles.NOT_FOR_OTHERS)) {
            if (lock.tryLock() == null) {
                throw new SentByOther();
            }
            try (AuditJournalReader journal = target.unsent(follows)) {
                followed = Optional.of(journal).filter(_ -> follows);
                if (follows && stop.isDone()) {
                    return;
                }
                Optional<AuditJournalReader.Line> line = journal.next();
                while (line.isPresent() && send(line.get(), stop)) {
                    line = journal.next();
                }
            }
        }
    }

    private boolean send(AuditJournalReader.Line line, CompletableFuture<?> stop) throws IOException {
        List<String> groups = target.logGroups();
        if (groups.size() > 1 && !positionIn(target.cursorOfFirst()).equals(Optional.of(line.cursor()))) {
            if (!put(groups.getFirst(), line, stop)) {
                return false;
            }
            target.cursorOfFirst().replace(line.cursor() + "\n");
        }
        boolean isSent = put(groups.getLast(), line, stop);
        if (isSent) {
            target.cursor().replace(line.cursor() + "\n");
        }
        return isSent;
    }

    /** Tries until the log group has answered, or until the stop. */
    private boolean put(String group, AuditJournalReader.Line line, CompletableFuture<?> stop) {
        do {
            try {
                if (logs == null) {
                    logs = new CloudWatchLogs(aws); // This reads the instance metadata, which may fail, too.
                }
                if (!logs.put(group, STREAM, line.time(), line.message())) {
                    warnings.accept("CloudWatch Logs has dropped the audit line of " + line.time() + " for " + group
                            + ", because its time is too far from now. It is still in the journal");
                }
                return true;
            } catch (AwsCallException e) {
                warnings.accept("cannot send an audit line to " + group + " in CloudWatch Logs; trying again in "
                        + ObservationText.duration(retryDelay) + ": " + e.getMessage());
            }
        } while (!Threads.endsWithin(stop, retryDelay));
        return false;
    }
}
