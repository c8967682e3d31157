package io.etcdaws.node.rules.setup;

import static io.etcdaws.node.rules.setup.NodePaths.PKI;

import io.etcdaws.model.tag.TlsStage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Decides the settings of etcd, of etcd-aws and of its other units. */
public final class SettingsFiles {
    /** The setting that names a second log group. */
    public static final String AUDIT_LOG_COPY = "AUDIT_LOG_COPY";

    /** The variable that turns the metrics on. The package's script writes it, too. */
    public static final String SEND_METRICS = "SEND_METRICS";

    private static final String DROP_IN_HEADER = "# Written by etcd-aws setup, which replaces it.\n";

    private SettingsFiles() {}

    /** The content of each file, by its path. */
    public static Map<String, String> of(SetupOptions options, TlsMode tls, ProxyForwarder forwarder) {
        Map<String, String> files = new LinkedHashMap<>();
        TlsStage stage = options.tlsStage().orElse(TlsStage.CLOSED);
        TlsMode used = stage == TlsStage.OFF ? TlsMode.OFF : tls;
        files.put(NodePaths.SETTINGS, ofEtcdAws(options, used, stage, forwarder));
        files.put(NodePaths.ETCD_SETTINGS, ofEtcd(options, used));
        EnvironmentFileBuilder metrics = new EnvironmentFileBuilder()
                .set("ETCD_AWS_GROUP_NAME", options.group().orElse(""));
        if (options.wantsMetrics()) {
            metrics.set(SEND_METRICS, "true");
        }
        files.put(NodePaths.METRICS_SETTINGS, metrics.text());
        EnvironmentFileBuilder audit = new EnvironmentFileBuilder()
                .set("ETCD_AWS_AUDIT_LOG", options.auditLog().orElse(""));
        options.setting(AUDIT_LOG_COPY).ifPresent(group -> audit.set(AUDIT_LOG_COPY, group));
        files.put(NodePaths.AUDIT_SETTINGS, audit.text());
        return files;
    }

    /**
     * The drop-in that lets the service write snapshots to a directory; its unit makes all others read-only. With the minus, a missing
     * directory does not keep it from starting. Empty if no line can hold the name.
     */
    public static Optional<String> allowingToWrite(String directory) {

        return directory.matches("/\\P{Cntrl}*") ? Optional.of(DROP_IN_HEADER + writable(directory)) : Optional.empty();
    }

    /** The drop-in with which a unit waits for the disks of etcd's directories, and may write to them. */
    public static String forDirectories(List<String> directories) {
        return directories.stream()
                .map(it -> "[Unit]\nRequiresMountsFor=" + quoted(it) + "\n" + writable(it))
                .collect(Collectors.joining("", DROP_IN_HEADER, ""));
    }

    /** The content of a file with these variables. */
    public static String withVariables(Map<String, String> variables) {
        EnvironmentFileBuilder lines = new EnvironmentFileBuilder();
        variables.forEach(lines::set);
        return lines.text();
    }

    private static String writable(String directory) {
        return "[Service]\nReadWritePaths=" + quoted("-" + directory) + "\n";
    }

    private static String quoted(String word) {
        return '"' + word.replace("\\", "\\\\").replace("\"", "\\\"").replace("%", "%%") + '"';
    }

    private static String ofEtcdAws(SetupOptions options, TlsMode tls, TlsStage stage, ProxyForwarder forwarder) {
        EnvironmentFileBuilder lines = new EnvironmentFileBuilder()
                .comment("Written by etcd-aws setup, which replaces it. See application.conf for all keys.")
                .set("ETCD_AWS_PEERS_FILE_PATH", NodePaths.PEERS_FILE)
                .set("ETCD_AWS_PEERS_FILE_EXTENDED", "true")
                .set("ETCD_AWS_ETCD_DATA_DIR", NodePaths.DATA);
        options.group().ifPresent(group -> lines.set(options.isProxy() ? "PROXY_ASG" : "ETCD_AWS_GROUP_NAME", group));
        if (options.isProxy()) {
            lines.set("ETCD_AWS_PEERS_FILE_ON_CHANGE", NodePaths.PROGRAM + "/on-change");
        }
        if (forwarder == ProxyForwarder.HAPROXY) {
            lines.set(ProxyForwarder.HAPROXY_SETTING, NodePaths.HAPROXY);
        }
        options.clusterToken().ifPresent(token -> lines.set("ETCD_AWS_ETCD_CLUSTER_TOKEN", token));
        if (tls.isOn()) {
            lines.set("ETCD_AWS_ETCD_CLIENT_SCHEME", stage.scheme())
                    .set("ETCD_AWS_ETCD_PEER_SCHEME", stage.scheme())
                    .set("ETCD_AWS_ETCD_TLS_CA_FILE", PKI + "/ca.pem");
            // The token never expires, so it must not cross the network as plain text.
            if (tls != TlsMode.SINGLE_AUTHORITY && stage != TlsStage.TRUST) {
                lines.set("ETCD_AWS_ETCD_TOKEN_FILE", PKI + "/token");
            }
            lines.set("ETCD_AWS_ETCD_TLS_CERT_FILE", PKI + (tls.hasAuthority() ? "/node.pem" : "/json.pem"))
                    .set("ETCD_AWS_ETCD_TLS_KEY_FILE", PKI + (tls.hasAuthority() ? "/node-key.pem" : "/json.pem"));
        }
        return lines.setAsGiven(options.settings()).text();
    }

    private static String ofEtcd(SetupOptions options, TlsMode tls) {
        EnvironmentFileBuilder lines =
                new EnvironmentFileBuilder().comment("Written by etcd-aws setup, which replaces it.");
        // The URLs of a stage may be in the peers file alone, but only a change of this file restarts etcd.
        options.tlsStage().ifPresent(stage -> lines.comment("TLS stage: " + stage));
        if (tls.hasAuthority()) {
            lines.set("ETCD_TRUSTED_CA_FILE", PKI + (tls == TlsMode.SINGLE_AUTHORITY ? "/ca.pem" : "/client-ca.pem"))
                    .set("ETCD_CERT_FILE", PKI + "/node.pem")
                    .set("ETCD_KEY_FILE", PKI + "/node-key.pem")
                    .set("ETCD_CLIENT_CERT_AUTH", "true")
                    .set("ETCD_PEER_TRUSTED_CA_FILE", PKI + "/ca.pem")
                    .set("ETCD_PEER_CERT_FILE", PKI + "/node.pem")
                    .set("ETCD_PEER_KEY_FILE", PKI + "/node-key.pem")
                    .set("ETCD_PEER_CLIENT_CERT_AUTH", "true");
        }
        if (tls.restrictsClients()) {
            // Clients may not compact.
            lines.set("ETCD_AUTH_TOKEN", "jwt,priv-key=" + PKI + "/token-key.pem,sign-method=ES256")
                    .set("ETCD_AUTO_COMPACTION_MODE", "periodic")
                    .set("ETCD_AUTO_COMPACTION_RETENTION", "1h");
        }
        Map<String, String> given = new LinkedHashMap<>(options.etcdSettings());
        // The templates give the new name, and etcd 3.6 does not start with both.
        if (given.containsKey("ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL")) {
            given.remove("ETCD_WATCH_PROGRESS_NOTIFY_INTERVAL", "5s");
        }
        return lines.setAsGiven(given).text();
    }
}
