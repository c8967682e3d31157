package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.sandbox.aws.EmulatedOutage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A failed run exits with the documented code and changes nothing. */
@Tag("failures")
class FailureIT extends WholeProgramTest {
    @Test
    void aPartOfTheGroupDoesNotFormAClusterOfItsOwn() {
        LabGroup three = groupOf(1);
        three.cloud().setDesired(3);

        assertEnds(6, "1 of 3 instances", three.node(0).run("--once", "--timeout", "15s"));
        assertFalse(Files.exists(three.node(0).peersFile()));
    }

    @Test
    void aRunEndsThoughTheMetadataOrAwsNeverAnswer() {
        LabGroup one = groupOf(1);
        one.aws().failMetadata(_ -> EmulatedOutage.NO_ANSWER);
        assertEnds(3, "metadata", one.node(0).run("--once", "--timeout", "20s"));

        one.aws().failMetadata(_ -> EmulatedOutage.NONE);
        one.aws().failApis(_ -> EmulatedOutage.NO_ANSWER);

        Result result = one.node(0).run("--once", "--timeout", "20s");

        assertTrue(result.exitCode() == 5 || result.exitCode() == 6, result::toString);
    }

    @Test
    void aFullDiskLeavesTheOldFileAsItWas() throws IOException {
        LabNode node = groupOf(1).node(0);
        Path disk = Files.createDirectories(node.directory().resolve("disk"));
        Processes.run("mount -t tmpfs -o size=4k tmpfs " + disk);
        try {
            Path file = disk.resolve("etcd-peers");
            Files.writeString(file, "old\n");
            node.with("ETCD_AWS_PEERS_FILE_PATH", file.toString());

            assertEnds(8, "space", node.run("--once"));

            assertEquals("old\n", Files.readString(file));
            assertEquals(
                    Set.of("etcd-peers", "etcd-peers.lock"),
                    Set.of(disk.toFile().list()));
        } finally {
            Processes.run("umount " + disk);
        }
    }
}
