package io.etcdaws.node.reports;

import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends the audit log and the metrics beside periodic mode. Each has its own thread and its own clients, so a slow CloudWatch delays nothing else.
 * They need no round: they also report on a node that cannot see its group, and the last audit line comes after the last round.
 */
public final class CloudWatchReports implements AutoCloseable {
    static final Duration RETRY_DELAY = Duration.ofMinutes(1);
    static final Duration FOR_LAST_LINES = Duration.ofSeconds(3);

    private final CompletableFuture<Boolean> stop = new CompletableFuture<>();
    private final Consumer<String> warnings;
    private CompletableFuture<?> auditEnded = CompletableFuture.completedFuture(null);

    private CloudWatchReports(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /** Starts what {@code setup} has turned on. */
    public static CloudWatchReports start(
            Map<String, String> variables, Supplier<AwsClients> aws, Consumer<String> warnings) {
        UnitEnvironment environment = new UnitEnvironment(variables).withReportSettings(warnings);
        CloudWatchReports reports = new CloudWatchReports(warnings);
        AuditSender.Target.of(environment).ifPresent(target -> {
            AuditSender sender = new AuditSender(target, aws.get(), RETRY_DELAY, warnings);
            reports.auditEnded = reports.run("audit", sender::sendUntil);
        });
        if (environment.sendsMetrics()) {
            MetricsSender sender = new MetricsSender(environment, AlarmMetricsReader.OF_NODE, aws.get(), warnings);
            var _ = reports.run("metrics", sender::sendUntil);
        }
        return reports;
    }

    private CompletableFuture<?> run(String name, Consumer<CompletableFuture<?>> sender) {
        return Threads.start("send-" + name, () -> {
                    while (true) {
                        try {
                            sender.accept(stop);
                            return true;
                        } catch (RuntimeException e) {
                            warnings.accept("unexpected error in the sender of the " + name + ": " + e);
                            if (Threads.endsWithin(stop, RETRY_DELAY)) {
                                return false;
                            }
                        }
                    }
                })
                .result();
    }

    /** Waits for the last audit lines. Several threads may call this. */
    @Override
    public void close() {
        boolean isFirst = stop.complete(true);
        if (!Threads.endsWithin(auditEnded, FOR_LAST_LINES) && isFirst) {
            warnings.accept("stopping before CloudWatch Logs has the last audit lines; the next start sends them");
        }
    }
}
