package io.etcdaws.platform.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells a directory without files from one whose file system is not mounted. */
public final class MountCheck {
    private static final Path ROOT = Path.of("/");
    private static final Path TABLE = Path.of("/etc/fstab");
    private static final Path UNITS = Path.of("/etc/systemd/system");
    private static final Pattern IN_TABLE = Pattern.compile("(?m)^[ \\t]*[^#\\s]\\S*[ \\t]+(/\\p{Graph}+)");
    private static final Pattern IN_UNIT = Pattern.compile("(?m)^[ \\t]*Where[ \\t]*=[ \\t]*(/\\p{Print}+)");

    /** These are only for mount points. */
    private static final List<Path> FOR_MOUNTS = List.of(Path.of("/mnt"), Path.of("/media"));

    private MountCheck() {}

    /**
     * Fails if the directory should be on a file system that is not mounted: one of {@code /etc/fstab}, of a mount unit, or below {@code /mnt} or
     * {@code /media}. It also fails if the directory is missing where that looks like a bare mount point: below a broken link, or below a directory that
     * is missing, or empty and not mounted.
     */
    public static void requireMounted(Path directory) throws IOException {
        Path real = realPathOf(directory);
        for (Path point : configuredMountPoints()) {
            if ((directory.startsWith(point) || real.startsWith(realPathOf(point))) && !isMounted(point)) {
                throw new IOException(point + " is in " + TABLE + " or in a mount unit, but is not mounted");
            }
        }
        Path above = directory.resolveSibling("");
        boolean exists = Files.exists(directory);
        if (!exists
                && (Files.isSymbolicLink(directory)
                        || !Files.isDirectory(above)
                        || (childrenOf(above).isEmpty() && !isMounted(above)))) {
            throw new IOException(directory + " is missing. Mount its file system, or create it if it is new");
        }
        Path nearest = (exists ? directory : above).toRealPath();
        if (FOR_MOUNTS.stream().anyMatch(nearest::startsWith) && isOnSameDevice(nearest, ROOT)) {
            throw new IOException(directory + " is on the root volume, so its own file system is not mounted");
        }
    }

    /** The list of mounts would not tell, because systemd mounts each directory that a unit may write to on itself. */
    private static boolean isMounted(Path point) throws IOException {
        Path real = realPathOf(point);
        return real.equals(ROOT) || (Files.exists(real) && !isOnSameDevice(real, real.resolveSibling("")));
    }

    private static boolean isOnSameDevice(Path one, Path other) throws IOException {
        return Files.getAttribute(one, "unix:dev").equals(Files.getAttribute(other, "unix:dev"));
    }

    private static Path realPathOf(Path path) throws IOException {
        return Files.exists(path) ? path.toRealPath() : path;
    }

    private static List<Path> childrenOf(Path directory) throws IOException {
        try (Stream<Path> children = Files.exists(directory) ? Files.list(directory) : Stream.empty()) {
            return children.toList();
        }
    }

    private static List<Path> configuredMountPoints() throws IOException {
        List<Path> points = new ArrayList<>(mountPointsIn(TABLE, IN_TABLE));
        for (Path unit : childrenOf(UNITS)) {
            if (unit.toString().endsWith(".mount")) {
                points.addAll(mountPointsIn(unit, IN_UNIT));
            }
        }
        return points;
    }

    private static List<Path> mountPointsIn(Path file, Pattern point) throws IOException {
        return Files.isRegularFile(file)
                ? point.matcher(SizeLimitedReader.readText(file, 16 * SizeLimitedReader.MIB))
                        .results()
                        .map(found -> Path.of(found.group(1).strip().replace("\\040", " ")))
                        .toList()
                : List.of();
    }
}
