package io.etcdaws.membership.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeersFileWriteExceptionTest {
    private static final Path PATH = Path.of("/etc/sysconfig/etcd-peers");

    @Test
    void aHugeFileIsNeitherReadNorReplaced(@TempDir Path directory) throws IOException {
        FilesystemPeersFile file = FilesystemPeersFile.at(Files.write(directory.resolve("db"), new byte[2_000_000]));
        assertEquals(Optional.empty(), file.content());
        String message =
                PeersFileWriteException.explain(file.path(), assertThrows(IOException.class, () -> file.write("A=1")));
        assertTrue(message.contains(file.path() + ": it is larger than the limit of 1 MiB"), message);
        assertEquals(2_000_000, Files.size(file.path()));
    }

    @Test
    void suggestsMountingTheDirectoryIfTheFileIsAMountPoint() {
        assertEquals(
                "cannot write the peers file /etc/sysconfig/etcd-peers: Device or resource busy; the file is a mount"
                        + " point and cannot be replaced. Mount its directory into the container instead",
                PeersFileWriteException.explain(PATH, new FileSystemException("a", "b", "Device or resource busy")));
    }

    @Test
    void saysWhatHelps() {
        Map<IOException, String> problems = Map.of(
                new IOException("No space left on device"),
                ": No space left on device; free some space or inodes",
                new FileSystemException("a", null, "Read-only file system"),
                "mount it writable",
                new AccessDeniedException("a"),
                "permission denied. Run etcd-aws as a user that can write to /etc/sysconfig",
                new FileSystemException("a", null, "Strange things"),
                "Strange things");
        problems.forEach((problem, words) ->
                assertTrue(PeersFileWriteException.explain(PATH, problem).contains(words), words));
    }
}
