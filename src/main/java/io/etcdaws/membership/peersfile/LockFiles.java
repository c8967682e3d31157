package io.etcdaws.membership.peersfile;

import io.etcdaws.platform.files.SymlinkGuard;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileOwnerAttributeView;

/** Opens the lock files that root and etcd's user share. */
final class LockFiles {
    private LockFiles() {}

    static FileChannel open(Path path, Runnable ifCreated) throws IOException {
        Path real = SymlinkGuard.resolve(path);
        FilesystemPeersFile.createIfMissing(real.resolveSibling(""));
        try {
            FileChannel channel = FileChannel.open(real, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            giveToOwnerOf(path.resolveSibling("."), real);
            ifCreated.run();
            return channel;
        } catch (FileAlreadyExistsException e) {
            // A pipe would block if it were opened only for writing.
            return FileChannel.open(real, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        }
    }

    /** etcd's user needs the file even if root has created it. Links are not followed, because that user may have put one here. */
    private static void giveToOwnerOf(Path directory, Path file) {
        try {
            Files.getFileAttributeView(file, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setOwner(Files.getOwner(directory));
        } catch (IOException e) {
            // Only root may give a file away. The lock works all the same.
        }
    }
}
