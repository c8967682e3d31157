package io.etcdaws.platform.datadir;

import io.etcdaws.platform.files.SizeLimitedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the EBS volume of a file without the AWS API. On Nitro instances, the serial number of an NVMe device is the id of its volume. */
final class EbsVolumeFinder {
    private static final Path DEVICES = Path.of("/sys/dev/block");

    private EbsVolumeFinder() {}

    /** Returns empty if the disk has no such id. A read that fails proves nothing, and is thrown. */
    static Optional<String> of(Path file) throws IOException {
        try {
            long number = (Long) Files.getAttribute(file, "unix:dev");
            Path device =
                    DEVICES.resolve(((number >> 8) & 0xfff) + ":" + ((number & 0xff) | ((number >> 12) & 0xfff00)));
            Path disk = Files.exists(device.resolve("partition")) ? device.resolve("..") : device;
            return Optional.of(SizeLimitedReader.readText(disk.resolve("device/serial"), SizeLimitedReader.KIB)
                            .strip())
                    .filter(serial -> serial.matches("vol-?[0-9a-f]+"))
                    .map(serial -> serial.replaceFirst("vol-?", "vol-"));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }
}
