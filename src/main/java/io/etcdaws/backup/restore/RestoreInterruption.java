package io.etcdaws.backup.restore;

import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;

/** Knows what a signal leaves behind. The restore goes on while the process ends, so it must not begin after the operator was told that it has not. */
final class RestoreInterruption {
    enum Stage {
        NOT_BEGUN,
        /** AWS may apply the tag although this process gets no answer. */
        TAGGING,
        BEGUN,
        SERVING
    }

    private Stage stage = Stage.NOT_BEGUN;
    private boolean interrupted;

    synchronized void enter(Stage next) throws CommandFailedException {
        if (interrupted) {
            throw new CommandFailedException(ExitCode.REFUSED, "the restore was interrupted");
        }
        stage = next;
    }

    synchronized String interrupt(RestorePlan plan) {
        interrupted = true;
        return switch (stage) {
            case NOT_BEGUN ->
                followsUnfinished(plan)
                        ? Fix.of(
                                        "Interrupted. The group still waits for an earlier restore. See how to finish it",
                                        EtcdAwsCommand.STATUS)
                                .toString()
                        : "Interrupted before the restore began. The cluster and its data are unchanged";
            case TAGGING ->
                Fix.of(
                                "Interrupted before AWS confirmed the tag that begins the restore. See whether the group waits for the restore, or is unchanged",
                                EtcdAwsCommand.STATUS)
                        .toString();
            case BEGUN ->
                "Interrupted. The restore has begun, and the group waits for it. To finish it, run the same command again";
            case SERVING ->
                Fix.of(
                                "Interrupted. The cluster serves the restored data, but may have no snapshot yet. Save one",
                                EtcdAwsCommand.SAVE_SNAPSHOT)
                        .toString();
        };
    }

    private static boolean followsUnfinished(RestorePlan plan) {
        return switch (plan) {
            case RestorePlan.Begin begin ->
                begin.selection()
                        .inventory()
                        .group()
                        .flatMap(UnfinishedRestore::in)
                        .isPresent();
            case RestorePlan.Finish _, RestorePlan.Cancel _ -> true;
        };
    }
}
