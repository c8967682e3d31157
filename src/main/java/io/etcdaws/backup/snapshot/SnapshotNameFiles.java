package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.SnapshotName;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reads and writes the files {@code GROUP/CLUSTER/TIME.name-NAME}, each of which names a snapshot and keeps it from being pruned. Earlier versions
 * keep that snapshot, too, because they never delete one that has a file with an unknown ending.
 */
public record SnapshotNameFiles(SnapshotRepository snapshots) {
    private static final String ENDING = ".name-";

    public record Entry(SnapshotName name, SnapshotId id) {}

    static boolean isName(String ending) {
        return ending.startsWith(ENDING)
                && SnapshotName.parse(ending.substring(ENDING.length())).isPresent();
    }

    /** Returns all names. Fails if a cluster cannot be listed, because that cluster may have any name. */
    public List<Entry> all() throws IOException {
        List<Entry> all = new ArrayList<>();
        for (String file : snapshots.group().store().list(snapshots.group().directory())) {
            snapshots
                    .ids(List.of(file), SnapshotNameFiles::isName)
                    .forEach(id -> all.add(new Entry(
                            new SnapshotName(file.substring(prefixOf(id).length())), id)));
        }
        return all;
    }

    /** Returns the snapshots with this name. There are several only if two commands have given it at once. */
    public List<SnapshotId> withName(SnapshotName name) throws IOException {
        return all().stream()
                .filter(it -> it.name().equals(name))
                .map(Entry::id)
                .toList();
    }

    /** Returns the snapshot with this name, or empty if there is none. Fails if there are several. */
    public Optional<SnapshotId> find(SnapshotName name) throws IOException, CommandFailedException {
        List<SnapshotId> ids = withName(name);
        if (ids.size() > 1) {
            throw new CommandFailedException(
                    ExitCode.CONFIGURATION,
                    "several snapshots have the name " + name + ". Use one of their ids: "
                            + ids.stream().map(SnapshotId::toString).collect(Collectors.joining(", ")));
        }
        return ids.stream().findFirst();
    }

    public void add(SnapshotName name, SnapshotId id) throws IOException {
        snapshots
                .group()
                .store()
                .writeText(prefixOf(id) + name, "No pruning deletes " + id + " while this file exists\n");
    }

    public void remove(SnapshotName name, SnapshotId id) throws IOException {
        snapshots.group().store().delete(prefixOf(id) + name);
    }

    private String prefixOf(SnapshotId id) {
        return snapshots.group().directory() + id + ENDING;
    }
}
