package io.etcdaws.platform.datadir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages are small, so that a few entries make a deep tree. {@code EditedDatabaseIT} shows that etcd accepts such files. */
class DatabaseEditorTest {
    private static final String BUCKET = "bucket";
    private final NavigableMap<Integer, ByteBuffer> expected = new TreeMap<>();
    private Path path = Path.of("unset");

    @BeforeEach
    void createAnEmptyDatabase(@TempDir Path directory) throws IOException {
        path = directory.resolve("db");
        try (DatabaseEditor editor = DatabaseEditor.create(path, 512)) {
            editor.replace("other", visitor -> visitor.visit(keyOf(1), keyOf(2)));
            editor.commit();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void hasTheEntriesOfAMapAfterRandomEdits(int seed) throws IOException {
        Random random = new Random(seed);
        for (int edits : new int[] {1, 3000, 1, 2, 40, 3000, 5}) {
            NavigableMap<Integer, Optional<ByteBuffer>> next = new TreeMap<>();
            random.ints(edits, 0, 4000).forEach(key -> {
                byte[] value = new byte[random.nextInt(20) == 0 ? 2000 : random.nextInt(60)];
                random.nextBytes(value);
                next.put(key, Optional.of(ByteBuffer.wrap(value)).filter(_ -> random.nextInt(3) > 0));
            });
            edit(next, true);
            assertHasExpectedEntries();
        }
        NavigableMap<Integer, Optional<ByteBuffer>> all = new TreeMap<>();
        expected.keySet().forEach(key -> all.put(key, Optional.empty()));
        edit(all, true);
        assertHasExpectedEntries();
    }

    @Test
    void keepsTheOldEntriesWithoutACommit() throws IOException {
        edit(new TreeMap<>(Map.of(1, Optional.of(keyOf(1)))), true);

        edit(new TreeMap<>(Map.of(1, Optional.of(ByteBuffer.allocate(1_000_000)))), false);

        assertHasExpectedEntries();
    }

    @Test
    void writesNothingIfABucketHasItsContentAlready() throws IOException {
        byte[] before = Files.readAllBytes(path);

        try (DatabaseFile file = new DatabaseFile(path);
                DatabaseEditor editor = DatabaseEditor.of(file)) {
            editor.replaceIfDifferent(file, "other", visitor -> visitor.visit(keyOf(1), keyOf(2)));
            editor.commit();
        }

        assertArrayEquals(before, Files.readAllBytes(path));
    }

    private void edit(NavigableMap<Integer, Optional<ByteBuffer>> edits, boolean commits) throws IOException {
        Queue<DatabaseEditor.Edit> queue = new ArrayDeque<>();
        edits.forEach((key, value) -> queue.add(new DatabaseEditor.Edit(keyOf(key), value)));
        try (DatabaseFile file = new DatabaseFile(path);
                DatabaseEditor editor = DatabaseEditor.of(file)) {
            DatabaseEditor.Changes changes = it -> {
                Queue<DatabaseEditor.Edit> rest = new ArrayDeque<>(queue);
                it.edit(file, BUCKET, () -> Optional.ofNullable(rest.poll()));
            };
            long before = Files.size(path);
            long added = DatabaseEditor.bytesAddedBy(changes, file);
            assertEquals(before, Files.size(path), "counting writes nothing");
            changes.passTo(editor);
            if (commits) {
                editor.commit();
                assertEquals(file.size() + added, Files.size(path));
                edits.forEach((key, value) -> expected.compute(key, (_, _) -> value.orElse(null)));
            }
        }
    }

    private void assertHasExpectedEntries() throws IOException {
        try (DatabaseFile file = new DatabaseFile(path)) {
            List<Map.Entry<Integer, ByteBuffer>> found = new ArrayList<>();
            file.visit(BUCKET, (key, value) -> found.add(Map.entry(key.getInt(0), value)));
            assertEquals(List.copyOf(expected.entrySet()), found);
            for (int key = 0; key < 4000; key += 7) {
                assertEquals(Optional.ofNullable(expected.get(key)), file.find(BUCKET, keyOf(key)));
            }
            assertEquals(Optional.of(keyOf(2)), file.find("other", keyOf(1)));
        }
    }

    private static ByteBuffer keyOf(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(0, number);
    }
}
