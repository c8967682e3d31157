package io.etcdaws.platform.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Opens the lock files that root and etcd's user share. */
public final class LockFiles {
    public static final FileAttribute<?> NOT_FOR_OTHERS =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-rw----"));

    private LockFiles() {}

    public static FileChannel open(Path path, Runnable ifCreated, FileAttribute<?>... mode) throws IOException {
        Path real = SymlinkGuard.resolve(path);
        try {
            FileChannel channel =
                    FileChannel.open(real, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode);
            giveToOwnerOf(path.resolveSibling("."), real);
            ifCreated.run();
            return channel;
        } catch (FileAlreadyExistsException _) {
            // A pipe would block if it were opened only for writing.
            return FileChannel.open(real, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        }
    }

    /** Lets only those read the file who may also write it. This opens the file, so it must not be locked yet. */
    public static void hideFromReaders(Path path) {
        try {
            PosixFileAttributeView file = Files.getFileAttributeView(
                    SymlinkGuard.resolve(path), PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
            String mode = PosixFilePermissions.toString(file.readAttributes().permissions());
            String narrower = mode.substring(0, 3) + mode.substring(3).replace("r-", "--");
            if (!narrower.equals(mode)) {
                file.setPermissions(PosixFilePermissions.fromString(narrower));
            }
        } catch (IOException _) {
            // Only the owner may change the mode. The lock works all the same.
        }
    }

    /** etcd's user needs the file even if root has created it. Links are not followed, because that user may have put one here. */
    private static void giveToOwnerOf(Path directory, Path file) {
        try {
            Files.getFileAttributeView(file, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setOwner(Files.getOwner(directory));
        } catch (IOException _) {
            // Only root may give a file away. The lock works all the same.
        }
    }
}
