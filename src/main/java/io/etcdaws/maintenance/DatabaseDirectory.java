package io.etcdaws.maintenance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The directory {@code member/snap} in etcd's data directory. */
public record DatabaseDirectory(Path dataDirectory) implements LocalDatabaseDirectory {
    private Path path() {
        return dataDirectory.resolve("member/snap");
    }

    @Override
    public OptionalLong freeBytes() {
        try {
            return OptionalLong.of(Files.getFileStore(path()).getUsableSpace());
        } catch (IOException _) {
            return OptionalLong.empty();
        }
    }

    @Override
    public List<Path> unfinishedCopies() {
        try (Stream<Path> files = Files.list(path())) {
            return files.filter(file -> String.valueOf(file.getFileName()).startsWith("db.tmp."))
                    .toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of(); // Each round reports a data directory that cannot be read.
        }
    }
}
