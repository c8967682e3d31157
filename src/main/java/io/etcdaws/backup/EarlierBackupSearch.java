package io.etcdaws.backup;

import io.etcdaws.backup.rules.BackupOwnershipRules;
import io.etcdaws.backup.snapshot.GroupBackupLocation;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.backup.store.SnapshotStoreFactory;
import io.etcdaws.membership.observe.EarlierBackupSource;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.read.ReadResult.Unreadable;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.MountCheck;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Lists the backup of a group for {@code bootstrap.wait-if-backup-exists}.
 *
 * @param opener opens a store for each search, which closes it
 */
public record EarlierBackupSearch(Function<LocalNode, SnapshotStore> opener, Duration limit)
        implements EarlierBackupSource {
    public static EarlierBackupSearch of(Settings settings, ActorSystem<?> system) {
        return new EarlierBackupSearch(
                self -> SnapshotStoreFactory.open(
                        settings.backup().snapshots().location().orElseThrow(), settings, self.region(), system),
                settings.aws().calls().timeout());
    }

    @Override
    public CompletionStage<ReadResult<ClusterId>> find(LocalNode self, ScalingGroup group) {
        return Threads.start("earlier-backup", () -> read(self, group)).result();
    }

    /** Blocks. */
    public ReadResult<ClusterId> read(LocalNode self, ScalingGroup group) {
        String late = "the store did not answer within " + ObservationText.duration(limit);
        try {
            return Threads.within("list-backup", limit, late, () -> list(self, group));
        } catch (IOException e) {
            return new Unreadable<>(FileErrors.describe(e));
        }
    }

    private ReadResult<ClusterId> list(LocalNode self, ScalingGroup group) throws IOException {
        try (SnapshotStore store = opener.apply(self)) {
            if (store instanceof DirectoryStore directory) {
                MountCheck.requireMounted(directory.root());
            }
            return ReadResult.of(new GroupBackupLocation(store, group.name())
                    .ownedBy(BackupOwnershipRules.of(group))
                    .snapshots()
                    .latestCluster());
        }
    }
}
