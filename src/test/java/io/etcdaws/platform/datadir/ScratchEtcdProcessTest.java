package io.etcdaws.platform.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.store.AgedBucket;
import io.etcdaws.platform.os.HangingProgram;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.Keys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchEtcdProcessTest {
    @TempDir
    private Path directory;

    private ScratchEtcdProcess start(String commands) throws IOException {
        Path program = Files.writeString(
                directory.resolve("etcd"), "#!/bin/sh\n" + HangingProgram.OPENS_CONFIGURATION + commands);
        assertTrue(program.toFile().setExecutable(true));
        return ScratchEtcdProcess.start(program, directory.resolve("data"));
    }

    @Test
    void runsInAPrivateDirectoryThatEndsWithIt() throws IOException {
        Path top;
        try (ScratchEtcdProcess etcd = start("touch scratch.invalid:1; exec sleep 600")) {
            etcd.await(etcd::listens, Duration.ofMinutes(4), "no start");
            top = etcd.sockets().resolve("..").normalize();
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(top)));
        }
        assertFalse(Files.exists(top));
    }

    @Test
    void givesUpWithEtcdsReason() throws IOException {
        try (ScratchEtcdProcess etcd = start("""
                echo '{"level":"fatal","msg":"discovery failed","error":"unknown version"}'
                exit 1
                """)) {
            IOException failure =
                    assertThrows(IOException.class, () -> etcd.await(etcd::listens, Duration.ofMinutes(4), "no start"));
            assertEquals("no start: discovery failed: unknown version", failure.getMessage());
        }
    }

    @Test
    void aReadDuringWhichEtcdCommitsProvesNothing() throws IOException {
        Path database = directory.resolve("data").resolve(DatabaseFile.IN_DATA_DIRECTORY);
        Files.createDirectories(database.resolveSibling(""));
        Files.write(database, new DatabaseImage(AgedBucket.keysAt(2), 0).toBytes());
        byte[] later = new DatabaseImage(Keys.EMPTY, 0).toBytes();
        try (ScratchEtcdProcess etcd = start("exec sleep 600")) {
            assertTrue(etcd.holds(file -> file.revision() == 2));

            assertFalse(etcd.holds(file -> {
                Files.write(database, withNextTransaction(later));
                return file.revision() == 1;
            }));

            assertTrue(etcd.holds(file -> file.revision() == 1));
        }
    }

    /** Raises the number in the first meta page, whose checksum is FNV-1a. */
    private static byte[] withNextTransaction(byte[] database) {
        ByteBuffer meta = ByteBuffer.wrap(database).order(ByteOrder.LITTLE_ENDIAN);
        meta.putLong(64, meta.getLong(64) + 1);
        long checksum = 0xcbf29ce484222325L;
        for (int at = 16; at < 72; at++) {
            checksum = (checksum ^ (database[at] & 0xff)) * 0x100000001b3L;
        }
        return meta.putLong(72, checksum).array();
    }
}
