package io.etcdaws.platform.files;

import io.etcdaws.platform.os.ProcessUser;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Keeps root from following a symbolic link that another user could have put there. */
public final class SymlinkGuard {
    private static final int MOST_LINKS = 40;

    private SymlinkGuard() {}

    /** For root, the path without links; its end need not exist. Other users get the path itself. */
    public static Path resolve(Path path) throws IOException {
        return ProcessUser.isRoot() ? resolve(path.toAbsolutePath(), MOST_LINKS) : path;
    }

    private static Path resolve(Path path, int linksLeft) throws IOException {
        Path real = Path.of("/");
        for (Path name : path) {
            Path next = real.resolve(name).normalize();
            if (Files.isSymbolicLink(next)) {
                if (linksLeft == 0) {
                    throw new FileSystemException(next.toString(), null, "it is a circular symbolic link");
                }
                next = resolve(follow(next), linksLeft - 1);
            }
            real = next;
        }
        return real;
    }

    /** The target of one link. Root follows only its own links in its own directories. */
    public static Path follow(Path link) throws IOException {
        if (ProcessUser.isRoot() && !(belongsToRoot(link.resolveSibling(".")) && belongsToRoot(link))) {
            throw new Untrusted(link);
        }
        return link.resolveSibling(Files.readSymbolicLink(link));
    }

    private static boolean belongsToRoot(Path file) throws IOException {
        return Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS).equals(0);
    }

    public static final class Untrusted extends IOException {
        private static final long serialVersionUID = 1;

        private Untrusted(Path link) {
            super("root does not follow the link " + link
                    + ", because another user may have put it there. Remove it, or name the real path");
        }
    }
}
