package io.etcdaws.undo;

import io.etcdaws.model.Describe;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A directory that only this user can read, for what does not fit into memory. It is deleted at the end, also after Ctrl-C. */
public final class Scratch implements Closeable {
    /** On a disk, unlike {@code /tmp}, which may be in memory. */
    public static final Path USUAL_PARENT = Path.of("/var/tmp");

    /** The disk may be etcd's. */
    private static final long SPARE_BYTES = 256L * 1024 * 1024;

    private final Path directory;
    private final List<ScratchFile> files = new ArrayList<>();

    public Scratch(Path parent) throws IOException {
        directory = Files.createTempDirectory(parent, "etcd-aws-undo-");
        Runtime.getRuntime().addShutdownHook(new Thread(this::delete));
    }

    Path directory() {
        return directory;
    }

    ScratchFile newFile() throws IOException {
        ScratchFile file = new ScratchFile(this);
        files.add(file);
        return file;
    }

    void requireSpace(long bytes) throws IOException {
        long free = Files.getFileStore(directory).getUsableSpace();
        if (free < bytes + SPARE_BYTES) {
            throw new IOException(directory.getParent() + " has only " + Describe.megabytes(free)
                    + " of free space, and " + Describe.megabytes(bytes + SPARE_BYTES)
                    + " are needed. Free some space, or use another node");
        }
    }

    /** Deletes what was downloaded. */
    void clear() {
        Stream.ofNullable(directory.toFile().listFiles()).flatMap(Stream::of).forEach(File::delete);
    }

    private void delete() {
        clear();
        directory.toFile().delete();
    }

    @Override
    public void close() throws IOException {
        delete();
        for (ScratchFile file : files) {
            file.close();
        }
    }
}
