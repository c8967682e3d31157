package io.etcdaws.node.rules.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.rules.setup.DiskFormattingRules.Device;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DiskFormattingRulesTest {
    private final Random random = new Random(1);

    private byte[] noise() {
        byte[] block = new byte[DiskFormattingRules.BLOCK_BYTES];
        random.nextBytes(block);
        return block;
    }

    @Test
    @Tag("slow")
    void zerosAndAllBlocksOfARandomDiskLookNew() {
        assertTrue(DiskFormattingRules.looksNew(new byte[DiskFormattingRules.BLOCK_BYTES]));
        for (int i = 0; i < DiskFormattingRules.BLOCKS_TO_READ; i++) {
            assertTrue(DiskFormattingRules.looksNew(noise()));
        }
    }

    @Test
    void textAHeaderAndPaddingDoNotLookNew() {
        byte[] header = new byte[DiskFormattingRules.BLOCK_BYTES];
        header[510] = 0x55;
        byte[] padded = noise();
        Arrays.fill(padded, 100, 116, (byte) 0);
        byte[] erased = new byte[DiskFormattingRules.BLOCK_BYTES];
        Arrays.fill(erased, (byte) 0xFF);

        for (byte[] block :
                List.of(header, padded, erased, "12345678".repeat(512).getBytes(StandardCharsets.UTF_8))) {
            assertFalse(DiskFormattingRules.looksNew(block));
        }
    }

    @Test
    void aDiskIsBlankOnlyWithoutASignatureAnErrorOrOtherContent() {
        assertTrue(DiskFormattingRules.isBlank(2, 256, false));
        for (int blkid : List.of(0, 4, 8, 127)) {
            assertFalse(DiskFormattingRules.isBlank(blkid, 256, false));
        }
        assertFalse(DiskFormattingRules.isBlank(2, 255, false));
        assertFalse(DiskFormattingRules.isBlank(2, 30_000, true));
    }

    @Test
    void partitionedMountedReadOnlyAndInstanceStoreDisksAreNoCandidates() {
        String ebs = "Amazon\\x20Elastic\\x20Block\\x20Store";
        List<Device> devices = List.of(
                new Device("/dev/a", "disk", false, "", false, ebs),
                new Device("/dev/a1", "part", false, "/dev/a", false, ""),
                new Device("/dev/b", "disk", false, "", true, ebs),
                new Device("/dev/c", "disk", true, "", false, ebs),
                new Device("/dev/d", "disk", false, "", false, "Amazon\\x20EC2\\x20NVMe\\x20Instance\\x20Storage"),
                new Device("/dev/loop0", "loop", false, "", false, ""),
                new Device("/dev/e", "disk", false, "", false, ebs));

        assertEquals(List.of("/dev/e"), DiskFormattingRules.unused(devices));
    }
}
