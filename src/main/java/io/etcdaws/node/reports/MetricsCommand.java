package io.etcdaws.node.reports;

import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.CloudWatchMetrics;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.cli.Option;
import java.util.Map;
import java.util.stream.Collectors;

/** Shows the metrics for the alarms, or sends them to CloudWatch once. */
public final class MetricsCommand implements MutatingCommand<MetricsCommand.Plan> {
    private static final Option<Boolean> PRINT = Option.flag("--print", "Print the metrics instead of sending them.");

    private final AlarmMetricsReader reader;

    record Plan(String group, Map<String, Long> metrics) {}

    public MetricsCommand() {
        this(AlarmMetricsReader.OF_NODE);
    }

    MetricsCommand(AlarmMetricsReader reader) {
        this.reader = reader;
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "metrics",
                        "Send the metrics for the alarms to CloudWatch once. After setup --metrics, periodic mode sends them every minute.")
                .withDetails(
                        "Asks periodic mode (ETCD_AWS_MANAGEMENT_ADDRESS, default 127.0.0.1:2378) and etcd"
                                + " (ETCD_LISTEN_METRICS_URLS, also from /etc/etcd-aws/etcd.env; default http://127.0.0.1:2381). The namespace is etcd-aws, and the"
                                + " dimension Group is ETCD_AWS_GROUP_NAME.",
                        "Ready, HasLeader, Converged, BackedUp and DataDiffers are 0 or 1. Recovered is 1 for three hours after an automatic recovery."
                                + " With TLS, CertificateDays is the days until the"
                                + " first certificate expires. DatabaseUsed is the part of etcd's quota that its database has used, in percent."
                                + " DataVolumeUsed is the used part of the file system of ETCD_AWS_ETCD_DATA_DIR (default /var/lib/etcd), in percent.",
                        "Nodes is the number of nodes that should report. An alarm compares it with the number of reports.",
                        "Exit codes: 0 success, 1 failure, 2 wrong usage.")
                .withOptions(PRINT)
                .withExample("metrics --print", "Show what the alarms see of this node.");
    }

    /** Unlike a dry run, {@code --print} needs no group, and prints only the metrics. */
    @Override
    public CommandReport run(CommandSession session) throws Exception {
        if (!session.invocation().has(PRINT)) {
            return MutatingCommand.super.run(session);
        }
        Map<String, Long> metrics = measure(session);
        return CommandReport.of(lines(metrics), Map.of("metrics", metrics));
    }

    @Override
    public Plan plan(CommandSession session) throws CommandFailedException {
        UnitEnvironment environment = new UnitEnvironment(session.environment());
        return new Plan(environment.group(), measure(session));
    }

    private Map<String, Long> measure(CommandSession session) {
        return reader.read(
                new UnitEnvironment(session.environment()), session.terminal().errors()::println);
    }

    @Override
    public CommandReport describe(Plan plan) {
        return CommandReport.of("would send for the group " + plan.group() + ":\n" + lines(plan.metrics()), plan);
    }

    private static String lines(Map<String, Long> metrics) {
        return metrics.entrySet().stream()
                .map(it -> it.getKey() + " " + it.getValue() + "\n")
                .collect(Collectors.joining());
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session) throws CommandFailedException {
        try {
            new CloudWatchMetrics(session.aws(new UnitEnvironment(session.environment()).awsSettings()))
                    .put(plan.group(), plan.metrics());
        } catch (AwsCallException e) {
            throw new CommandFailedException(ExitCode.FAILED, e.getMessage());
        }
        return CommandReport.of("", plan);
    }
}
