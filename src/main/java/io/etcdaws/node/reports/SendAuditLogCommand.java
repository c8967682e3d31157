package io.etcdaws.node.reports;

import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Sends the audit lines and the metrics of a node without periodic mode. */
public final class SendAuditLogCommand implements MutatingCommand<SendAuditLogCommand.Plan> {
    /** Limits the memory of a dry run. */
    private static final int MOST_SHOWN_LINES = 500;

    private final Duration retryDelay;

    /** The target is empty on a node that sends only metrics. */
    record Plan(UnitEnvironment environment, Optional<AuditSender.Target> target, List<String> lines) {}

    private record Description(List<String> logGroups, List<String> lines) {}

    public SendAuditLogCommand() {
        this(CloudWatchReports.RETRY_DELAY);
    }

    SendAuditLogCommand(Duration retryDelay) {
        this.retryDelay = retryDelay;
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "audit", "Send each audit line to CloudWatch Logs at once, on a node without periodic mode.")
                .withDetails(
                        "Follows the journal of etcd-aws and etcd. Writes to the stream \"audit\" of the log group"
                                + " ETCD_AWS_AUDIT_LOG, and of AUDIT_LOG_COPY if that is set. Tries again every minute while AWS does not answer.",
                        "Remembers the last line in STATE_DIRECTORY/audit.cursor (default: /var/lib/etcd-aws).",
                        "With SEND_METRICS=true, it also sends the metrics every minute.",
                        "Exit codes: 1 failure, 2 wrong usage.")
                .withExample("audit --dry-run", "Show the lines that were not sent yet, and exit.");
    }

    @Override
    public Plan plan(CommandSession session) throws CommandFailedException {
        UnitEnvironment environment = new UnitEnvironment(session.environment())
                .withReportSettings(session.terminal().errors()::println);
        if (!environment.sendsMetrics()) {
            environment.require(AuditSender.LOG_GROUP, "/etc/etcd-aws/audit.env");
        }
        Optional<AuditSender.Target> target = AuditSender.Target.of(environment);
        return new Plan(environment, target, target.isPresent() ? readUnsent(target.get()) : List.of());
    }

    private static List<String> readUnsent(AuditSender.Target target) throws CommandFailedException {
        List<String> lines = new ArrayList<>();
        try (AuditJournalReader journal = target.unsent(false)) {
            for (var line = journal.next();
                    line.isPresent() && lines.size() < MOST_SHOWN_LINES;
                    line = journal.next()) {
                lines.add(line.get().message());
            }
        } catch (IOException e) {
            throw new CommandFailedException(ExitCode.FAILED, target.explain(e));
        }
        return lines;
    }

    @Override
    public CommandReport describe(Plan plan) {
        List<String> groups = plan.target().map(AuditSender.Target::logGroups).orElse(List.of());
        List<String> text = new ArrayList<>(plan.lines());
        text.addFirst(
                text.isEmpty()
                        ? "no audit line waits to be sent"
                        : "would send to " + String.join(" and ", groups) + ":");
        if (plan.lines().size() == MOST_SHOWN_LINES) {
            text.add("only the first " + MOST_SHOWN_LINES + " lines are shown");
        }
        return CommandReport.of(text, new Description(groups, plan.lines()));
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session) throws CommandFailedException {
        Settings settings = plan.environment().awsSettings().withSlowTicks();
        Consumer<String> warnings = session.terminal().errors()::println;
        CompletableFuture<Boolean> stop = new CompletableFuture<>();
        if (plan.environment().sendsMetrics()) {
            MetricsSender metrics =
                    new MetricsSender(plan.environment(), AlarmMetricsReader.OF_NODE, session.aws(settings), warnings);
            Threads.start("send-metrics", Executors.callable(() -> metrics.sendUntil(stop)));
        }
        AuditSender.Target target = plan.target().orElse(null);
        if (target == null) {
            Threads.await(stop); // A signal ends this process.
            return CommandReport.NOTHING;
        }
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        // A line that is on its way must get its answer, or the next start would send it again.
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            stop.complete(true);
                            Threads.endsWithin(ended, CloudWatchReports.FOR_LAST_LINES);
                        },
                        "last-audit-lines"));
        try {
            new AuditSender(target, session.aws(settings), retryDelay, warnings).sendWhileJournalRuns(stop);
            return CommandReport.NOTHING;
        } catch (IOException e) {
            throw new CommandFailedException(ExitCode.FAILED, target.explain(e));
        } finally {
            ended.complete(true);
            stop.complete(true);
        }
    }
}
