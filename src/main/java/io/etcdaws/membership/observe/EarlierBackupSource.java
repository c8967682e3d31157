package io.etcdaws.membership.observe;

import io.etcdaws.model.EarlierBackup;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Looks for an earlier cluster in the backup of a group. */
@FunctionalInterface
public interface EarlierBackupSource {
    /** A source that reads nothing, for a command that decides nothing about the start of etcd. */
    EarlierBackupSource UNUSED = (_, _) -> CompletableFuture.completedFuture(EarlierBackup.UNREAD);

    /** Searches the backup of the group, within a deadline. A failure of the store is part of the result. */
    CompletionStage<EarlierBackup> find(LocalNode self, ScalingGroup group);
}
