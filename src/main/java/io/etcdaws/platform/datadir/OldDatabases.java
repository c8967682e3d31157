package io.etcdaws.platform.datadir;

import io.etcdaws.model.etcd.ClusterId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The databases that were set aside in a data directory. */
public record OldDatabases(Path directory) {

    /** The latest first. */
    public List<Path> list() throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> children = Files.list(directory)) {
            return children.filter(child -> child.getFileName().toString().startsWith("member.old-"))
                    .sorted(Comparator.reverseOrder())
                    .map(child -> child.resolve("snap/db"))
                    .filter(Files::isRegularFile)
                    .toList();
        }
    }

    /** The cluster that a member's database belongs to, as the write-ahead log beside it says. */
    public Optional<ClusterId> clusterOf(Path database) {
        Path log = database.resolveSibling("../wal").normalize();
        return new EtcdData(directory, EtcdData.Origin.SETTING, Optional.of(log))
                .inspect()
                .directory()
                .cluster();
    }
}
