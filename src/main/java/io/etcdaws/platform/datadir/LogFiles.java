package io.etcdaws.platform.datadir;

import io.etcdaws.platform.files.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Moves a write-ahead log between two directories, which may be on different disks. */
final class LogFiles {
    private LogFiles() {}

    /** The files appear only when all are complete and on the disk. */
    static void copy(Path from, Path to) throws IOException {
        List<Path> files = WriteAheadLog.in(from).files();
        Files.createDirectories(to, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        for (Path file : files) {
            AtomicFile.sync(Files.copy(file, unfinished(file, to), StandardCopyOption.REPLACE_EXISTING));
        }
        for (Path file : files) {
            Files.move(unfinished(file, to), to.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
        AtomicFile.sync(to);
    }

    /** Deletes only the log's own files, the newest last, because it tells whose data this was. */
    static void delete(Path directory) throws IOException {
        List<Path> files = WriteAheadLog.in(directory).files();
        for (int index = files.size() - 1; index >= 0; index--) {
            Files.delete(files.get(index));
        }
    }

    private static Path unfinished(Path file, Path directory) {
        return directory.resolve(file.getFileName() + ".tmp");
    }
}
