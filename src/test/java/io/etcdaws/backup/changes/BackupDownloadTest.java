package io.etcdaws.backup.changes;

import static io.etcdaws.Samples.CLUSTER;
import static io.etcdaws.Samples.T0;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.FetchBudget;
import io.etcdaws.backup.store.SmallBucket;
import io.etcdaws.backup.store.SmallBucket.Answer;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
class BackupDownloadTest {
    private static final int MIB = 1 << 20;
    private static final ActorTestKit KIT = ActorTestKit.create();

    @TempDir
    Path directory = Path.of("unset");

    @AutoClose
    private final SmallBucket bucket = new SmallBucket(KIT.system());

    BackupDownloadTest() throws IOException {}

    @AfterAll
    static void endActors() {
        KIT.shutdownTestKit();
    }

    private static byte[] random(int size) {
        byte[] bytes = new byte[size];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    private long requestsFor(String pattern) {
        return bucket.requests.stream()
                .filter(Pattern.compile(pattern).asPredicate())
                .count();
    }

    @Tag("slow")
    @Test
    void largeFilesAfterAQuietPeriodWaitForTheirTurn() throws IOException {
        for (int revision = 2; revision < 10; revision++) {
            bucket.putChange(CLUSTER, T0, revision);
        }
        ByteString value = ByteString.fromArray(random(9 * MIB));
        for (int revision = 10; revision < 14; revision++) {
            bucket.putChange(CLUSTER, T0, new KeyChange(revision, ByteString.fromString("k"), value, 1, 0));
        }
        List<Long> begun = new ArrayList<>();
        ChangeFileListener listener = new ChangeFileListener() {
            @Override
            public void changed(KeyChange change) {
                if (change.value().equals(value)) {
                    begun.add(requestsFor("bytes=" + FetchBudget.SMALL_BYTES + "-"));
                }
            }
        };

        FetchedChanges.passOn(
                SnapshotRepository.of(bucket.store(), "etcd").changesOf(CLUSTER),
                1,
                PointInTime.LATEST,
                directory,
                listener,
                _ -> {});

        assertEquals(List.of(1L, 2L, 3L, 4L), begun);
    }

    @ParameterizedTest
    @CsvSource({"500, InternalError, AWS", "403, AccessDenied, AWS", "404, NoSuchKey, DONE"})
    void theHistoryCallsChangesMissingOnlyIfTheirFileIsGone(int status, String error, ExitCode code)
            throws IOException {
        bucket.putSnapshot(CLUSTER, "main", T0, 20);
        for (int file = 1; file <= 6; file++) {
            bucket.putChange(CLUSTER, T0.plusSeconds(file), 20 + file);
        }
        bucket.answer("_25_.*bytes", Answer.error(status, error));
        CommandLines lines = bucket.commandLines();

        assertEquals(code, lines.run("history k --since " + T0 + " --from " + SmallBucket.URL), lines::results);

        assertEquals(code == ExitCode.DONE, lines.results().contains("changes are missing here"), lines::results);
    }
}
