package io.etcdaws.platform.datadir;

import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.etcd.ClusterId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The databases that were set aside in a data directory. */
public record SetAsideDatabases(Path directory) {

    /** The latest first. It includes those that cannot be read. */
    public List<Path> list() throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> children = Files.list(directory)) {
            return children.filter(child -> child.getFileName().toString().startsWith("member.old-"))
                    .sorted(Comparator.reverseOrder())
                    .map(child -> child.resolve("snap/db"))
                    .filter(database -> !Files.notExists(database))
                    .toList();
        }
    }

    /** The cluster that a member's database belongs to, as the write-ahead log beside it says. Fails if that log cannot be read. */
    public static Optional<ClusterId> clusterOf(Path database) throws IOException {
        return WalIdReader.readIdentity(logOf(database)).map(DataDirectory.Identity::cluster);
    }

    public static Path logOf(Path database) {
        return database.resolveSibling("../wal").normalize();
    }
}
