package io.etcdaws.node.reports;

import io.etcdaws.node.rules.reports.AlarmMetrics;
import io.etcdaws.node.rules.setup.MetricsUrl;
import io.etcdaws.node.rules.setup.NodePaths;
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
import java.util.function.Consumer;

/** Reads the metrics for the alarms from periodic mode, etcd and the data volume. A dead or hung program counts as unhealthy. */
record AlarmMetricsReader(Path etcdSettings, Path peersFile) {
    static final AlarmMetricsReader OF_NODE =
            new AlarmMetricsReader(Path.of(NodePaths.ETCD_SETTINGS), Path.of(NodePaths.STATE_PEERS_FILE));

    Map<String, Long> read(UnitEnvironment environment, Consumer<String> warnings) {
        String management =
                "http://" + environment.find("ETCD_AWS_MANAGEMENT_ADDRESS").orElse("127.0.0.1:2378");
        String etcd = environment
                .find(MetricsUrl.VARIABLE)
                .or(() -> valueIn(etcdSettings, MetricsUrl.VARIABLE, warnings))
                .flatMap(MetricsUrl::among)
                .map(url -> MetricsUrl.onOwnHost(
                        url,
                        valueIn(peersFile, "ETCD_ADVERTISE_CLIENT_URLS", warnings)
                                .orElse(MetricsUrl.DEFAULT)))
                .orElse(MetricsUrl.DEFAULT);
        var ready = JdkHttpCaller.fetch(management + "/health/ready");
        var ofEtcdAws = JdkHttpCaller.fetch(management + "/metrics");
        // etcd never drops the series of a removed member.
        var ofEtcd = JdkHttpCaller.fetchLines(etcd + "/metrics", line -> !line.startsWith("etcd_network_"));
        Map<String, Long> metrics = new LinkedHashMap<>(AlarmMetrics.of(
                ready.join().isPresent(),
                ofEtcdAws.join().orElse(""),
                ofEtcd.join().orElse(""),
                Threads.wallClock()));
        volumeUsed(environment).ifPresent(percent -> metrics.put("DataVolumeUsed", percent));
        return metrics;
    }

    /** A broken file must not stop the report of the other metrics. HasLeader is then 0, unless etcd has the default port. */
    private static Optional<String> valueIn(Path file, String variable, Consumer<String> warnings) {
        try {
            return EnvironmentFile.read(file).assignments().stream()
                    .filter(it -> it.name().equals(variable))
                    .map(EnvironmentFile.Assignment::value)
                    .reduce((_, later) -> later);
        } catch (ConfigurationException e) {
            if (!Files.notExists(file)) {
                warnings.accept("warning: HasLeader may be wrong without " + file + ": " + e.getMessage());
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
}
