package io.etcdaws.platform.datadir;

import io.etcdaws.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Moves a write-ahead log between two directories, which may be on different disks. */
final class LogFiles {
    private LogFiles() {}

    /** Copies the newest file first, because etcd would take the older ones alone for a whole log. Continues an interrupted run. */
    static void copy(Path from, Path to) throws IOException {
        DurableFiles.createDirectories(
                to, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        for (Path file : WriteAheadLog.in(from).files()) {
            DurableFiles.copy(file, to.resolve(file.getFileName()));
        }
    }

    /** Deletes only the log's own files, the newest last, because it tells whose data this was. */
    static void delete(Path directory) throws IOException {
        List<Path> files = WriteAheadLog.in(directory).files();
        for (int index = files.size() - 1; index >= 0; index--) {
            DurableFiles.delete(files.get(index));
        }
    }
}
