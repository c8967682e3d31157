package io.etcdaws.platform.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells a directory without files from one whose file system is not mounted. */
public final class MountCheck {
    private static final Path ROOT = Path.of("/");
    private static final Path TABLE = Path.of("/etc/fstab");
    private static final Path UNITS = Path.of("/etc/systemd/system");
    private static final Path MOUNTS = Path.of("/proc/self/mountinfo");

    /** The source, the mount point and the options. */
    private static final Pattern IN_TABLE =
            Pattern.compile("(?m)^\\h*([^#\\s]\\S*)\\h+(/\\p{Graph}+)(?:\\h+\\S+\\h+(\\S+))?");

    /** The mounted directory within its file system, and the mount point. */
    private static final Pattern IN_MOUNTS = Pattern.compile("(?m)^\\S+ \\S+ \\S+ (/\\p{Graph}*) (/\\p{Graph}*) ");

    /** These are only for mount points. */
    private static final List<Path> FOR_MOUNTS = List.of(Path.of("/mnt"), Path.of("/media"));

    /**
     * A line of {@code /etc/fstab}, or a mount unit.
     *
     * @param bound the directory that it shows, if it is a bind mount
     */
    private record ConfiguredMount(Path point, Optional<Path> bound) {
        static ConfiguredMount of(String source, String point, String options) {
            boolean binds = options.matches("(.*,)?r?bind(,.*)?") && source.matches("/\\p{Print}*");
            return new ConfiguredMount(pathOf(point), binds ? Optional.of(pathOf(source)) : Optional.empty());
        }

        /** A directory that is bound to itself has the same files without its mount. */
        boolean bringsFiles() {
            return !bound.equals(Optional.of(point));
        }
    }

    private MountCheck() {}

    /**
     * Fails if the directory should be on a file system that is not mounted: one of {@code /etc/fstab}, of a mount unit, or below {@code /mnt} or
     * {@code /media}. It also fails if the directory is a broken link, or if its parent is missing.
     */
    public static void requireMounted(Path directory) throws IOException {
        requireMounted(directory, configuredMounts());
    }

    private static void requireMounted(Path directory, List<ConfiguredMount> configured) throws IOException {
        Path above = directory.resolveSibling("");
        boolean exists = Files.exists(directory);
        Path real = realPathOf(exists ? directory : above);
        for (ConfiguredMount mount : configured) {
            if (directory.startsWith(mount.point()) || real.startsWith(realPathOf(mount.point()))) {
                requireInPlace(mount, configured);
            }
        }
        if (!exists && (Files.isSymbolicLink(directory) || !Files.isDirectory(above))) {
            throw new IOException(directory + " is missing. Mount its file system, or create it if it is new");
        }
        if (FOR_MOUNTS.stream().anyMatch(real::startsWith) && !isMountedBelow(ROOT, real)) {
            throw new IOException(directory + " is on the root volume, so its own file system is not mounted");
        }
    }

    /** A bind mount of a bare mount point lacks the files, too. The unit of this process may hide the source. */
    private static void requireInPlace(ConfiguredMount mount, List<ConfiguredMount> configured) throws IOException {
        Path point = realPathOf(mount.point());
        if (!point.equals(ROOT) && !(Files.exists(point) && isMountedBelow(point.resolveSibling(""), point))) {
            throw new IOException(mount.point() + " is in " + TABLE + " or in a mount unit, but is not mounted");
        }
        Optional<Path> source = mount.bound().filter(Files::exists);
        if (source.isPresent()) {
            requireMounted(
                    source.get(),
                    configured.stream().filter(it -> !it.equals(mount)).toList());
        }
    }

    /**
     * Whether a directory shows other files than the file system of a directory above it has at that place. To be in the list of mounts is not
     * enough, because systemd mounts each directory that a unit may write to on itself.
     */
    private static boolean isMountedBelow(Path above, Path directory) throws IOException {
        return !Files.getAttribute(above, "unix:dev").equals(Files.getAttribute(directory, "unix:dev"))
                || !withinFileSystem(above).resolve(above.relativize(directory)).equals(withinFileSystem(directory));
    }

    /** The innermost mount counts, and of several at one point the last. */
    private static Path withinFileSystem(Path real) throws IOException {
        Path innermost = ROOT;
        Path place = real;
        for (MatchResult mount : IN_MOUNTS.matcher(textOf(MOUNTS)).results().toList()) {
            Path point = pathOf(mount.group(2));
            if (real.startsWith(point) && point.startsWith(innermost)) {
                innermost = point;
                place = pathOf(mount.group(1)).resolve(point.relativize(real));
            }
        }
        return place;
    }

    private static Path realPathOf(Path path) throws IOException {
        return Files.exists(path) ? path.toRealPath() : path;
    }

    private static List<ConfiguredMount> configuredMounts() throws IOException {
        List<ConfiguredMount> mounts = new ArrayList<>();
        IN_TABLE.matcher(textOf(TABLE))
                .results()
                .forEach(it -> mounts.add(ConfiguredMount.of(it.group(1), it.group(2), String.valueOf(it.group(3)))));
        try (Stream<Path> units = Files.exists(UNITS) ? Files.list(UNITS) : Stream.empty()) {
            for (Path unit :
                    units.filter(it -> it.toString().endsWith(".mount")).toList()) {
                String text = textOf(unit);
                if (valueIn(text, "Where").startsWith("/")) {
                    mounts.add(ConfiguredMount.of(
                            valueIn(text, "What"), valueIn(text, "Where"), valueIn(text, "Options")));
                }
            }
        }
        return mounts.stream().filter(ConfiguredMount::bringsFiles).toList();
    }

    private static String valueIn(String unit, String key) {
        return Pattern.compile("(?m)^\\h*" + key + "\\h*=(\\p{Print}*)")
                .matcher(unit.replace('\t', ' '))
                .results()
                .map(it -> it.group(1).strip())
                .reduce("", (_, later) -> later);
    }

    private static Path pathOf(String escaped) {
        return Path.of(escaped.replace("\\040", " "));
    }

    private static String textOf(Path file) throws IOException {
        return Files.isRegularFile(file) ? SizeLimitedReader.readText(file, 16 * SizeLimitedReader.MIB) : "";
    }
}
