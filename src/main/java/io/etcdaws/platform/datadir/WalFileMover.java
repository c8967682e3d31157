package io.etcdaws.platform.datadir;

import io.etcdaws.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Moves a write-ahead log between two directories, which may be on different disks. */
final class WalFileMover {
    private WalFileMover() {}

    static void copy(Path from, Path to) throws IOException {
        for (Path file : WalIdReader.in(from).files()) {
            copyInto(to, file);
        }
    }

    /**
     * The newest file arrives first, because etcd would take the older ones alone for a whole log. A file that an interrupted run has
     * brought stays as it is, because etcd may have written to it.
     */
    static void move(Path from, Path to) throws IOException {
        for (Path file : WalIdReader.in(from).files()) {
            if (!Files.exists(to.resolve(file.getFileName()))) {
                copyInto(to, file);
            }
        }
        delete(from);
    }

    private static void copyInto(Path directory, Path file) throws IOException {
        DurableFiles.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        DurableFiles.copy(file, directory.resolve(file.getFileName()));
    }

    /** Deletes only the log's own files, the newest last, because it tells whose data this was. */
    static void delete(Path directory) throws IOException {
        List<Path> files = WalIdReader.in(directory).files();
        for (int index = files.size() - 1; index >= 0; index--) {
            DurableFiles.delete(files.get(index));
        }
    }
}
