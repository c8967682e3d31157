package io.etcdaws.node.reports;

import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.aws.CloudWatchMetrics;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends the metrics for the alarms once a minute. A failure costs only that minute. */
final class MetricsSender {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final UnitEnvironment environment;
    private final AlarmMetricsReader reader;
    private final AwsClients aws;
    private final Consumer<String> warnings;
    private @Nullable CloudWatchMetrics cloudWatch;
    private List<String> warned = List.of();

    MetricsSender(UnitEnvironment environment, AlarmMetricsReader reader, AwsClients aws, Consumer<String> warnings) {
        this.environment = environment;
        this.reader = reader;
        this.aws = aws;
        this.warnings = warnings;
    }

    /** Returns the time until the next middle of a minute. Each period of CloudWatch then has one report of each node, also across a restart. */
    static Duration untilDue(Instant now) {
        return MINUTE.minusMillis(Math.floorMod(now.toEpochMilli() - MINUTE.toMillis() / 2, MINUTE.toMillis()));
    }

    void sendUntil(CompletableFuture<?> stop) {
        while (!Threads.endsWithin(stop, untilDue(Threads.wallClock()))) {
            send();
            Threads.endsWithin(stop, Duration.ofSeconds(1)); // A wait may end a moment early by the wall clock.
        }
    }

    void send() {
        List<String> problems = new ArrayList<>();
        try {
            Map<String, Long> metrics = reader.read(environment, problems::add);
            if (cloudWatch == null) {
                cloudWatch = new CloudWatchMetrics(aws);
            }
            cloudWatch.put(environment.group(), metrics);
        } catch (CommandFailedException | RuntimeException e) {
            problems.add("cannot send the metrics to CloudWatch; trying again each minute: " + e.getMessage());
        }
        problems.stream().filter(it -> !warned.contains(it)).forEach(warnings);
        warned = problems;
    }
}
