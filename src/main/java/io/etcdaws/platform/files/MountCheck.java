package io.etcdaws.platform.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Tells a directory without files from one whose file system is not mounted. */
public final class MountCheck {
    private static final Path CONFIGURED = Path.of("/etc/fstab");
    private static final Path MOUNTED = Path.of("/proc/mounts");

    private MountCheck() {}

    /**
     * Fails if {@code /etc/fstab} has a file system at or above the directory that is not mounted. It also fails if the directory is missing where
     * that looks like a bare mount point: below a broken link, or below a directory that is missing, or empty and not mounted.
     */
    public static void requireMounted(Path directory) throws IOException {
        List<Path> mounted = mountPointsIn(MOUNTED);
        Path real = Files.exists(directory) ? directory.toRealPath() : directory;
        for (Path point : mountPointsIn(CONFIGURED)) {
            Path target = Files.exists(point) ? point.toRealPath() : point;
            if ((directory.startsWith(point) || real.startsWith(target))
                    && target.getNameCount() > 0
                    && !mounted.contains(target)) {
                throw new IOException(point + " is in " + CONFIGURED + ", but is not mounted");
            }
        }
        Path above = directory.resolveSibling("");
        if (!Files.exists(directory)
                && (Files.isSymbolicLink(directory)
                        || !Files.isDirectory(above)
                        || (isEmpty(above) && !mounted.contains(above.toRealPath())))) {
            throw new IOException(directory + " is missing. Mount its file system, or create it if it is new");
        }
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.findAny().isEmpty();
        }
    }

    private static List<Path> mountPointsIn(Path table) throws IOException {
        return Files.notExists(table)
                ? List.of()
                : SizeLimitedReader.readText(table, 16 * SizeLimitedReader.MIB)
                        .lines()
                        .map(line -> line.strip().split("\\s+", 3))
                        .filter(fields ->
                                fields.length > 1 && !fields[0].startsWith("#") && fields[1].matches("/\\p{Print}*"))
                        .map(fields -> Path.of(fields[1].replace("\\040", " ")))
                        .toList();
    }
}
