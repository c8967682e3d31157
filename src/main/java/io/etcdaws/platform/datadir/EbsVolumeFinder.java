package io.etcdaws.platform.datadir;

import io.etcdaws.platform.files.SizeLimitedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the EBS volume of a file without the AWS API. On Nitro instances, the serial number of an NVMe device is the id of its volume. */
final class EbsVolumeFinder {
    private static final Path DEVICES = Path.of("/sys/dev/block");

    private EbsVolumeFinder() {}

    static Optional<String> of(Path file) {
        try {
            long number = (Long) Files.getAttribute(file, "unix:dev");
            Path device =
                    DEVICES.resolve(((number >> 8) & 0xfff) + ":" + ((number & 0xff) | ((number >> 12) & 0xfff00)));
            Path disk = Files.exists(device.resolve("partition")) ? device.resolve("..") : device;
            return Optional.of(SizeLimitedReader.readText(disk.resolve("device/serial"), SizeLimitedReader.KIB)
                            .strip())
                    .filter(serial -> serial.matches("vol-?[0-9a-f]+"))
                    .map(serial -> serial.replaceFirst("vol-?", "vol-"));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
