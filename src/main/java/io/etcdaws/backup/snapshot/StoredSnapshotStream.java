package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.files.BulkInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Unpacks the data file of a stored snapshot, and no more of it than its description records. */
final class StoredSnapshotStream extends BulkInputStream {
    private static final int BUFFER_BYTES = 64 * 1024;

    private final String name;
    private final InputStream unpacked;
    private final long recorded;
    private long size;

    private StoredSnapshotStream(String name, InputStream unpacked, long recorded) {
        this.name = name;
        this.unpacked = unpacked;
        this.recorded = recorded;
    }

    /** Opening or reading it throws {@link DamagedSnapshotException} if it is not what was saved. */
    static InputStream open(SnapshotStore store, String file, Snapshot snapshot) throws IOException {
        String name = store + "/" + file;
        InputStream packed;
        try {
            packed = store.open(file);
        } catch (NoSuchFileException _) {
            throw new DamagedSnapshotException("snapshot " + snapshot.id(), name + " is missing");
        }
        try {
            InputStream data =
                    new StoredSnapshotStream(name, new GZIPInputStream(packed, BUFFER_BYTES), snapshot.size());
            return new ChecksumVerifyingStream(name, data, Optional.of(snapshot.sha256())).inBackground();
        } catch (IOException e) {
            packed.close();
            throw e instanceof EOFException || e instanceof ZipException
                    ? DamagedSnapshotException.ofCompressed(name, e)
                    : e;
        }
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        int count;
        try {
            count = unpacked.read(into, from, length);
        } catch (EOFException | ZipException e) {
            throw DamagedSnapshotException.ofCompressed(name, e);
        }
        size += Math.max(0, count);
        if (size - ChecksumVerifyingStream.HASH_BYTES > recorded) {
            throw new DamagedSnapshotException(
                    name, "it unpacks to more than the " + recorded + " bytes that its description records");
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        unpacked.close();
    }
}
