package io.etcdaws.model.advice;

import java.util.regex.Pattern;

/** Tells the advised commands that can give up keys, their history, or a disk that holds them. */
final class DestructiveCommands {

    /** Each matches the beginning of a line. */
    private static final Pattern LOSING = Pattern.compile(String.join(
            "|",
            "etcd-aws undo ",
            "etcd-aws .*--force-empty-cluster",
            "etcd-aws setup .*ETCD_AUTO_COMPACTION_RETENTION",
            "etcdctl compact ",
            "kubectl delete ",
            "aws autoscaling terminate-instance",
            // Without its note, etcd may start with less data than it had.
            "rm (?!.*\\.periodic'?$)"));

    /** Any other restore may take older data than there is, or replace a cluster. */
    private static final Pattern PLAIN_RESTORE = Pattern.compile("etcd-aws snapshot restore latest( --config [^ ]+)?");

    private DestructiveCommands() {}

    static boolean losesData(ShellCommand command) {
        String line = String.join(" ", command.words());
        boolean restores = EtcdAwsCommand.isNamed(command, "snapshot restore")
                && !PLAIN_RESTORE.matcher(line).matches();
        return !command.words().contains("--dry-run")
                && (restores || LOSING.matcher(command.line()).lookingAt());
    }
}
