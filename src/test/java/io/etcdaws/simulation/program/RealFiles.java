package io.etcdaws.simulation.program;

import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The directories in which the restores and undos of one schedule work. They are in memory if there is room. */
public final class RealFiles {
    private static final Path MEMORY = Path.of("/dev/shm");
    private static final Path PARENT =
            Files.isWritable(MEMORY) && MEMORY.toFile().getUsableSpace() > 1L << 30
                    ? MEMORY
                    : ScratchDirectory.TEMPORARY;

    private @Nullable ScratchDirectory scratch;
    private int directories;

    Path newDirectory() throws IOException {
        if (scratch == null) {
            scratch = ScratchDirectory.in(PARENT);
        }
        return Files.createDirectory(scratch.path().resolve("disk-" + ++directories));
    }

    /** Keeps the transcript of a seed the same. */
    public static String withoutRandomNames(String line) {
        return line.replaceAll("/\\S*etcd-aws-scratch-[^/]*/files", "");
    }

    public void delete() {
        try {
            if (scratch != null) {
                scratch.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
