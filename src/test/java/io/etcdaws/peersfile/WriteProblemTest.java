package io.etcdaws.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class WriteProblemTest {
    private static final Path PATH = Path.of("/etc/sysconfig/etcd-peers");

    @Test
    void suggestsMountingTheDirectoryIfTheFileIsAMountPoint() {
        assertEquals(
                "cannot write the peers file /etc/sysconfig/etcd-peers: Device or resource busy; the file is a mount"
                        + " point and cannot be replaced. Mount its directory into the container instead",
                WriteProblem.explain(PATH, new FileSystemException("a", "b", "Device or resource busy")));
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
                assertTrue(WriteProblem.explain(PATH, problem).contains(words), words));
    }
}
