package io.etcdaws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.ClusterTag;
import io.etcdaws.membership.ClusterTag.PendingRestore;
import io.etcdaws.membership.DataDirectory;
import io.etcdaws.membership.InstanceId;
import io.etcdaws.membership.InstanceNote;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Opens the tags and notes that released commits wrote. {@code ReleasedPeersFilesTest} has their peers files. */
class StoredFormatsTest {
    private static final Path RELEASED = Path.of("src/test/resources/released");
    private static final Path STORED = RELEASED.resolve("fb450a68/stored");
    private static final InstanceId FIRST = new InstanceId("i-00000001");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            eee2aa00 | 1 | serving   | e8ac73922f8b1884 |            |            |
            """)
    void readsEveryPartOfATagAndWritesTheSameText(
            String commit,
            int line,
            String state,
            String cluster,
            @Nullable String on,
            @Nullable String fenced,
            @Nullable String replaced)
            throws IOException {
        String text = Files.readAllLines(RELEASED.resolve(commit + "/stored/tags.txt"))
                .get(line - 1);
        List<InstanceId> confirmed = words(fenced).stream().map(InstanceId::new).toList();
        Optional<PendingRestore> restore = Optional.ofNullable(on)
                .map(id -> new PendingRestore(new InstanceId(id), confirmed, state.equals("replacing")));
        ClusterTag expected = new ClusterTag(cluster, words(replaced), !state.equals("serving"), restore);

        assertEquals(expected, ClusterTag.parse(text));
        assertEquals(text, expected.toString());
    }

    @Test
    void readsTheNoteOfAnEtcdThatHasNotStartedAndWritesTheSameText() throws IOException {
        String note = note("before-first-start");

        assertEquals(DataDirectory.EMPTY.writtenOn(FIRST), InstanceNote.read(note, DataDirectory.EMPTY));
        assertEquals(note, InstanceNote.text(FIRST, Optional.empty()) + "\n");
    }

    private static String note(String directory) throws IOException {
        return Files.readString(STORED.resolve(directory).resolve("etcd-aws-instance"));
    }

    private static List<String> words(@Nullable String text) {
        return text == null ? List.of() : List.of(text.split(" "));
    }
}
