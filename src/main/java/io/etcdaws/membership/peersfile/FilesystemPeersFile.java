package io.etcdaws.membership.peersfile;

import io.etcdaws.platform.files.AtomicFile;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.FileTooLargeException;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.files.SymlinkGuard;
import io.etcdaws.platform.files.SymlinkSafeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * A peers file on disk, replaced atomically. A {@linkplain SymlinkGuard trusted link} stays, and its target is replaced. A missing directory is
 * created if its parent exists.
 */
public record FilesystemPeersFile(Path path) implements PeersFile {
    private static final Set<PosixFilePermission> DIRECTORY_MODE = PosixFilePermissions.fromString("rwxr-xr-x");
    private static final int MOST_LINKS = 40;
    private static final int LARGEST_BYTES = SizeLimitedReader.MIB;

    public static FilesystemPeersFile at(Path path) {
        return new FilesystemPeersFile(path.toAbsolutePath());
    }

    @Override
    public Optional<String> content() {
        try {
            return Optional.of(new SymlinkSafeFile(targetOf(path)).readText(LARGEST_BYTES))
                    .filter(text -> !text.isEmpty());
        } catch (FileTooLargeException e) {
            LoggerFactory.getLogger(FilesystemPeersFile.class).warn("cannot read the peers file {}", e.getMessage());
            return Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    @Override
    public boolean write(String content) throws IOException {
        Path target = prepare();
        if (holds(target, content)) {
            return false;
        }
        new SymlinkSafeFile(target).replace(content);
        return true;
    }

    @Override
    public void checkWritable() throws IOException {
        AtomicFile.checkWritable(prepare());
    }

    private Path prepare() throws IOException {
        Path target = SymlinkGuard.resolve(targetOf(path));
        requireReplaceable(target);
        createIfMissing(directoryOf(target));
        return target;
    }

    /** Follows the symbolic links of a path, and returns their target, which may not exist yet. */
    static Path targetOf(Path path) throws IOException {
        Path target = path;
        for (int links = 0; Files.isSymbolicLink(target); links++) {
            if (links == MOST_LINKS) {
                throw new PeersFileWriteException("it is a circular symbolic link. Remove the link");
            }
            target = SymlinkGuard.follow(target);
        }
        return target;
    }

    private static Path directoryOf(Path file) throws IOException {
        Path directory = file.getParent();
        if (directory == null) {
            throw new PeersFileWriteException("it is a directory. Set peers-file.path to a file");
        }
        return directory;
    }

    private static void requireReplaceable(Path target) throws IOException {
        if (Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new PeersFileWriteException(
                    "it is a directory. Remove it (docker -v creates one if the file is missing), or"
                            + " set peers-file.path to a file in it");
        }
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS) && !Files.isRegularFile(target)) {
            throw new PeersFileWriteException(
                    "it is not a regular file. Remove it, or set peers-file.path to another file");
        }
        // The path probably names another file, which must not be lost.
        if (target.toFile().length() > LARGEST_BYTES) {
            throw new PeersFileWriteException(
                    "it is larger than the limit of " + SizeLimitedReader.describe(LARGEST_BYTES)
                            + ". Remove it, or set peers-file.path to another file");
        }
    }

    static void createIfMissing(Path directory) throws IOException {
        if (Files.exists(directory)) {
            return;
        }
        Path parent = directoryOf(directory);
        if (!Files.isDirectory(parent)) {
            throw new PeersFileWriteException("the directory " + parent + " does not exist. Create " + directory
                    + ", mount it into the container, or set peers-file.path to another file");
        }
        DurableFiles.createDirectories(directory);
        // Set separately because of the umask.
        Files.getFileAttributeView(directory, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .setPermissions(DIRECTORY_MODE);
        DurableFiles.flushDirectory(directory);
    }

    private static boolean holds(Path target, String content) {
        try {
            return new SymlinkSafeFile(target).readText(LARGEST_BYTES).equals(content);
        } catch (IOException _) {
            // The file is replaced. A write reports any problem.
            return false;
        }
    }

    /** Creates the directory of a file that is beside the peers file, and returns the file. */
    static Path withDirectory(Path file) throws IOException {
        createIfMissing(SymlinkGuard.resolve(file).resolveSibling(""));
        return file;
    }
}
