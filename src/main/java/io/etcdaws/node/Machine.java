package io.etcdaws.node;

import io.etcdaws.platform.files.AtomicFile;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SymlinkGuard;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The files and programs of a node. Tests give it another root directory and other programs. */
public record Machine(Path root, ProgramRunner programs) {
    /** Who owns a file, such as {@code root:etcd}, and its mode, such as {@code rw-r-----}. */
    public record Access(String owner, String mode) {
        public static final Access PUBLIC = new Access("root:root", "rw-r--r--");
        public static final Access PRIVATE = new Access("root:root", "rw-------");
        public static final Access FOR_ETCD = new Access("root:etcd", "rw-r-----");
        public static final Access PROGRAM = new Access("root:root", "rwxr-xr-x");
    }

    /** The one that this process runs on. */
    public static Machine local(Map<String, String> environment) {
        return new Machine(Path.of("/"), new ChildProcessRunner(environment));
    }

    /** Where a path such as {@code /etc/fstab} is. */
    public Path path(String absolute) {
        return root.resolve(absolute.replaceFirst("^/+", ""));
    }

    /** Empty if the file does not exist. */
    public Optional<String> read(String file) throws IOException {
        Path path = SymlinkGuard.resolve(path(file));
        return Files.exists(path)
                ? Optional.of(new String(Files.readAllBytes(path), StandardCharsets.UTF_8))
                : Optional.empty();
    }

    public boolean put(String file, String content, Access access) throws IOException {
        return put(file, content.getBytes(StandardCharsets.UTF_8), access);
    }

    /** Replaces a link, or a file whose content differs, in one step, and returns whether it did. Only root may be able to write to its directory. */
    public boolean put(String file, byte[] content, Access access) throws IOException {
        Path target = path(file);
        if (Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS)
                && Files.size(target) == content.length
                && Arrays.equals(Files.readAllBytes(target), content)) {
            grant(target, access);
            return false;
        }
        replace(target, access, new ByteArrayInputStream(content));
        return true;
    }

    /** The same for content that is too large for the memory. */
    public boolean put(String file, Path content, Access access) throws IOException {
        Path target = path(file);
        if (Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS) && Files.mismatch(target, content) < 0) {
            grant(target, access);
            return false;
        }
        try (InputStream in = Files.newInputStream(content)) {
            replace(target, access, in);
        }
        return true;
    }

    /** Nobody else can read the new file before it has its owner. */
    private void replace(Path target, Access access, InputStream content) throws IOException {
        createDirectories(target.resolveSibling(""));
        AtomicFile.replace(target, (out, temporary) -> {
            try {
                content.transferTo(out);
            } catch (IOException e) {
                throw FileErrors.at(target, e);
            }
            grant(temporary, access);
        });
    }

    /** Makes a symbolic link in one step, in place of any file. */
    public void link(String file, String target) throws IOException {
        Path link = path(file);
        if (Files.isSymbolicLink(link) && Files.readSymbolicLink(link).equals(Path.of(target))) {
            return;
        }
        createDirectories(link.resolveSibling(""));
        DurableFiles.linkSymbolically(link, Path.of(target));
    }

    /** Everybody may read those that are new, whatever the umask is. */
    public void createDirectories(Path directory) throws IOException {
        if (!Files.exists(SymlinkGuard.resolve(directory), LinkOption.NOFOLLOW_LINKS)) {
            createDirectories(directory.resolve("..").normalize());
            DurableFiles.createDirectories(directory);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    public void grant(Path path, Access access) throws IOException {
        programs.require("chown", access.owner(), SymlinkGuard.resolve(path).toString());
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(access.mode()));
    }

    /** Waits until the disks with these paths have all changes, also those of other programs, such as systemctl, chown and rpm. */
    public void flush(String... files) throws IOException {
        Stream<String> existing =
                Stream.of(files).map(this::path).filter(Files::exists).map(Path::toString);
        programs.require(Stream.concat(Stream.of("sync", "-f", root.toString()), existing)
                .toArray(String[]::new));
    }
}
