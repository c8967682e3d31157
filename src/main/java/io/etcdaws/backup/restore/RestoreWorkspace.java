package io.etcdaws.backup.restore;

import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotFile;
import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Provides the directory in which one run fetches and tests data, and deletes it when closed. It is on etcd's disk, so that a rename puts the data in
 * place.
 */
final class RestoreWorkspace implements Closeable {

    /** This much space stays free for the logs of two etcd processes, and so that the etcd of this node can keep running. */
    private static final long SPARE_BYTES = 256L * 1024 * 1024;

    /** The restored data has its log by then, and only one etcd is left to start. */
    private static final long SPARE_BYTES_AFTER_STOP = SPARE_BYTES / 4;

    /** The database fits, but not with the changes that the restore must make to it. */
    static final class NoRoomToEdit extends IOException {
        NoRoomToEdit(String message) {
            super(message);
        }
    }

    private record Kept(Optional<Snapshot> description, SnapshotFile file) {}

    private final Path parent;
    private final int copies;
    private final long spare;
    private final Path shown;
    private Optional<Kept> kept = Optional.empty();
    private Optional<ScratchDirectory> directory = Optional.empty();

    RestoreWorkspace(Path parent) {
        this(parent, 2, SPARE_BYTES, parent.resolveSibling(""));
    }

    private RestoreWorkspace(Path parent, int copies, long spare, Path shown) {
        this.parent = parent;
        this.copies = copies;
        this.spare = spare;
        this.shown = shown;
    }

    /** Returns a workspace for a database that is only read, while the restored one has no second copy. */
    RestoreWorkspace beside(String name) throws IOException {
        return new RestoreWorkspace(file(name), 1, spare, shown);
    }

    /** The same after this node's etcd has stopped. It may use a part of the space that the plan has left free. */
    RestoreWorkspace afterStop() throws IOException {
        return new RestoreWorkspace(file("stopped"), 1, SPARE_BYTES_AFTER_STOP, shown);
    }

    Path file(String name) throws IOException {
        if (directory.isEmpty()) {
            directory = Optional.of(ScratchDirectory.in(DurableFiles.createDirectories(parent)));
        }
        return directory.get().path().resolve(name);
    }

    /** Returns the size of the largest database that fits. A restore needs two copies at a time. */
    long room() throws IOException {
        return usable() / copies;
    }

    private long usable() throws IOException {
        return Files.getFileStore(file("")).getUsableSpace() - spare;
    }

    /** Returns the free space that the restore of a database of this size needs. */
    static long neededFor(long size) {
        return 2 * size + SPARE_BYTES;
    }

    void requireRoom(String name, long size) throws IOException {
        requireFree(name, copies * size);
    }

    /** Fails unless this many bytes can be written. */
    void requireFree(String name, long bytes) throws IOException {
        long missing = bytes - usable();
        if (missing > 0) {
            throw new IOException(describeLack(name, missing));
        }
    }

    /**
     * Fails unless a database can grow, and still has room for its copies afterwards.
     *
     * @param temporary the bytes that are deleted before the database is copied
     */
    void requireRoomToGrow(long size, long added, long temporary) throws IOException {
        long forCopies = Math.max(0, (copies - 1) * (size + added) - temporary);
        requireRoomToEdit("the transfer of the leases and users", added + forCopies);
    }

    /** Fails unless this many bytes can be sorted. Only the sort shows by how much the database will grow. */
    void requireRoomToSort(long bytes) throws IOException {
        requireRoomToEdit("the comparison of the keys with a lease", bytes);
    }

    private void requireRoomToEdit(String name, long bytes) throws IOException {
        long missing = bytes - usable();
        if (missing > 0) {
            throw new NoRoomToEdit(describeLack(name, missing));
        }
    }

    private String describeLack(String name, long missing) {
        return name + " needs " + ObservationText.size(Math.ceilDiv(missing, 1_000_000) * 1_000_000)
                + " more free space in " + shown
                + ". Enlarge the disk, or move old data (member.old-*, replaced-*.db) to another one";
    }

    /** Returns the path to unpack a snapshot to before the data is chosen. The snapshot that was kept there is forgotten. */
    Path fileToKeep() throws IOException {
        kept = Optional.empty();
        return file("kept");
    }

    void keep(RestoreSource source, SnapshotFile unpacked) {
        kept = Optional.of(new Kept(source.description(), unpacked));
    }

    /** Returns the kept file if it has the stored snapshot of this source, or empty otherwise. */
    Optional<SnapshotFile> kept(RestoreSource source) {
        return kept.filter(
                        it -> it.description().isPresent() && it.description().equals(source.description()))
                .map(Kept::file);
    }

    /** Hands the kept file over to the caller if it has the stored snapshot of this source. Any other kept file is deleted, to make room. */
    Optional<SnapshotFile> takeKept(RestoreSource source) throws IOException {
        Optional<SnapshotFile> same = kept(source);
        Path file = fileToKeep();
        if (same.isEmpty()) {
            Files.deleteIfExists(file);
        }
        return same;
    }

    Path copy(Path file) throws IOException {
        requireRoom(file.toString(), Files.size(file));
        return Files.copy(file, file("copy"), StandardCopyOption.REPLACE_EXISTING);
    }

    Path copyTree(Path from, String name) throws IOException {
        Path to = file(name);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        return to;
    }

    @Override
    public void close() throws IOException {
        if (directory.isPresent()) {
            directory.get().close();
        }
        try {
            Files.deleteIfExists(parent);
        } catch (DirectoryNotEmptyException _) {
            // A restore is under way.
        }
    }
}
