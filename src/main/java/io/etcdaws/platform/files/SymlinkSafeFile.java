package io.etcdaws.platform.files;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.etcdaws.platform.os.ProcessUser;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/** A small file that root may use in a directory of etcd's user. Root follows no link that another user could have put there. */
public record SymlinkSafeFile(Path path) {
    private interface Use<T> {
        T in(SecureDirectoryStream<Path> directory) throws IOException;
    }

    /** The file behind a path, which may be a link that this user trusts. */
    public static SymlinkSafeFile named(Path path) throws IOException {
        return new SymlinkSafeFile(ProcessUser.isRoot() ? SymlinkGuard.resolve(path) : path.toRealPath());
    }

    /** Empty unless it is a regular file. */
    public Optional<String> read() throws IOException {
        return Files.isRegularFile(path, NOFOLLOW_LINKS)
                ? Optional.of(readText(SizeLimitedReader.MIB))
                : Optional.empty();
    }

    /** Fails unless it is a regular file. A pipe would block. */
    public String readText(int limitBytes) throws IOException {
        return new String(readBytes(limitBytes), StandardCharsets.UTF_8);
    }

    /** The same for any content. */
    public byte[] readBytes(int limitBytes) throws IOException {
        if (!Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS)
                .isRegularFile()) {
            throw new FileSystemException(path.toString(), null, "it is not a regular file");
        }
        try (SeekableByteChannel file = ProcessUser.isRoot()
                ? inDirectory(it -> it.newByteChannel(path.getFileName(), Set.of(NOFOLLOW_LINKS)))
                : Files.newByteChannel(path, NOFOLLOW_LINKS)) {
            return SizeLimitedReader.readBytes(Channels.newInputStream(file), path.toString(), limitBytes);
        }
    }

    /** Replaces the file, or a link at its place, in one step. Everybody may read the new file. */
    public void replace(String text) throws IOException {
        replace(text, "rw-r--r--");
    }

    /** The same with a mode such as {@code rw-------}. */
    public void replace(String text, String mode) throws IOException {
        Set<PosixFilePermission> permissions = PosixFilePermissions.fromString(mode);
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        if (!ProcessUser.isRoot()) {
            AtomicFile.replace(path, (out, temporary) -> {
                out.write(content);
                Files.setPosixFilePermissions(temporary, permissions);
            });
            return;
        }
        inDirectory(directory -> {
            replaceIn(directory, content, permissions);
            return path;
        });
        DurableFiles.flushName(path);
    }

    private <T> T inDirectory(Use<T> use) throws IOException {
        Path real = SymlinkGuard.resolve(path.toAbsolutePath().resolveSibling(""));
        try (DirectoryStream<Path> top = Files.newDirectoryStream(Path.of("/"))) {
            if (!(top instanceof SecureDirectoryStream<Path> secure)) {
                throw new IOException("root cannot use files safely on this system. Run the command as another user");
            }
            return below(secure, real.iterator(), use);
        } catch (NotDirectoryException _) {
            throw new FileSystemException(real.toString(), null, "Not a directory");
        }
    }

    /** Opens one directory after the other, because their owner could replace them by links at any time. */
    private static <T> T below(SecureDirectoryStream<Path> directory, Iterator<Path> names, Use<T> use)
            throws IOException {
        if (!names.hasNext()) {
            return use.in(directory);
        }
        try (SecureDirectoryStream<Path> next = directory.newDirectoryStream(names.next(), NOFOLLOW_LINKS)) {
            return below(next, names, use);
        }
    }

    private void replaceIn(SecureDirectoryStream<Path> directory, byte[] content, Set<PosixFilePermission> permissions)
            throws IOException {
        AtomicFile.deleteAbandoned(path);
        Path temporary = Path.of(AtomicFile.prefixFor(path)
                + Long.toHexString(ThreadLocalRandom.current().nextLong()) + ".tmp");
        SeekableByteChannel channel = directory.newByteChannel(
                temporary,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(permissions));
        try (channel) {
            Channels.newOutputStream(channel).write(content);
            directory
                    .getFileAttributeView(temporary, PosixFileAttributeView.class, NOFOLLOW_LINKS)
                    .setPermissions(permissions);
            ((FileChannel) channel).force(true);
            directory.move(temporary, directory, path.getFileName());
        } catch (IOException e) {
            directory.deleteFile(temporary);
            throw e;
        }
    }
}
