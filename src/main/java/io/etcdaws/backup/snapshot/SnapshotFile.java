package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.files.BackgroundOutputStream;
import io.etcdaws.platform.files.BboltMetaReader;
import io.etcdaws.platform.files.FileErrors;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.zip.ZipException;

/**
 * A snapshot on this node's disk, unpacked from the form in which etcd-aws or another tool has left it.
 *
 * @param hasChecksum whether the file ends with the database's SHA-256, which was verified. Otherwise it is a copy of a database, and
 *     etcdutl needs {@code --skip-hash-check}
 * @param size bytes of the database, without the checksum
 */
public record SnapshotFile(Path path, boolean hasChecksum, long size) {
    private static final int BUFFER_BYTES = 64 * 1024;

    /** The file is no snapshot, needs another tool first, or is too large. The message says what to do. */
    public static final class Refused extends IOException {
        Refused(String message) {
            super(message);
        }
    }

    /**
     * Writes the plain database, followed by its checksum if it has one. After a failure, the target does not exist.
     *
     * @param name of the source, for messages
     * @param source stays open
     * @param target is replaced, and only its owner can read it
     * @param limit the most bytes that the database may have
     * @throws DamagedSnapshotException if the data is cut off or corrupt
     */
    public static SnapshotFile unpack(String name, InputStream source, Path target, long limit) throws IOException {
        return unpack(
                name,
                source,
                target,
                limit,
                data -> ChecksumVerifyingStream.orDatabase(name, data).inBackground());
    }

    private static SnapshotFile unpack(
            String name, InputStream source, Path target, long limit, UnaryOperator<InputStream> verifying)
            throws IOException {
        Files.deleteIfExists(target);
        try {
            long size = write(name, verifying.apply(SnapshotDecompressor.remove(name, source)), target, limit);
            boolean hasChecksum = size % ChecksumVerifyingStream.SECTOR_BYTES != 0;
            SnapshotFile file = new SnapshotFile(
                    target, hasChecksum, hasChecksum ? size - ChecksumVerifyingStream.HASH_BYTES : size);
            file.requireWhole(name);
            file.requireKeySpace(name);
            return file;
        } catch (EOFException | ZipException e) {
            Files.deleteIfExists(target);
            throw DamagedSnapshotException.ofCompressed(name, e);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(target);
            throw e;
        }
    }

    /** Like {@link #unpack}, for the data of {@link SnapshotRepository#open}, which verifies its checksum itself. */
    public static SnapshotFile copyVerified(String name, InputStream source, Path target, long limit)
            throws IOException {
        return unpack(name, source, target, limit, UnaryOperator.identity());
    }

    /** Returns whether a file can be restored as it is, as far as its beginning tells. */
    public static boolean isSnapshot(Path file) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            SnapshotDecompressor.remove(file.toString(), content);
            return BboltMetaReader.newerMeta(file).isEmpty() || !lacksKeySpace(file);
        } catch (Refused | EOFException | ZipException _) {
            return false;
        }
    }

    /** Appends the checksum that {@code etcdutl snapshot restore} requires, unless the database has it. */
    public static void addChecksum(Path database) throws IOException {
        if (Files.size(database) % ChecksumVerifyingStream.SECTOR_BYTES == 0) {
            MessageDigest digest = SnapshotStore.sha256Digest();
            Files.copy(database, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            Files.write(database, digest.digest(), StandardOpenOption.APPEND);
        }
    }

    private static long write(String name, InputStream data, Path target, long limit) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        long size = 0;
        try (OutputStream disk = Channels.newOutputStream(Files.newByteChannel(
                target,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))))) {
            OutputStream file = new BackgroundOutputStream("write", disk);
            for (int count = buffer.length; count == buffer.length; ) {
                count = data.readNBytes(buffer, 0, buffer.length);
                size += count;
                if (size - ChecksumVerifyingStream.HASH_BYTES > limit) {
                    throw new Refused(String.format(
                            Locale.ROOT,
                            "%s unpacks to more than the %s that there is room for in %s. Make room on that disk,"
                                    + " or use another snapshot",
                            name,
                            ObservationText.size(Math.max(0, limit)),
                            target.toAbsolutePath().getParent()));
                }
                try {
                    file.write(buffer, 0, count);
                    if (count < buffer.length) {
                        file.flush();
                    }
                } catch (IOException e) {
                    throw new IOException("cannot write " + target + ": " + FileErrors.reason(e), e);
                }
            }
        }
        return size;
    }

    /** etcd's tool would crash on such a file, or make an empty cluster of it. */
    private void requireKeySpace(String name) throws IOException {
        if (lacksKeySpace(path)) {
            throw new Refused(name + " has no data of etcd's v3 API. It is the database of another program, or from"
                    + " etcdctl backup without --with-v3. Name a file from etcdctl snapshot save, such as the"
                    + " snapshot.db in a backup of Kubespray");
        }
    }

    private static boolean lacksKeySpace(Path database) throws IOException {
        try (DatabaseFile file = new DatabaseFile(database)) {
            return !file.hasKeySpace();
        } catch (DamagedSnapshotException _) {
            return false; // The check of the whole database reports it.
        }
    }

    /** Without a checksum, only the database itself tells that it was cut between two pages. */
    private void requireWhole(String name) throws IOException {
        // A copied file may be longer than its pages.
        long used = BboltMetaReader.newerMeta(path)
                .map(meta -> meta.pages() * meta.pageBytes())
                .orElseThrow(() -> new DamagedSnapshotException(name, "the first pages of its database are corrupt"));
        if (size < used) {
            throw new DamagedSnapshotException(name, "it is cut off after " + size + " of " + used + " bytes");
        }
    }
}
