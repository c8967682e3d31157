package io.etcdaws.node.reports;

import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SymlinkSafeFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Sends the audit lines to CloudWatch Logs, where they outlive the instance. Only this process needs the right to read the journal. */
public final class SendAuditLogCommand implements MutatingCommand<SendAuditLogCommand.Plan> {
    /** Limits the memory. Further lines are sent while the journal is followed. */
    private static final int MOST_PLANNED_LINES = 500;

    private final Duration retryDelay;

    /** The cursor is that of the last line that was sent, and the lines follow it. */
    record Plan(
            List<String> logGroups,
            SymlinkSafeFile cursorFile,
            Optional<String> cursor,
            List<AuditJournalReader.Line> lines) {}

    private record Description(List<String> logGroups, List<String> lines) {}

    public SendAuditLogCommand() {
        this(Duration.ofMinutes(1));
    }

    SendAuditLogCommand(Duration retryDelay) {
        this.retryDelay = retryDelay;
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "audit", "Send each audit line to CloudWatch Logs at once. etcd-aws-audit.service runs this.")
                .withDetails(
                        "Follows the journal of etcd-aws and etcd. Writes to the stream \"audit\" of the log group"
                                + " ETCD_AWS_AUDIT_LOG, and of AUDIT_LOG_COPY if that is set. Tries again every minute while AWS does not answer.",
                        "Remembers the last line in STATE_DIRECTORY/audit.cursor (default: /var/lib/etcd-aws).",
                        "Also sends the metrics whenever etcd-aws-metrics.service asks for that at the Unix socket METRICS_SOCKET.",
                        "Exit codes: 1 failure, 2 wrong usage.")
                .withExample("audit --dry-run", "Show the lines that were not sent yet, and exit.");
    }

    @Override
    public Plan plan(CommandSession session) throws CommandFailedException {
        UnitEnvironment environment = new UnitEnvironment(session.environment());
        List<String> groups =
                new ArrayList<>(List.of(environment.require("ETCD_AWS_AUDIT_LOG", "/etc/etcd-aws/audit.env")));
        environment.find("AUDIT_LOG_COPY").ifPresent(groups::add);
        SymlinkSafeFile file = new SymlinkSafeFile(
                Path.of(environment.find("STATE_DIRECTORY").orElse("/var/lib/etcd-aws"), "audit.cursor"));
        try {
            Optional<String> cursor = file.read().map(String::strip).filter(text -> !text.isEmpty());
            return new Plan(groups, file, cursor, readUnsent(session, cursor));
        } catch (IOException e) {
            throw failed(file, e);
        }
    }

    private static List<AuditJournalReader.Line> readUnsent(CommandSession session, Optional<String> cursor)
            throws IOException {
        List<AuditJournalReader.Line> lines = new ArrayList<>();
        try (AuditJournalReader journal = AuditJournalReader.open(session.environment(), cursor, false)) {
            for (var line = journal.next();
                    line.isPresent() && lines.size() < MOST_PLANNED_LINES;
                    line = journal.next()) {
                lines.add(line.get());
            }
        }
        return lines;
    }

    @Override
    public CommandReport describe(Plan plan) {
        List<String> messages =
                plan.lines().stream().map(AuditJournalReader.Line::message).toList();
        List<String> text = new ArrayList<>(messages);
        text.add(
                0,
                messages.isEmpty()
                        ? "no audit line waits to be sent"
                        : "would send to " + String.join(" and ", plan.logGroups()) + ":");
        if (messages.size() == MOST_PLANNED_LINES) {
            text.add("only the first " + MOST_PLANNED_LINES + " lines are shown");
        }
        return CommandReport.of(text, new Description(plan.logGroups(), messages));
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session) throws CommandFailedException {
        UnitEnvironment environment = new UnitEnvironment(session.environment());
        Settings settings = environment.awsSettings().withSlowTicks();
        // The metrics get their own clients and their own thread, so that neither kind of report waits for the other.
        AwsClients aws = session.aws(settings);
        MetricsSender metrics = new MetricsSender(environment, AlarmMetricsReader.OF_NODE, session.aws(settings));
        environment.find("METRICS_SOCKET").ifPresent(path -> serveMetrics(Path.of(path), metrics, session));
        AuditSender sender = new AuditSender(
                aws,
                plan.logGroups(),
                plan.cursorFile(),
                retryDelay,
                session.terminal().errors());
        Optional<String> cursor = plan.cursor();
        try {
            for (AuditJournalReader.Line line : plan.lines()) {
                sender.send(line);
                cursor = Optional.of(line.cursor());
            }
            try (AuditJournalReader journal = AuditJournalReader.open(session.environment(), cursor, true)) {
                for (var line = journal.next(); line.isPresent(); line = journal.next()) {
                    sender.send(line.get());
                }
            }
        } catch (IOException e) {
            throw failed(plan.cursorFile(), e);
        }
        return CommandReport.NOTHING;
    }

    private static void serveMetrics(Path path, MetricsSender sender, CommandSession session) {
        try {
            session.atEnd(MetricsSocket.listen(path, sender, session.terminal().errors()));
        } catch (IOException e) {
            session.terminal()
                    .errors()
                    .println("cannot listen at " + path + ", so etcd-aws-metrics.service starts Java each minute: "
                            + FileErrors.reason(e));
        }
    }

    private static CommandFailedException failed(SymlinkSafeFile cursorFile, IOException failure) {
        return new CommandFailedException(
                ExitCode.FAILED,
                "cannot send the audit lines: " + FileErrors.reason(failure)
                        + ". This user must be allowed to read the journal and to write " + cursorFile.path()
                        + ". If that file is damaged, delete it: all lines are then sent again");
    }
}
