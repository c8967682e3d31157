package io.etcdaws.membership.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EtcdStartLockTest {
    @TempDir
    Path directory;

    @Test
    void onlyOneCopyOfTheProgramHasIt() throws IOException {
        EtcdStartLock one = lock();
        EtcdStartLock other = lock();

        assertTrue(one.tryTake());
        assertTrue(one.tryTake());
        assertFalse(other.tryTake());
        one.release();
        assertTrue(other.tryTake());
        other.release();
    }

    /** In periodic mode, the rounds try the lock while an automatic recovery holds it. */
    @Test
    void staysLockedForOtherProcessesWhenItsOwnProcessTriesItAgain() throws Exception {
        EtcdStartLock held = lock();
        assertTrue(held.tryTake());

        assertFalse(lock().tryTake());

        assertLockedForOtherProcesses();
        held.release();
    }

    @Test
    void staysLockedAfterItHasNotedAStart() throws IOException {
        EtcdStartLock held = lock();
        assertTrue(held.tryTake());

        held.allowStart(Instant.now());

        assertLockedForOtherProcesses();
        held.release();
    }

    @ParameterizedTest
    @CsvSource({"rw-r--r--,rw-------", "rw-rw-r--,rw-rw----", "rw-rw-rw-,rw-rw-rw-"})
    void aUserWhoCouldOnlyReadTheFileCanNoLongerLockIt(String before, String after) throws IOException {
        Path file = Files.createFile(directory.resolve("etcd-peers.lock"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(before));
        EtcdStartLock held = lock();

        assertTrue(held.tryTake());

        assertEquals(after, PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertLockedForOtherProcesses();
        held.release();
    }

    @Test
    void aStartWithoutTheLockCreatesNoFileThatOthersCanRead() throws IOException {
        lock().allowStart(Instant.now());

        assertFalse(Files.getPosixFilePermissions(directory.resolve("etcd-peers.lock"))
                .contains(PosixFilePermission.OTHERS_READ));
    }

    @Test
    void remembersWhenEtcdWasAllowedToStart() throws IOException {
        Instant now = Instant.parse("2026-01-01T12:00:00Z");
        EtcdStartLock lock = lock();

        assertFalse(lock.startedShortlyBefore(now));
        lock.tryTake();
        assertFalse(lock.startedShortlyBefore(now));
        lock.allowStart(now);

        assertTrue(lock.startedShortlyBefore(now.plusSeconds(30)));
        assertFalse(lock.startedShortlyBefore(now.plusSeconds(90)));
        lock.release();
    }

    /** The packaged units can write only to the directory that the link leads to. */
    @Test
    void isCreatedBesideTheTargetOfASymlink() throws Exception {
        Path link = Files.createDirectory(directory.resolve("read-only")).resolve("etcd-peers");
        Files.createSymbolicLink(link, directory.resolve("etcd-peers"));

        EtcdStartLock lock = new EtcdStartLock(link);

        assertTrue(lock.tryTake());
        assertFalse(lock().tryTake());
        lock.release();
    }

    @Test
    void failsIfItsFileCannotBeOpened() throws IOException {
        Files.createDirectory(directory.resolve("etcd-peers.lock"));

        IOException failure = assertThrows(IOException.class, lock()::tryTake);

        assertTrue(String.valueOf(failure.getMessage()).startsWith("cannot lock " + directory), failure::toString);
    }

    private void assertLockedForOtherProcesses() throws IOException {
        String inode = ":" + Files.getAttribute(directory.resolve("etcd-peers.lock"), "unix:ino") + " ";
        assertTrue(Files.readString(Path.of("/proc/locks")).contains(inode));
    }

    private EtcdStartLock lock() {
        return new EtcdStartLock(directory.resolve("etcd-peers"));
    }
}
