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
    /** In {@link SetupOptions#CLIENT_URLS}, the URL with this host stands for the one that the peers file advertises. */
    public static final String OWN_HOST = "self";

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
                # Written by etcd-aws setup. The unit no longer sets etcd's command or its variables: see /etc/etcd-aws/etcd.env.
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
                + (lastFiles.isEmpty() ? "" : "\n# These override the peers file, so that the member keeps its URLs.\n")
                + lastFiles.stream()
                        .map(file -> "EnvironmentFile=-" + file.replace("%", "%%") + "\n")
                        .collect(Collectors.joining());
    }

    /** systemd expands variables only in a command, and only the peers file knows this instance's address. */
    private static String command(SetupOptions options) {
        String urls = options.etcdSetting(SetupOptions.CLIENT_URLS).orElse("").replace("$", "$$");
        String expanded = urls.replaceAll("\\w+://" + OWN_HOST + ":\\d+", "\\${ETCD_ADVERTISE_CLIENT_URLS}");
        return expanded.equals(urls) || !options.describesMember()
                ? "ExecStart=etcd\n"
                : "ExecStart=/usr/bin/env " + SettingsFiles.quoted(SetupOptions.CLIENT_URLS + "=" + expanded)
                        + " etcd\nSyslogIdentifier=etcd\n";
    }
}
