package io.etcdaws.node.setup.commands;

import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.config.Durations;
import java.util.ArrayList;
import java.util.List;

/** The options of {@code setup}. {@link io.etcdaws.node.rules.setup.SetupOptions} gives them their meaning. */
public final class SetupArguments {
    static final List<Option<?>> ALL = List.of(
            flag(
                    "--again",
                    "Repeat the options of the last run (/etc/etcd-aws/setup.options). Later options override them."),
            flag(
                    "--take-over",
                    "Take over the etcd that runs on this machine, with its name, URLs, data and settings. Checks the cluster, tags the group,"
                            + " saves a snapshot, and restarts etcd once. If the member does not come back, its old unit runs again."),
            text(
                    "--role",
                    "ROLE",
                    "member (default): etcd, and etcd-aws in periodic mode. once: etcd; etcd-aws only decides how it"
                            + " starts. proxy: not a member; keeps /var/lib/etcd-aws/endpoints up to date, and forwards 127.0.0.1:2379 to the members."),
            text("--group", "NAME", "The auto scaling group of the members. Required for a proxy."),
            text(
                    "--forwarder",
                    "NAME",
                    "What forwards the clients of a proxy. haproxy (default for a new proxy): only to members that can serve them."
                            + " gateway: etcd's gateway, which requires --etcd. none: nothing. An existing proxy keeps what it has."),
            text(
                    "--etcd",
                    "VERSION|SOURCE",
                    "Install this version of etcd, such as 3.7.5, from its release on GitHub; or a release"
                            + " archive. Default: the installed etcd."),
            text(
                    "--etcd-sha256",
                    "HEX",
                    "The checksum of the archive, after --etcd. Required with a SOURCE. Default: the one that the"
                            + " release publishes."),
            text("--cluster-token", "TOKEN", "The token of a new cluster. Never change it later."),
            text(
                    "--data-device",
                    "DEVICE",
                    "A disk to mount at /var/lib/etcd. A blank disk gets a file system. It is blank if it has"
                            + " no signature, and reads as zeros or random bytes. auto: the only disk that is blank or was prepared before,"
                            + " except instance stores. none (default): no extra disk."),
            text(
                    "--tls-authority",
                    "SOURCE",
                    "Turn TLS on for a member. The node makes its certificate with this authority, and renews"
                            + " it. SOURCE is a file from etcd-aws certificates authority, or secretsmanager:SECRET, which the first node"
                            + " fills. It may also contain one certificate with its key, which then signs for members, proxies and clients."
                            + " Any SOURCE and ssm:PARAMETER work, but are never written."),
            flag(
                    "--no-tls",
                    "Form a cluster without TLS. Everybody who reaches its port can read and write all keys."
                            + " A new cluster or an image requires this, --tls-authority, or a client scheme in --set."),
            text(
                    "--tls-client",
                    "SOURCE",
                    "Turn TLS on for a proxy, with the client certificate in SOURCE; wait for it up to 10"
                            + " minutes. On a member, publish that certificate to SOURCE."),
            text(
                    "--tls-name",
                    "NAME",
                    "Another DNS name for the certificate of a member, such as a load balancer. Repeatable."),
            text(
                    "--set",
                    "KEY=VALUE",
                    "A line for /etc/etcd-aws/etcd-aws.env, such as ETCD_AWS_LOG_FORMAT=json. Repeatable. An empty"
                            + " VALUE removes the line. METADATA_USERS=root,etcd keeps all other users from the instance's role; add the users that need it."),
            text(
                    "--etcd-set",
                    "KEY=VALUE",
                    "A line for /etc/etcd-aws/etcd.env, the environment of etcd, such as"
                            + " ETCD_SNAPSHOT_COUNT=1000 or GOGC=50."),
            text(
                    "--settings",
                    "TEXT",
                    "Several settings for --set and --etcd-set, as in the templates' parameter Settings: NAME=VALUE,"
                            + " separated by spaces, and quoted as in a shell. Refuses those that all members must share, such as ports."),
            flag(
                    "--session-manager",
                    "Let operators connect through Session Manager: install its agent if the image has none."),
            flag("--ec2-clock", "Synchronize the clock with EC2's time service."),
            flag("--metrics", "Send the metrics for the alarms to CloudWatch every minute."),
            text(
                    "--audit-log",
                    "GROUP",
                    "Send each audit line to the stream \"audit\" of this log group in CloudWatch Logs, and of a"
                            + " second one with --set AUDIT_LOG_COPY=GROUP."),
            text(
                    "--signal",
                    "STACK/RESOURCE",
                    "Wait up to 15 minutes until the node is ready, and report the result to"
                            + " CloudFormation. The reason of a failure goes to the console, and with --audit-log to the stream"
                            + " \"setup/INSTANCE-ID\"."),
            text(
                    "--restart-etcd",
                    "LIMIT",
                    "Then restart etcd, if that is needed, when all members are healthy. For a new version,"
                            + " a snapshot is saved first. If etcd does not run again within LIMIT, such as 5m, or exits soon afterwards,"
                            + " the old version and settings are put back."),
            flag("--no-start", "Enable the services without starting them, for images."));

    private SetupArguments() {}

    private static Option<?> flag(String name, String description) {
        return Option.flag(name, description).repeatable();
    }

    private static Option<?> text(String name, String label, String description) {
        return Option.text(name, label, description).repeatable();
    }

    /** Each given option with its value, if it has one. */
    public static List<List<String>> in(ParsedCommandLine parsedCommandLine) {
        List<List<String>> words = new ArrayList<>();
        for (ParsedCommandLine.Given given : parsedCommandLine.given()) {
            ALL.stream()
                    .filter(option -> option.name().equals(given.name()))
                    .forEach(option ->
                            words.add(option.isFlag() ? List.of(given.name()) : List.of(given.name(), valueOf(given))));
        }
        return words;
    }

    /** The limit is passed on to timeout(1), which reads only one unit. Wrong text stays, for the report of the mistakes. */
    private static String valueOf(ParsedCommandLine.Given given) {
        if (!given.name().equals("--restart-etcd")) {
            return given.value();
        }
        return Durations.parse(given.value())
                .filter(limit -> limit.toNanosPart() == 0)
                .map(limit -> limit.toSecondsPart() == 0 ? limit.toMinutes() + "m" : limit.toSeconds() + "s")
                .orElse(given.value());
    }
}
