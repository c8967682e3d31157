package io.etcdaws.backup.snapshot;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The file in a group's own store that says that the group has used {@code bootstrap.restore-from}. It is never deleted. If a cluster with
 * another {@code group.cluster-tag} has written it, this one has a file of its own.
 */
public record BootstrapMarkerFile(GroupBackupLocation group) {
    private static final int LONGEST_ID = 16;

    public boolean exists() throws IOException {
        return group.store().has(name());
    }

    /** Returns false if the mark exists, and names another cluster. */
    public boolean write(ClusterId restored, String source) throws IOException {
        String name = name();
        return (!group.store().has(name) && group.store().writeText(name, restored + " " + source + "\n"))
                || clusterIn(name).equals(Optional.of(restored));
    }

    private String name() throws IOException {
        String first = group.directory() + "bootstrap.txt";
        if (group.filter().isEmpty()
                || !group.store().has(first)
                || clusterIn(first).stream().allMatch(group::has)) {
            return first;
        }
        return group.directory() + "bootstrap-"
                + URLEncoder.encode(group.filter().get().ownKey(), StandardCharsets.UTF_8) + ".txt";
    }

    private Optional<ClusterId> clusterIn(String name) throws IOException {
        try (InputStream mark = group.store().open(name)) {
            String text = new String(mark.readNBytes(LONGEST_ID + 1), StandardCharsets.UTF_8);
            return SnapshotId.clusterOf(text.split(" ", 2)[0]);
        }
    }
}
