package io.etcdaws.platform.datadir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/**
 * Turns a snapshot into a data directory without copying its keys. etcd's tool copies the whole file and reads it several times, but of the keys it
 * needs only the last revision. So the tool gets a small database with all the rest, and the snapshot then takes over what the tool has written.
 */
public final class DatabaseMover {
    /** The tool copies a smaller database in no time. */
    private static final long SMALLEST_BYTES = 4 * 1024 * 1024;

    /** Runs etcd's tool, which makes the data directory from this file. */
    public interface Restore {
        void from(Path snapshot) throws IOException;
    }

    private DatabaseMover() {}

    /** Makes the data directory. Afterwards, the snapshot's file is gone. */
    public static void move(Path snapshot, Path directory, Restore restore) throws IOException {
        if (Files.size(snapshot) < SMALLEST_BYTES || isCompacting(snapshot)) {
            restore.from(snapshot);
            Files.delete(snapshot);
            return;
        }
        Path database = directory.resolve(DatabaseFile.IN_DATA_DIRECTORY);
        try (DatabaseFile whole = new DatabaseFile(snapshot)) {
            restoreWithoutKeys(whole, restore);
            try (DatabaseFile restored = new DatabaseFile(database);
                    DatabaseEditor editor = DatabaseEditor.of(whole)) {
                Queue<DatabaseEditor.Edit> last = new ArrayDeque<>();
                restored.visit(
                        DatabaseFile.KEYS, (key, value) -> last.add(new DatabaseEditor.Edit(key, Optional.of(value))));
                editor.replaceAllBut(DatabaseFile.KEYS, restored);
                editor.edit(whole, DatabaseFile.KEYS, () -> Optional.ofNullable(last.poll()));
                editor.commit();
            }
        }
        Files.move(snapshot, database, StandardCopyOption.REPLACE_EXISTING);
    }

    /** The tool of etcd 3.4 finishes a compaction, for which it needs all keys. */
    private static boolean isCompacting(Path snapshot) throws IOException {
        try (DatabaseFile file = new DatabaseFile(snapshot)) {
            return file.isCompacting();
        }
    }

    private static void restoreWithoutKeys(DatabaseFile whole, Restore restore) throws IOException {
        Path small = whole.path().resolveSibling(whole.path().getFileName() + "-without-keys");
        try {
            try (DatabaseEditor editor =
                    DatabaseEditor.create(small, whole.meta().pageBytes())) {
                editor.replaceAllBut(DatabaseFile.KEYS, whole);
                editor.replace(DatabaseFile.KEYS, visitor -> whole.visitLast(DatabaseFile.KEYS, visitor));
                editor.commit();
            }
            restore.from(small);
        } finally {
            Files.deleteIfExists(small);
        }
    }
}
