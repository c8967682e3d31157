package io.etcdaws.backup.store;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Files in memory, for tests with thousands of them. */
public final class MemoryStore implements SnapshotStore {
    public final TreeMap<String, byte[]> files = new TreeMap<>();
    public int listings;
    public boolean refusesToDelete;

    /** How many deleted files the listings of changes have passed. In S3, each has left a marker. */
    public int passedMarkers;

    private final TreeSet<String> markers = new TreeSet<>();

    /** Adds a snapshot with empty data to the group {@code etcd}. */
    public SnapshotId snapshot(ClusterId cluster, Instant named, Instant takenAt, long revision) {
        SnapshotId id = new SnapshotId(cluster, named);
        String description = new Snapshot(id, takenAt, revision, 0, "", "3.6.17", List.of()).toJson();
        files.put("etcd/" + id + ".json", description.getBytes(StandardCharsets.UTF_8));
        files.put("etcd/" + id + ".db.gz", new byte[0]);
        return id;
    }

    /** Adds an empty file of changes to the group {@code etcd}. */
    public ChangeFileName changes(ClusterId cluster, ChangeFileName file) {
        files.put("@changes/etcd/" + cluster + "/" + file, new byte[0]);
        return file;
    }

    @Override
    public List<String> list(String prefix) {
        listings++;
        return List.copyOf(files.subMap(prefix, prefix + Character.MAX_VALUE).keySet());
    }

    @Override
    public List<String> listAfter(String directory, String after, int most) throws IOException {
        passedMarkers += markers.subSet(directory + after, directory + Character.MAX_VALUE)
                .size();
        return SnapshotStore.super.listAfter(directory, after, most);
    }

    @Override
    public InputStream open(String name) throws IOException {
        byte[] content = files.get(name);
        if (content == null) {
            throw new NoSuchFileException(name);
        }
        return new ByteArrayInputStream(content);
    }

    @Override
    public Upload create(String name) throws IOException {
        throw new IOException("read-only");
    }

    @Override
    public Instant tryToWrite() throws IOException {
        throw new IOException("read-only");
    }

    @Override
    public void delete(String name) throws IOException {
        if (refusesToDelete) {
            throw new IOException("denied");
        }
        files.remove(name);
        markers.add(name);
    }

    @Override
    public void close() {}
}
