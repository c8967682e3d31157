package io.etcdaws.node.rules.setup;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The drop-in with which {@code setup} decides etcd's command and variables, whatever its unit says. A member that is taken over and its
 * replacements get the same one.
 */
public final class UnitOverride {
    /** For a member that was not taken over. Its name puts it after the operator's drop-ins. */
    public static final String FILE = NodePaths.UNITS + "/etcd.service.d/zz-etcd-aws-override.conf";
    /** The content of the usual drop-in beside {@link #FILE}. */
    public static final String IN_PLACE_OF_USUAL = "# zz-etcd-aws-override.conf has taken the place of this file.\n";
    /** In the URLs at which etcd listens, this host stands for the instance's address. */
    public static final String OWN_HOST = "self";

    public static final String LISTEN_URLS = "ETCD_LISTEN_.*_URLS";

    private UnitOverride() {}

    /** The content of {@link #FILE}, around that of the usual drop-in. */
    public static String of(String usual, SetupOptions options) {
        return of(usual, options, options.describesMember() ? List.of(NodePaths.ETCD_SETTINGS) : List.of());
    }

    /** The same with other files of variables, which override the peers file. */
    public static String of(String usual, SetupOptions options, List<String> lastFiles) {
        // A described member opens only the ports that it had before.
        String kept = options.wantsMetrics() || !options.describesMember()
                ? usual
                : usual.replaceFirst("(#.*\n)*Environment=" + MetricsUrl.VARIABLE + "=.*\n", "");
        return """
                # Written by etcd-aws setup, which replaces it. The unit no longer sets etcd's command or its variables: see /etc/etcd-aws/etcd.env.
                [Service]
                Type=notify
                WorkingDirectory=/
                Environment=
                EnvironmentFile=
                ExecStart=
                # etcd is in /usr/local/bin or /usr/bin.
                """
                + command(options)
                + "\n"
                + kept.replace(
                        "EnvironmentFile=-" + NodePaths.PEERS_FILE, "EnvironmentFile=-" + NodePaths.STATE_PEERS_FILE)
                + "UnsetEnvironment=\n"
                + (lastFiles.isEmpty() ? "" : "\n# These override the peers file, so that the member keeps its URLs.\n")
                + lastFiles.stream()
                        .map(file -> "EnvironmentFile=-" + file.replace("%", "%%") + "\n")
                        .collect(Collectors.joining());
    }

    /** Only the peers file knows this instance's address, and systemd expands no variable in another one. */
    private static String command(SetupOptions options) {
        String own = "//" + OWN_HOST + ":";
        String exports = options.etcdSettings().keySet().stream()
                .map(name -> name + "=" + options.etcdSetting(name).orElse(""))
                .filter(pair -> pair.matches(LISTEN_URLS + "=[\\w.:/,\\[\\]-]+") && pair.contains(own))
                .map(pair -> " \"" + pair.replace(own, "//$$host:") + "\"")
                .collect(Collectors.joining());
        return exports.isEmpty() || !options.describesMember()
                ? "ExecStart=etcd\n"
                : "ExecStart=/bin/sh -c 'host=$${ETCD_ADVERTISE_CLIENT_URLS##*//}; host=$${host%%:*}; export" + exports
                        + "; exec etcd'\nSyslogIdentifier=etcd\n";
    }
}
