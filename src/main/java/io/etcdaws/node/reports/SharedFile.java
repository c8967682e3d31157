package io.etcdaws.node.reports;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.etcdaws.files.AtomicFile;
import io.etcdaws.files.LimitedFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** A small file that root may write in a directory of etcd's user. Root follows no link that another user could have put there. */
public record SharedFile(Path path) {
    private static final int MOST_LINKS = 40;

    /** Empty unless it is a regular file. */
    public Optional<String> read() throws IOException {
        if (!Files.isRegularFile(path, NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try (InputStream content = Files.newInputStream(path, NOFOLLOW_LINKS)) {
            return Optional.of(new String(
                    LimitedFile.readBytes(content, path.toString(), LimitedFile.MIB), StandardCharsets.UTF_8));
        }
    }

    /** Replaces the file, or a link at its place, in one step. Everybody may read the new file. */
    public void replace(String text) throws IOException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        if (!System.getProperty("user.name").equals("root")) {
            AtomicFile.replace(path, content);
            return;
        }
        Path real = resolveLinksOfRoot(path.toAbsolutePath().resolveSibling(""), MOST_LINKS);
        try (DirectoryStream<Path> top = Files.newDirectoryStream(Path.of("/"))) {
            if (!(top instanceof SecureDirectoryStream<Path> secure)) {
                throw new IOException("root cannot write files safely on this system. Run the command as another user");
            }
            replaceBelow(secure, real.iterator(), content);
        }
    }

    private static Path resolveLinksOfRoot(Path directory, int linksLeft) throws IOException {
        Path real = Path.of("/");
        for (Path name : directory) {
            Path next = real.resolve(name).normalize();
            if (Files.isSymbolicLink(next)) {
                if (!belongsToRoot(real) || !belongsToRoot(next) || linksLeft == 0) {
                    throw new IOException("root does not follow the link " + next
                            + ", because another user may have put it there, or it is a loop. Name the real directory");
                }
                next = resolveLinksOfRoot(real.resolve(Files.readSymbolicLink(next)), linksLeft - 1);
            }
            real = next;
        }
        return real;
    }

    private static boolean belongsToRoot(Path file) throws IOException {
        return Files.getAttribute(file, "unix:uid", NOFOLLOW_LINKS).equals(0);
    }

    /** Opens one directory after the other, because their owner could replace them by links at any time. */
    private void replaceBelow(SecureDirectoryStream<Path> directory, Iterator<Path> names, byte[] content)
            throws IOException {
        if (names.hasNext()) {
            try (SecureDirectoryStream<Path> next = directory.newDirectoryStream(names.next(), NOFOLLOW_LINKS)) {
                replaceBelow(next, names, content);
            }
            return;
        }
        Path temporary = Path.of("." + path.getFileName() + ".etcd-aws-" + UUID.randomUUID() + ".tmp");
        SeekableByteChannel channel =
                directory.newByteChannel(temporary, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
        try (channel) {
            Channels.newOutputStream(channel).write(content);
            directory
                    .getFileAttributeView(temporary, PosixFileAttributeView.class, NOFOLLOW_LINKS)
                    .setPermissions(PosixFilePermissions.fromString("rw-r--r--"));
            directory.move(temporary, directory, path.getFileName());
        } catch (IOException e) {
            directory.deleteFile(temporary);
            throw e;
        }
    }
}
