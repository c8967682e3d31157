package io.etcdaws.backup;

import io.etcdaws.backup.rules.BackupOwnershipRules;
import io.etcdaws.backup.snapshot.GroupBackupLocation;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.OrderedParallelFetch;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.backup.store.SnapshotStoreFactory;
import io.etcdaws.membership.observe.EarlierBackupSource;
import io.etcdaws.model.EarlierBackup;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.MountCheck;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Lists the backups in the location of a group for {@code bootstrap.wait-if-backup-exists}.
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
    public CompletionStage<ReadResult<EarlierBackup>> find(LocalNode self, ScalingGroup group) {
        return Threads.start("earlier-backup", () -> read(self, group)).result();
    }

    /** Blocks. */
    public ReadResult<EarlierBackup> read(LocalNode self, ScalingGroup group) {
        String late = "the store did not answer within " + ObservationText.duration(limit);
        try {
            return Threads.within("list-backup", limit, late, () -> list(self, group));
        } catch (IOException e) {
            return new Unreadable<>(FileErrors.describe(e));
        }
    }

    private ReadResult<EarlierBackup> list(LocalNode self, ScalingGroup group) throws IOException {
        try (SnapshotStore store = opener.apply(self)) {
            if (store instanceof DirectoryStore directory) {
                MountCheck.requireMounted(directory.root());
            }
            Optional<ClusterId> own = new GroupBackupLocation(store, group.name())
                    .ownedBy(BackupOwnershipRules.of(group))
                    .snapshots()
                    .latestCluster();
            return own.isPresent() ? new Known<>(new EarlierBackup.Own(own.get())) : ofOtherGroups(store, group.name());
        }
    }

    private static ReadResult<EarlierBackup> ofOtherGroups(SnapshotStore store, String own) throws IOException {
        List<GroupBackupLocation> all = unlessDenied(() -> GroupBackupLocation.in(store), List.of());
        List<GroupBackupLocation> directories =
                all.stream().filter(it -> !it.name().equals(own)).toList();
        List<GroupBackupLocation> backups = new ArrayList<>();
        OrderedParallelFetch.forEach(
                store.fetchBudget(), directories, it -> unlessDenied(it::exists, false), (directory, isBackup) -> {
                    if (isBackup) {
                        backups.add(directory);
                    }
                });
        if (backups.isEmpty()) {
            return new Absent<>();
        }
        ClusterId cluster = backups.getFirst()
                .snapshots()
                .latestCluster()
                .orElseThrow(() -> new IOException(backups.getFirst() + " has changed during the search"));
        return new Known<>(new EarlierBackup.OfOtherGroups(
                cluster, backups.stream().map(GroupBackupLocation::toString).toList()));
    }

    /** A group cannot be meant to go on with a backup that it is kept from. Any other failure proves nothing. */
    private static <T> T unlessDenied(Retry.Attempt<T, IOException> read, T ifDenied) throws IOException {
        try {
            return read.run();
        } catch (IOException e) {
            if (e.getCause() instanceof AccessDeniedException
                    || (e.getCause() instanceof AwsCallException aws && aws.kind() == AwsCallException.Kind.DENIED)) {
                return ifDenied;
            }
            throw e;
        }
    }
}
