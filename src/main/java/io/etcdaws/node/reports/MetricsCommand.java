package io.etcdaws.node.reports;

import io.etcdaws.node.rules.reports.AlarmMetrics;
import io.etcdaws.node.rules.setup.MetricsUrl;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.CloudWatchMetrics;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.EnvironmentFile;
import io.etcdaws.platform.http.JdkHttpCaller;
import io.etcdaws.platform.os.Threads;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/** Sends the metrics for the alarms to CloudWatch. It is a process of its own, so that it also reports a dead periodic mode. */
public record MetricsCommand(Path etcdSettings, Path peersFile) implements MutatingCommand<MetricsCommand.Plan> {
    private static final Option<Boolean> PRINT = Option.flag("--print", "Print the metrics instead of sending them.");

    record Plan(String group, Map<String, Long> metrics) {}

    public MetricsCommand() {
        this(Path.of(NodePaths.ETCD_SETTINGS), Path.of(NodePaths.STATE_PEERS_FILE));
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "metrics",
                        "Send the metrics for the alarms to CloudWatch. etcd-aws-metrics.timer runs this every minute.")
                .withDetails(
                        "Asks periodic mode (ETCD_AWS_MANAGEMENT_ADDRESS, default 127.0.0.1:2378) and etcd"
                                + " (ETCD_LISTEN_METRICS_URLS, also from /etc/etcd-aws/etcd.env; default http://127.0.0.1:2381). The namespace is etcd-aws, and the"
                                + " dimension Group is ETCD_AWS_GROUP_NAME.",
                        "Ready, HasLeader, Converged, BackedUp and DataDiffers are 0 or 1. Recovered is 1 for three hours after an automatic recovery."
                                + " With TLS, CertificateDays is the days until the"
                                + " first certificate expires. DatabaseUsed is the part of etcd's quota that its database has used, in percent."
                                + " DataVolumeUsed is the used part of the file system of ETCD_AWS_ETCD_DATA_DIR (default /var/lib/etcd), in percent.",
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
        return new Plan(environment.require("ETCD_AWS_GROUP_NAME", "/etc/etcd-aws/metrics.env"), measure(session));
    }

    private Map<String, Long> measure(CommandSession session) {
        UnitEnvironment environment = new UnitEnvironment(session.environment());
        String management =
                "http://" + environment.find("ETCD_AWS_MANAGEMENT_ADDRESS").orElse("127.0.0.1:2378");
        String etcd = environment
                .find(MetricsUrl.VARIABLE)
                .or(() -> valueIn(etcdSettings, MetricsUrl.VARIABLE, session))
                .flatMap(MetricsUrl::among)
                .map(url -> MetricsUrl.onOwnHost(
                        url,
                        valueIn(peersFile, "ETCD_ADVERTISE_CLIENT_URLS", session)
                                .orElse(MetricsUrl.DEFAULT)))
                .orElse(MetricsUrl.DEFAULT);
        var ready = JdkHttpCaller.fetch(management + "/health/ready");
        var ofEtcdAws = JdkHttpCaller.fetch(management + "/metrics");
        var ofEtcd = JdkHttpCaller.fetch(etcd + "/metrics");
        Map<String, Long> metrics = new LinkedHashMap<>(AlarmMetrics.of(
                ready.join().isPresent(),
                ofEtcdAws.join().orElse(""),
                ofEtcd.join().orElse(""),
                Threads.wallClock()));
        volumeUsed(environment).ifPresent(percent -> metrics.put("DataVolumeUsed", percent));
        return metrics;
    }

    /** A broken file must not stop the report of the other metrics. HasLeader is then 0, unless etcd has the default port. */
    private static Optional<String> valueIn(Path file, String variable, CommandSession session) {
        try {
            return EnvironmentFile.read(file).assignments().stream()
                    .filter(it -> it.name().equals(variable))
                    .map(EnvironmentFile.Assignment::value)
                    .reduce((earlier, later) -> later);
        } catch (ConfigurationException e) {
            if (!Files.notExists(file)) {
                session.terminal()
                        .errors()
                        .println("warning: HasLeader may be wrong without " + file + ": " + e.getMessage());
            }
            return Optional.empty();
        }
    }

    /** Asks the file system, because a full volume stops etcd. Empty if this machine has no data directory. */
    private static OptionalLong volumeUsed(UnitEnvironment environment) {
        File data = new File(environment
                .find("ETCD_AWS_ETCD_DATA_DIR")
                .or(() -> environment.find("ETCD_DATA_DIR"))
                .orElse(NodePaths.DATA));
        long total = data.getTotalSpace();
        return total == 0
                ? OptionalLong.empty()
                : OptionalLong.of(AlarmMetrics.percentUsed(total - data.getFreeSpace(), data.getUsableSpace()));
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
            CloudWatchMetrics.put(
                    session.aws(new UnitEnvironment(session.environment()).awsSettings()),
                    plan.group(),
                    plan.metrics());
        } catch (AwsCallException e) {
            throw new CommandFailedException(ExitCode.FAILED, e.getMessage());
        }
        return CommandReport.of("", plan);
    }
}
