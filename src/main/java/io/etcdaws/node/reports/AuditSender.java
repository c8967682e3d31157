package io.etcdaws.node.reports;

import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.aws.CloudWatchLogs;
import io.etcdaws.platform.files.SymlinkSafeFile;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends audit lines to log groups, and remembers the last one. A line may arrive twice, but none is skipped. */
public final class AuditSender {
    private static final String STREAM = "audit";

    private final AwsClients aws;
    private final List<String> logGroups;
    private final SymlinkSafeFile cursorFile;
    private final Duration retryDelay;
    private final PrintStream errors;
    private @Nullable CloudWatchLogs logs;

    public AuditSender(
            AwsClients aws,
            List<String> logGroups,
            SymlinkSafeFile cursorFile,
            Duration retryDelay,
            PrintStream errors) {
        this.aws = aws;
        this.logGroups = logGroups;
        this.cursorFile = cursorFile;
        this.retryDelay = retryDelay;
        this.errors = errors;
    }

    /** Returns when every log group has answered. */
    public void send(AuditJournalReader.Line line) throws IOException {
        for (String group : logGroups) {
            while (!tryToSend(group, line)) {
                Threads.sleep(retryDelay);
            }
        }
        cursorFile.replace(line.cursor() + "\n");
    }

    private boolean tryToSend(String group, AuditJournalReader.Line line) {
        try {
            if (logs == null) {
                logs = new CloudWatchLogs(aws); // This reads the instance metadata, which may fail, too.
            }
            if (!logs.put(group, STREAM, line.time(), line.message())) {
                errors.println("CloudWatch Logs has dropped the audit line of " + line.time() + " for " + group
                        + ", because its time is too far from now. It is still in the journal");
            }
            return true;
        } catch (AwsCallException e) {
            errors.println("cannot send an audit line to " + group + " in CloudWatch Logs; trying again in "
                    + ObservationText.duration(retryDelay) + ": " + e.getMessage());
            return false;
        }
    }
}
