package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The backup of one group in a store. Finding it lists no recorded changes. */
public record StoredGroup(SnapshotStore store, String name) {

    private static final Pattern ENCODED = Pattern.compile("(?:[\\w.*+-]|%[0-9A-F]{2})++");
    private static final int FIRST_NAMES = 100;

    /** The groups that the directories of a store are named after, with or without snapshots. */
    public static List<StoredGroup> in(SnapshotStore store) throws IOException {
        return store.directories("").stream()
                .filter(ENCODED.asMatchPredicate())
                .map(directory -> of(store, directory))
                .toList();
    }

    public static StoredGroup of(SnapshotStore store, String directory) {
        return new StoredGroup(store, URLDecoder.decode(directory, StandardCharsets.UTF_8));
    }

    public Snapshots snapshots() {
        return Snapshots.of(store, name);
    }

    public String directory() {
        return URLEncoder.encode(name, StandardCharsets.UTF_8) + "/";
    }

    /** Whether it has a file of any snapshot. A cluster that cannot be listed does not hide the others. */
    public boolean exists() throws IOException {
        Optional<IOException> failure = Optional.empty();
        for (String cluster : store.directories(directory())) {
            try {
                if (SnapshotId.clusterOf(cluster).isPresent() && hasSnapshotOf(cluster + "/")) {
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
        return store.toString().replaceFirst("/$", "") + "/" + URLEncoder.encode(name, StandardCharsets.UTF_8);
    }
}
