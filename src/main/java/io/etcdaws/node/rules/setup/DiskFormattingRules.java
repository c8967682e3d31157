package io.etcdaws.node.rules.setup;

import io.etcdaws.model.DataOwnerNote;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import java.util.List;
import java.util.Optional;

/**
 * Decides which disk may be formatted. A disk is blank if it has no signature (such as a file system or partition table), and reads like a
 * new volume: each block is all zeros, or random.
 */
public final class DiskFormattingRules {
    public static final int BLOCK_BYTES = 4096;

    /** A damaged file system has other blocks, such as ext4's spare superblock at 128 MiB. */
    public static final int BLOCKS_TO_READ = 132 * 256;

    private static final int FEWEST_BLOCKS = 256;
    private static final int BLKID_FOUND_NOTHING = 2;
    private static final int ZERO_DIGITS_NEVER_RANDOM = 32;

    /** A line of lsblk. The parent is empty for a whole disk. */
    public record Device(String path, String type, boolean readOnly, String parent, boolean mounted, String model) {}

    private DiskFormattingRules() {}

    /** The disks that {@code auto} looks at. Instance stores lose their data when the instance stops. */
    public static List<String> unused(List<Device> devices) {
        return devices.stream()
                .filter(device -> device.type().equals("disk") && !device.readOnly() && !device.mounted())
                .filter(device -> !device.model().matches(".*Instance.*Storage.*"))
                .filter(device -> !device.path().startsWith("/dev/zram"))
                .map(Device::path)
                .filter(disk -> devices.stream().noneMatch(part -> part.parent().equals(disk)))
                .toList();
    }

    /**
     * Whether a disk is blank.
     *
     * @param blkidExitCode 8 means several signatures, and 4 an error
     * @param newBlocks how many blocks at its start look new
     * @param otherContent whether the next block does not, or cannot be read
     */
    public static boolean isBlank(int blkidExitCode, int newBlocks, boolean otherContent) {
        return blkidExitCode == BLKID_FOUND_NOTHING && !otherContent && newBlocks >= FEWEST_BLOCKS;
    }

    /**
     * A random block has the hexadecimal digits 00 and FF, and never 32 zeros in a row. Digits count instead of bytes, because one
     * random disk in 130 has a block without the byte 00 or FF.
     */
    public static boolean looksNew(byte[] block) {
        int zeros = 0;
        int mostZeros = 0;
        boolean hasOnes = false;
        int previous = 0;
        for (int i = 0; i < 2 * block.length; i++) {
            int digit = (i % 2 == 0 ? block[i / 2] >> 4 : block[i / 2]) & 0xF;
            zeros = digit == 0 ? zeros + 1 : 0;
            mostZeros = Math.max(mostZeros, zeros);
            hasOnes |= digit == 0xF && previous == 0xF;
            previous = digit;
        }
        return mostZeros == 2 * block.length || (hasOnes && mostZeros >= 2 && mostZeros < ZERO_DIGITS_NEVER_RANDOM);
    }

    /**
     * Why a disk must not be mounted over the data directory.
     *
     * @param entries the names in that directory
     */
    public static Optional<Problem> whyHidesData(String device, boolean blank, List<String> entries, boolean etcdRuns) {
        if (!etcdRuns && entries.stream().allMatch(name -> name.matches("\\..*|lost\\+found|" + DataOwnerNote.FILE))) {
            return Optional.empty();
        }
        String aside = NodePaths.DATA + ".old";
        Fix fix = blank
                ? Fix.of("move the data, on one node at a time. Stop the services", ExternalCommand.STOP_BOTH.here())
                        .then("rename the directory", ExternalCommand.move(NodePaths.DATA, aside))
                        .then(
                                "run this command with --no-start --signal '' and without --restart-etcd. Then copy the data back",
                                ExternalCommand.copyContent(aside, NodePaths.DATA))
                        .then("start the services", EtcdAwsCommand.SETUP_AGAIN)
                : Fix.of("that disk may hold data, too: see " + ManualPage.OWN_GROUP.section("The data volume"));
        return Optional.of(
                new Problem(ProblemText.unchangedBecause(device + " would hide the data in " + NodePaths.DATA), fix));
    }
}
