package io.etcdaws.membership.observe;

import io.etcdaws.model.EarlierBackup;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.read.ReadResult.Unreadable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Looks for an earlier cluster in the location of a group's backup. */
@FunctionalInterface
public interface EarlierBackupSource {
    /** Stands for a backup that no rule needs. */
    ReadResult<EarlierBackup> NOT_READ = new Unreadable<>("it was not read");

    /** A source that reads nothing, for a command that decides nothing about the start of etcd. */
    EarlierBackupSource UNUSED = (_, _) -> CompletableFuture.completedFuture(NOT_READ);

    /** Searches the backup of the group, within a deadline. A failure of the store is part of the result. */
    CompletionStage<ReadResult<EarlierBackup>> find(LocalNode self, ScalingGroup group);
}
