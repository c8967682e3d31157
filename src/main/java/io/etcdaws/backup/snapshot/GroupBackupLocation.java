package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.BackupOwnershipRules;
import io.etcdaws.backup.store.S3Versions;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The backup of one group in a store. Finding it lists no recorded changes.
 *
 * @param filter empty if it has all clusters in the group's directory
 */
public record GroupBackupLocation(SnapshotStore store, String name, Optional<ForeignClusterFilter> filter) {

    private static final Pattern ENCODED = Pattern.compile("(?:[\\w.*+-]|%[0-9A-F]{2})++");
    private static final int FIRST_NAMES = 100;

    public GroupBackupLocation(SnapshotStore store, String name) {
        this(store, name, Optional.empty());
    }

    /** The groups that the directories of a store are named after, with or without snapshots. */
    public static List<GroupBackupLocation> in(SnapshotStore store) throws IOException {
        return store.directories("").stream()
                .filter(ENCODED.asMatchPredicate())
                .map(directory -> of(store, directory))
                .toList();
    }

    public static GroupBackupLocation of(SnapshotStore store, String directory) {
        return new GroupBackupLocation(store, URLDecoder.decode(directory, StandardCharsets.UTF_8));
    }

    /** The part of it that belongs to one {@code group.cluster-tag}. */
    public GroupBackupLocation ownedBy(BackupOwnershipRules owner) {
        return new GroupBackupLocation(
                store, name, Optional.of(new ForeignClusterFilter(SnapshotRepository.of(store, name), owner)));
    }

    /** The same backup, read through another store. */
    public GroupBackupLocation through(SnapshotStore other) {
        GroupBackupLocation all = new GroupBackupLocation(other, name);
        return filter.map(it -> all.ownedBy(it.owner())).orElse(all);
    }

    /** For a backup that was named by its URL: the part with this key, or else that with the only key that the snapshots name. */
    public GroupBackupLocation narrowedTo(String key) throws IOException, CommandFailedException {
        List<ClusterId> clusters = store.directories(directory()).stream()
                .flatMap(cluster -> SnapshotId.clusterOf(cluster).stream())
                .toList();
        Set<String> keys = snapshots().clusterTagsOf(clusters);
        if (keys.isEmpty()) {
            return this;
        }
        if (keys.contains(key) || hasDeletedBackupOf(key, keys)) {
            return ownedBy(BackupOwnershipRules.withKey(key));
        }
        if (keys.size() > 1) {
            throw new CommandFailedException(
                    ExitCode.CONFIGURATION,
                    this
                            + " has the backups of several clusters that share a group. Set ETCD_AWS_GROUP_CLUSTER_TAG to one of these: "
                            + String.join(", ", keys));
        }
        return ownedBy(BackupOwnershipRules.withKey(keys.iterator().next()));
    }

    /** The backup of a neighbor must not take the place of one that was deleted. */
    private boolean hasDeletedBackupOf(String key, Set<String> present) throws IOException {
        Optional<S3Versions> versions = store.versions();
        try {
            return versions.isPresent() && new LostFileFinder(this, versions.get()).sharesWithClusterOf(key);
        } catch (S3Versions.Unavailable _) {
            return false;
        } catch (IOException e) {
            throw new IOException(
                    "cannot tell whether " + this + " had a backup with the group.cluster-tag " + key + ": "
                            + FileErrors.describe(e)
                            + ". To read another backup there, set ETCD_AWS_GROUP_CLUSTER_TAG to one of these: "
                            + String.join(", ", present),
                    e.getCause());
        }
    }

    /** Whether the files of a cluster are part of this backup. It may block. */
    public boolean has(ClusterId cluster) {
        return filter.isEmpty() || filter.get().isOwn(cluster);
    }

    /** Names the clusters that were left out so far. */
    public Optional<String> remark() {
        return filter.flatMap(ForeignClusterFilter::remark);
    }

    public SnapshotRepository snapshots() {
        return SnapshotRepository.of(this);
    }

    public String directory() {
        return directoryNameOf(name) + "/";
    }

    public static String directoryNameOf(String group) {
        return URLEncoder.encode(group, StandardCharsets.UTF_8);
    }

    /** Whether it has a file of any snapshot. A cluster that cannot be listed does not hide the others. */
    public boolean exists() throws IOException {
        Optional<IOException> failure = Optional.empty();
        for (String cluster : store.directories(directory())) {
            try {
                if (SnapshotId.clusterOf(cluster).filter(this::has).isPresent() && hasSnapshotOf(cluster + "/")) {
                    return true;
                }
            } catch (IOException e) {
                failure = Optional.of(e);
            }
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
        return false;
    }

    private boolean hasSnapshotOf(String cluster) throws IOException {
        return store.listAfter(directory() + cluster, "", FIRST_NAMES).stream()
                .anyMatch(file ->
                        SnapshotId.parse(cluster + file.split("\\.", 2)[0]).isPresent());
    }

    /** Its URL. */
    @Override
    public String toString() {
        return store.toString().replaceFirst("/$", "") + "/" + directoryNameOf(name);
    }
}
