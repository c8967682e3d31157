package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.rules.InventoryEntry.Beside;
import io.etcdaws.platform.datadir.WalTail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes the source for a file that the operator has named, with the later writes that lie beside it. */
final class GivenFileReader {
    private GivenFileReader() {}

    static RestoreSource read(String name, Path file) throws IOException {
        RestoreSource data =
                RestoreSource.file(name, Files.getLastModifiedTime(file).toInstant(), () -> Files.newInputStream(file));
        Optional<Path> log = logBeside(file);
        if (log.isPresent()) {
            return file.toRealPath().endsWith("db") || file.endsWith("db")
                    ? withLog(data, file, log.get())
                    : data.with(
                            new Beside(Beside.What.LOG_OF_PACKED_FILE, log.get().toString()));
        }
        return GardenerDeltas.lastRevisionAfter(file)
                .map(revision -> data.with(new Beside(Beside.What.GARDENER_DELTAS, revision.toString())))
                .orElse(data);
    }

    /** Returns the log of a copied data directory, whose files may have been packed one by one. */
    private static Optional<Path> logBeside(Path database) throws IOException {
        // A pipe has no real path.
        Path real = Files.isRegularFile(database) ? database.toRealPath() : database;
        return Stream.of(database, real)
                .filter(it -> it.toString().matches(".*/snap/db(\\.\\w+)?"))
                .map(it -> it.resolveSibling("../wal").normalize())
                .filter(log -> !Files.notExists(log, LinkOption.NOFOLLOW_LINKS))
                .findFirst();
    }

    private static RestoreSource withLog(RestoreSource data, Path database, Path log) {
        try {
            if (WalTail.isOfOtherCluster(database, log)) {
                return data.with(new Beside(Beside.What.FOREIGN_LOG, log.toString()));
            }
            WalTail tail = WalTail.of(database, log);
            RestoreSource named = WalTail.clusterOf(log)
                    .map(it -> data.with(new Beside(Beside.What.LOG_OF_CLUSTER, it.toString())))
                    .orElse(data);
            RestoreSource continued = tail.requests().isEmpty() ? named : named.withLog(log);
            return tail.end() == WalTail.End.WHOLE
                    ? continued
                    : continued.with(new Beside(Beside.What.BROKEN_LOG, log.toString()));
        } catch (IOException _) {
            // The restore reads it again, and says how to do without it.
            return data.withLog(log);
        }
    }
}
