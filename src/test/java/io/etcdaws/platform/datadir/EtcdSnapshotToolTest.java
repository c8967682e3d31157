package io.etcdaws.platform.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.HangingProgram;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.Keys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
class EtcdSnapshotToolTest {
    @Test
    void aHangingToolIsKilledAndProvesNoDamage(@TempDir Path directory) throws IOException {
        HangingProgram etcdutl = HangingProgram.withChild(directory.resolve("etcdutl"));
        EtcdSnapshotTool tool = new EtcdSnapshotTool(etcdutl.file(), Duration.ofSeconds(1));

        IOException failure =
                assertThrows(ChildProcess.TimedOut.class, () -> tool.revision("it", directory.resolve("db")));

        assertEquals(
                etcdutl.file() + " did not finish within " + ObservationText.duration(Duration.ofSeconds(1))
                        + " and was killed. Check the disk and the memory of this node, or use another node",
                failure.getMessage());
        etcdutl.awaitEnd();
    }

    /** The outputs are those of etcdutl, or of the Go runtime. */
    @ParameterizedTest
    @CsvSource({
        "137, '', false, false",
        "2, fatal error: runtime: out of memory, false, false",
        "2, fatal error: fault, false, false",
        "2, fatal error: fault, true, true",
        "137, '', true, true",
        "1, Error: snapshot file integrity check failed. 1 errors found., false, true"
    })
    void onlyEvidenceFromTheDatabaseProvesDamage(
            int exitCode, String output, boolean isCutOff, boolean damaged, @TempDir Path directory)
            throws IOException {
        byte[] whole = new DatabaseImage(Keys.EMPTY.write(Map.of("a", "1")), 0).toBytes();
        Path database = Files.write(directory.resolve("db"), isCutOff ? Arrays.copyOf(whole, 1024) : whole);
        EtcdSnapshotTool tool =
                new EtcdSnapshotTool(Path.of("etcdutl"), _ -> new ChildProcess.Ended(exitCode, output, ""));

        IOException failure = assertThrows(IOException.class, () -> tool.revision("it", database));

        assertEquals(damaged, failure instanceof DamagedSnapshotException, failure::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "1, Error: unexpected EOF, unexpected EOF, true",
        "2, panic: failed to unmarshal, failed to unmarshal, true",
        "2, fatal error: fault, fault, false",
        "2, runtime/cgo: pthread_create failed, pthread_create failed, false",
        "143, Error: earlier, it was ended by signal 15, false",
        "1, words of a script, words of a script, false",
        "1, '', 'it exited with code 1, and printed nothing', false"
    })
    void tellsTheToolsOwnErrorFromOtherEnds(int exitCode, String output, String reason, boolean isOwn) {
        EtcdSnapshotTool tool =
                new EtcdSnapshotTool(Path.of("etcdutl"), _ -> new ChildProcess.Ended(exitCode, output, ""));

        EtcdProgramException failure = assertThrows(EtcdProgramException.class, () -> tool.defragment(Path.of("data")));

        assertEquals("etcdutl failed: " + reason, failure.getMessage());
        assertEquals(isOwn, failure.isOwnError());
    }

    @Test
    void aLastChangeThatACompactionHasRemovedCountsForTheRevision(@TempDir Path directory) throws IOException {
        Keys keys = Keys.EMPTY
                .write(Map.of("a", "1"))
                .write(Map.of("b", "1"))
                .write(Map.of("b", ""))
                .compact(4);
        Path database = Files.write(directory.resolve("db"), new DatabaseImage(keys, 0).toBytes());
        Path etcdutl =
                Files.writeString(directory.resolve("etcdutl"), "#!/bin/sh\necho '{\"hash\":1,\"revision\":2}'\n");
        Files.setPosixFilePermissions(etcdutl, PosixFilePermissions.fromString("rwx------"));

        assertEquals(4, new EtcdSnapshotTool(etcdutl).revision("it", database));
    }
}
