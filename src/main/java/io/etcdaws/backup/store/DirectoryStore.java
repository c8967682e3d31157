package io.etcdaws.backup.store;

import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.files.AbandonedFiles;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.ProcessUser;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Files below a directory, readable by their owner only. For laptops, tests, and file systems that all nodes share. */
public final class DirectoryStore implements SnapshotStore {
    private static final String UNFINISHED = ".unfinished-";
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    /** How file systems refuse a hard link. */
    private static final Set<String> WITHOUT_LINKS =
            Set.of("Operation not permitted", "Operation not supported", "Function not implemented");

    /** No write takes that long. */
    private static final Duration UNTIL_ABANDONED = Duration.ofDays(1);

    private final Path root;
    private final Map<Path, Instant> sweptAt = new ConcurrentHashMap<>();

    /** The files below this directory, which is created if necessary. */
    public DirectoryStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    public Path root() {
        return root;
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return list(prefix, (_, failure) -> {
            throw failure;
        });
    }

    @Override
    public List<String> list(String prefix, Obstacle skipped) throws IOException {
        requireNoFileAtRoot();
        // Only the prefix's directory is read, so that nothing else in the location can be in the way.
        Path top = root.resolve(prefix.substring(0, prefix.lastIndexOf('/') + 1));
        List<String> names = new ArrayList<>();
        Files.walkFileTree(top, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                names.add(root.relativize(file).toString());
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                boolean foreign = !file.equals(top) && (top.equals(root) || file.endsWith("lost+found"));
                // A missing file was never written, or another node has just deleted it.
                if (foreign || failure instanceof NoSuchFileException || failure instanceof FileSystemLoopException) {
                    return FileVisitResult.CONTINUE;
                }
                if (file.equals(top)) {
                    throw explain("read", failure);
                }
                skipped.met(root.relativize(file).toString(), explain("read", failure));
                return FileVisitResult.CONTINUE;
            }
        });
        return names.stream()
                .filter(name -> name.startsWith(prefix) && !name.contains(UNFINISHED))
                .sorted()
                .toList();
    }

    /** Newer Java versions report everything below a file as missing, which would look like an empty backup. */
    private void requireNoFileAtRoot() throws IOException {
        for (Path path = root; path != null; path = path.getParent()) {
            if (Files.isDirectory(path)) {
                return;
            }
            if (Files.isRegularFile(path)) {
                throw new IOException("cannot read " + this + ": " + path + " is not a directory");
            }
        }
    }

    /** Reads only the names. Asking a network file system about each of many thousand files would take too long. */
    @Override
    public List<String> listAfter(String directory, String after, int most) throws IOException {
        TreeSet<String> first = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(directory))) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                boolean fits = first.size() < most || name.compareTo(first.last()) < 0;
                if (fits
                        && name.compareTo(after) > 0
                        && !name.contains(UNFINISHED)
                        && first.add(name)
                        && first.size() > most) {
                    first.pollLast();
                }
            }
        } catch (NoSuchFileException _) {
            // Nothing was written there yet.
        } catch (FileSystemException e) {
            throw explain("read", e);
        }
        return List.copyOf(first);
    }

    /** Each page reads the whole directory, so only the heap limits it. */
    @Override
    public int pageSize() {
        return 40_000;
    }

    @Override
    public void noteRecent(String directory, String name) {
        recentIn(directory).add(name);
    }

    @Override
    public Optional<List<String>> recentAfter(String directory, String after) {
        return recentIn(directory).after(after);
    }

    @Override
    public List<String> missingRecent(String directory) {
        return recentIn(directory).missing();
    }

    private RecentFileIndex recentIn(String directory) {
        return new RecentFileIndex(
                root.resolve("@recent").resolve(directory.replaceFirst("^@", "")), root.resolve(directory));
    }

    /** At the top, one that cannot be read belongs to somebody else. */
    @Override
    public List<String> directories(String parent) throws IOException {
        try (Stream<Path> children = Files.list(root.resolve(parent))) {
            List<String> names = new ArrayList<>();
            for (Path child : children.sorted().toList()) {
                if (parent.isEmpty()
                        ? Files.isDirectory(child) && Files.isReadable(child)
                        : attributesOf(child)
                                .filter(BasicFileAttributes::isDirectory)
                                .isPresent()) {
                    names.add(String.valueOf(child.getFileName()));
                }
            }
            return names;
        } catch (NoSuchFileException | NotDirectoryException _) {
            return List.of();
        } catch (FileSystemException e) {
            throw explain("read", e);
        }
    }

    @Override
    public boolean has(String name) throws IOException {
        return attributesOf(root.resolve(name))
                .filter(BasicFileAttributes::isRegularFile)
                .isPresent();
    }

    /** Empty if there is no such file. {@code Files.exists} gives the same answer if the disk fails. */
    private Optional<BasicFileAttributes> attributesOf(Path file) throws IOException {
        try {
            return Optional.of(Files.readAttributes(file, BasicFileAttributes.class));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (FileSystemException e) {
            if (Files.isRegularFile(file.resolveSibling(""))) {
                return Optional.empty();
            }
            throw explain("read", e);
        }
    }

    @Override
    public InputStream open(String name) throws IOException {
        return Files.newInputStream(root.resolve(name));
    }

    @Override
    public Upload create(String name) throws IOException {
        try {
            return explaining(createFile(name));
        } catch (FileSystemException e) {
            throw explain("write", e);
        }
    }

    /** Java reports a full disk without a path. */
    private Upload explaining(Upload file) {
        return new Upload() {
            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                try {
                    file.write(bytes, from, length);
                } catch (IOException e) {
                    throw explain("write", e);
                }
            }

            @Override
            public boolean commit() throws IOException {
                try {
                    return file.commit();
                } catch (IOException e) {
                    throw explain("write", e);
                }
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }

    /** The same, but with the file system's own errors: for a directory that is no snapshot location. */
    public Upload createFile(String name) throws IOException {
        Path target = root.resolve(name);
        Path directory = target.resolveSibling("");
        createDirectories(directory);
        deleteAbandoned(directory);
        // Created for its owner only.
        Path unfinished = Files.createTempFile(directory, UNFINISHED, "");
        OutputStream out = Files.newOutputStream(unfinished);
        return new Upload() {
            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                out.write(bytes, from, length);
            }

            /** A hard link is created only if the name is free, unlike a renamed file, which would replace another. */
            @Override
            public boolean commit() throws IOException {
                out.close();
                try {
                    DurableFiles.link(target, unfinished);
                    return true;
                } catch (FileAlreadyExistsException _) {
                    return false;
                } catch (FileSystemException e) {
                    if (WITHOUT_LINKS.contains(FileErrors.reason(e))) {
                        throw new IOException(
                                "cannot create the hard link " + target + ": " + e.getReason()
                                        + ". The file system must support hard links, as NFS does. Use another directory, or a bucket",
                                e);
                    }
                    throw e;
                }
            }

            @Override
            public void close() throws IOException {
                out.close();
                Files.deleteIfExists(unfinished);
            }
        };
    }

    /** Java's message would only be the path. */
    static void createDirectories(Path directory) throws IOException {
        try {
            DurableFiles.createDirectories(directory, OWNER_ONLY);
        } catch (FileAlreadyExistsException e) {
            throw new IOException("cannot create " + directory + ": " + e.getFile() + " is not a directory", e);
        }
    }

    /** Deletes the temporary files of killed writers. That reads all names, so it is done once a day. */
    private void deleteAbandoned(Path directory) throws IOException {
        Instant dayAgo = Threads.wallClock().minus(UNTIL_ABANDONED);
        if (sweptAt.getOrDefault(directory, Instant.MIN).isAfter(dayAgo)) {
            return;
        }
        sweptAt.put(directory, Threads.wallClock());
        AbandonedFiles.delete(directory, UNFINISHED, dayAgo);
    }

    @Override
    public Instant tryToWrite() throws IOException {
        try {
            createDirectories(root);
            Path unfinished = Files.createTempFile(root, UNFINISHED, "");
            try {
                return Files.getLastModifiedTime(unfinished).toInstant();
            } finally {
                Files.delete(unfinished);
            }
        } catch (FileSystemException e) {
            throw explain("write", e);
        }
    }

    /** Says what has failed, and adds the fix for a common cause. */
    public IOException explain(String verb, IOException failure) {
        String why = FileErrors.describe(failure);
        if (failure instanceof AccessDeniedException) {
            why = "the user " + ProcessUser.name() + " has no permission for " + failure.getMessage()
                    + ". Make that user the owner of the location and all in it, and keep it outside /home and /root";
        } else if (why.endsWith("No space left on device") || why.endsWith("quota exceeded")) {
            why +=
                    ". Periodic mode deletes the backups that have expired. If that is not enough, enlarge that file system";
        } else if (why.endsWith("Read-only file system")) {
            IOException readOnly = new ProblemIOException(
                    "cannot " + verb + " " + this + ": it is read-only",
                    Fix.of(
                                    "if it is mounted for writing, the service's unit protects it. The directory must exist. Add ReadWritePaths="
                                            + root + " under [Service]",
                                    ExternalCommand.EDIT_PERIODIC_MODE)
                            .then("then restart the service", ExternalCommand.RESTART_PERIODIC_MODE.here()));
            readOnly.initCause(failure);
            return readOnly;
        }
        return new IOException("cannot " + verb + " " + this + ": " + why, failure);
    }

    @Override
    public void delete(String name) throws IOException {
        DurableFiles.delete(root.resolve(name));
    }

    @Override
    public String toString() {
        return "file://" + root;
    }

    @Override
    public void close() {}
}
