package io.etcdaws.node.reports;

import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.aws.CloudWatchMetrics;
import io.etcdaws.platform.os.AtExit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Does the work of {@link MetricsCommand} in the process of the audit log, with the variables of the unit that asks.
 *
 * <p>It has no clock. The timer of the metrics stays the only one, in every release, so no upgrade or rollback sends a minute twice.
 */
final class MetricsSender {
    private final UnitEnvironment own;
    private final AlarmMetricsReader reader;
    private final AwsClients aws;
    private @Nullable CloudWatchMetrics cloudWatch;

    /** Takes the lines that {@link MetricsSocket} describes. */
    interface Answer {
        /** Fails if the launcher has stopped waiting. */
        void write(String line) throws IOException;
    }

    MetricsSender(UnitEnvironment own, AlarmMetricsReader reader, AwsClients aws) {
        this.own = own;
        this.reader = reader;
        this.aws = aws;
    }

    void send(UnitEnvironment asking, Answer answer) throws IOException {
        List<String> differences = own.differencesInWayToAws(asking);
        if (!differences.isEmpty()) {
            answer.write("etcd-aws-audit.service runs with another value of " + String.join(", ", differences)
                    + ". If you have changed that setting, restart that unit");
            return;
        }
        try {
            measureAndSend(asking.group(), asking, answer);
        } catch (CommandFailedException | AwsCallException e) {
            answer.write(String.valueOf(e.getMessage()));
        }
    }

    private void measureAndSend(String group, UnitEnvironment asking, Answer answer) throws IOException {
        List<String> warnings = new ArrayList<>();
        Map<String, Long> metrics = reader.read(asking, warnings::add);
        if (cloudWatch == null) {
            cloudWatch = new CloudWatchMetrics(aws);
        }
        if (AtExit.hasBegun()) {
            answer.write("etcd-aws-audit.service is stopping");
            return;
        }
        // A launcher that has stopped waiting sends this minute itself. This line then fails.
        answer.write("sending");
        for (String warning : warnings) {
            answer.write(warning);
        }
        cloudWatch.put(group, metrics);
        answer.write("sent");
    }
}
