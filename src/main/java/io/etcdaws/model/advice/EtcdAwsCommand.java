package io.etcdaws.model.advice;

import io.etcdaws.model.etcd.ClusterId;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The commands of etcd-aws that messages advise. {@code AdvisedCommandsTest} gives each of them to the parser. */
public final class EtcdAwsCommand {
    /** The first word of each. */
    public static final String PROGRAM = "etcd-aws";

    public static final ShellCommand HELP = own("help");
    public static final ShellCommand STATUS = own("status");
    public static final ShellCommand DOCTOR = own("doctor");
    public static final ShellCommand PLAN = own("plan");
    public static final ShellCommand USAGE = own("usage");
    public static final ShellCommand ONCE = own("--once");
    public static final ShellCommand PAUSE = own("pause");
    public static final ShellCommand RESUME = own("resume");
    public static final ShellCommand DEFRAG = own("defrag");
    public static final ShellCommand RESTART_ETCD = own("restart-etcd");
    public static final ShellCommand RESTART_ETCD_DRY_RUN = own("restart-etcd --dry-run");
    public static final ShellCommand RENEW_CERTIFICATES = own("certificates renew");
    public static final ShellCommand CLIENT_CERTIFICATE = own("certificates client NAME --write PREFIX");
    public static final ShellCommand ENABLE_TLS = own("tls enable");
    public static final ShellCommand ENABLE_TLS_ON_PROXY = own("tls enable --tls-client secretsmanager:SECRET");
    public static final ShellCommand DISABLE_TLS = own("tls disable");
    public static final ShellCommand REQUIRE_USERS = own("tls enable --to authentication");
    public static final ShellCommand CLOSE_PLAIN_URL = own("tls enable --to closed");
    public static final ShellCommand REMOVE_TLS = own("tls disable --to off");
    public static final ShellCommand SETUP_AGAIN = own("setup --again");
    public static final ShellCommand SETUP_WITH_TLS = own("setup --tls-authority secretsmanager:SECRET");
    public static final ShellCommand SETUP_WITHOUT_TLS = own("setup --no-tls");
    public static final ShellCommand CLOSE_ROLE = own("setup --again --set METADATA_USERS=root,etcd");
    public static final ShellCommand TAKE_OVER = own("setup --take-over");
    public static final ShellCommand SETUP_WITH_OLD_ETCD = own("setup --again --etcd OLD");
    public static final ShellCommand COMPACT_HOURLY = own("setup --again --etcd-set ETCD_AUTO_COMPACTION_RETENTION=1h");
    public static final ShellCommand IAM_POLICY = own("iam-policy");
    public static final ShellCommand IAM_POLICY_FOR_AGENT = own("iam-policy agent");
    public static final ShellCommand INSTALL_AGENT = own("setup --again --session-manager");

    public static final ShellCommand SAVE_SNAPSHOT = own("snapshot save");
    public static final ShellCommand LIST_SNAPSHOTS = own("snapshot list");
    public static final ShellCommand VERIFY_SNAPSHOT = own("snapshot verify");
    public static final ShellCommand BOOTSTRAP = own("snapshot bootstrap");

    /** Without options, it loses nothing or refuses. */
    public static final ShellCommand RESTORE_LATEST = own("snapshot restore latest");

    /** It takes the best data that it can read. A node that has newer data still cancels it. */
    public static final ShellCommand RESTORE_WHAT_IS_LEFT = own("snapshot restore latest --accept-data-loss");

    private EtcdAwsCommand() {}

    public static ShellCommand forceEmptyCluster(String lostCluster) {
        return own("--once --force-empty-cluster", lostCluster);
    }

    public static ShellCommand restoreLatest(boolean replace, boolean revokeLeases) {
        return own("snapshot restore latest" + restoreOptions(replace, revokeLeases));
    }

    public static ShellCommand restoreRevision(
            long revision, ClusterId cluster, boolean replace, boolean revokeLeases) {
        String moment = revision + "@" + cluster;
        return own("snapshot restore latest --revision " + moment + restoreOptions(replace, revokeLeases));
    }

    private static String restoreOptions(boolean replace, boolean revokeLeases) {
        return (replace ? " --replace" : "") + (revokeLeases ? " --revoke-leases" : "");
    }

    public static ShellCommand restoreFrom(String url) {
        return own("snapshot restore", url);
    }

    public static ShellCommand replaceWithFile(String file) {
        return own("snapshot restore", file, "--replace");
    }

    public static ShellCommand listSnapshotsAsOf(Instant time) {
        return own("snapshot list --as-of", time);
    }

    public static ShellCommand iamPolicyForSnapshots(String bucket) {
        return own("iam-policy snapshots --bucket", bucket);
    }

    public static ShellCommand listSnapshotsFrom(String url) {
        return own("snapshot list --from", url);
    }

    public static ShellCommand historyOf(String key) {
        return own("history", key);
    }

    public static ShellCommand historyOfNamespace(String namespace) {
        return own("history --namespace", namespace);
    }

    public static ShellCommand installEtcd(String version) {
        return own("setup --again --etcd", version);
    }

    public static ShellCommand setIpFamily(String family) {
        return own("setup --again --set", "ETCD_AWS_GROUP_IP_FAMILY=" + family);
    }

    public static ShellCommand setQuota(long bytes) {
        return own("setup --again --etcd-set", "ETCD_QUOTA_BACKEND_BYTES=" + bytes);
    }

    public static ShellCommand iamPolicyForOperator(String group) {
        return own("iam-policy operator --group", group);
    }

    /** Returns a command of etcd-aws as an operator types it on any machine. */
    public static ShellCommand inGroup(String group, ShellCommand command) {
        return new PlainShellCommand(Stream.concat(
                        Stream.of(PROGRAM, "--group", group),
                        command.words().stream().skip(1))
                .toList());
    }

    public static ShellCommand setEverywhere(String group, boolean isOfEtcd, String variable) {
        return inGroup(group, own("setup --again " + (isOfEtcd ? "--etcd-set" : "--set"), variable + "=VALUE"));
    }

    /** Whether it is the command with this name, such as {@code snapshot restore}, with any arguments. */
    public static boolean isNamed(ShellCommand command, String name) {
        return (command.line() + " ").startsWith(PROGRAM + " " + name + " ");
    }

    /** Passes on the configuration file of the running command. Commands of other programs stay as they are. */
    public static ShellCommand withConfiguration(ShellCommand command, String file) {
        List<String> words = command.words();
        boolean readsIt = words.get(0).equals(PROGRAM)
                && !List.of("setup", "tls", "certificates", "iam-policy", "--group")
                        .contains(words.get(1));
        return readsIt ? new PlainShellCommand(words).and("--config", file) : command;
    }

    /** Adds {@code --dry-run} to a command that accepts it. */
    public static ShellCommand asDryRun(ShellCommand command) {
        return command.words().contains("--dry-run")
                ? command
                : new PlainShellCommand(command.words()).and("--dry-run");
    }

    private static ShellCommand own(String beginning, Object... values) {
        return PlainShellCommand.of(PROGRAM + " " + beginning, values);
    }
}
