package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.store.FaultyStore;
import io.etcdaws.backup.store.SmallBucket;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.os.FakeClock;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All nodes are lost. The last snapshot has revision 20, and the changes lead to 30. S3 answers some calls with 503. */
@Tag("thorough")
class StoreFaultTest {
    private static final RestoreRequest LATEST = RestoreRequest.LATEST;

    @TempDir
    Path directory = Path.of("unset");

    private boolean isDenied;

    private final FakeClock clock = new FakeClock();

    /** The calls are a regular expression for a method and a name. A download fails before its last bytes. */
    private NodeWithKeys nodeWhoseStoreFails(String calls, Duration time) throws IOException {
        SnapshotStore files = BackupCase.INTACT.create(directory.resolve("store"));
        Instant end = clock.now.plus(time);
        FaultyStore.Step check = call -> {
            if (call.matches(calls) && clock.now.isBefore(end)) {
                throw new IOException(
                        "HTTP 503", new AwsCallException(AwsCallException.Kind.THROTTLED, "SlowDown", !isDenied, null));
            }
        };
        return new NodeWithKeys(directory, false, (SnapshotStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SnapshotStore.class}, (_, method, arguments) -> {
                    String name = arguments == null ? "" : arguments[0].toString();
                    check.before(method.getName() + " " + name);
                    return !method.getName().equals("open")
                            ? method.invoke(files, arguments)
                            : new FilterInputStream(files.open(name)) {

                                @Override
                                public int read(byte[] into, int from, int length) throws IOException {
                                    check.before(available() < 64 ? "read " + name : "");
                                    return super.read(into, from, Math.min(length, 16));
                                }
                            };
                }));
    }

    private void restore(NodeWithKeys node, RestoreRequest call) throws Exception {
        node.monotonic = clock;
        node.restore(call, "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"list.* @changes.*", "list etcd/", "open .*122000Z.json", "read .*122000Z.db.gz"})
    void aShortFaultIsWaitedOut(String calls) throws Exception {
        NodeWithKeys node = nodeWhoseStoreFails(calls, Duration.ofSeconds(5));

        restore(node, LATEST);

        node.assertServes(30);
        assertTrue(node.said.contains("s for the store"), node.said);
    }

    @ParameterizedTest
    @CsvSource({
        "list.* @changes.*, 30",
        "list.* @changes.*, 25",
        "read .*122000Z.db.gz, 30",
        "read .*122000Z.db.gz, 25",
        "open .*json, 30"
    })
    void theAdviceAfterALongFaultLosesNothingOnceTheStoreWorks(String calls, long revision) throws Exception {
        NodeWithKeys node = nodeWhoseStoreFails(calls, Duration.ofHours(1));
        RestoreRequest call = revision == 30 ? LATEST : LATEST.at(PointInTime.atRevision(revision));
        RestoreRequest advice = Advised.by(assertThrows(CommandFailedException.class, () -> restore(node, call)));
        clock.sleep(Duration.ofHours(1));

        restore(node, advice);

        node.assertServes(revision);
    }

    @Test
    void aDownloadFromS3GoesOnWhereItBrokeOff() throws IOException {
        byte[] content = new byte[3 << 20];
        new Random(1).nextBytes(content);
        ActorTestKit kit = ActorTestKit.create();
        try (SmallBucket bucket = new SmallBucket(kit.system())) {
            bucket.put("a", Samples.T0, content);
            bucket.answer("-" + (content.length - 1), SmallBucket.Answer.error(500, "InternalError"));
            SnapshotStore store = new RetryingSnapshotStore(bucket.store(), _ -> bucket.fault = _ -> Optional.empty());

            try (InputStream file = store.open("a")) {
                int size = file.available();
                assertArrayEquals(content, clock.run(file::readAllBytes));
                assertEquals(
                        1,
                        bucket.requests.stream()
                                .filter(it -> it.contains("bytes=0-"))
                                .count());
                assertEquals(content.length, size);
            }
        } finally {
            kit.shutdownTestKit();
        }
    }

    @Test
    void theAdviceAlsoWorksWhileTheFaultLasts() throws Exception {
        NodeWithKeys node = nodeWhoseStoreFails("list.* @changes.*", Duration.ofDays(1));

        restore(node, Advised.by(assertThrows(CommandFailedException.class, () -> restore(node, LATEST))));

        node.assertServes(20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"open .*db.gz", "open .*json", "list.*"})
    void aDeniedCallGetsNoAdviceThatOutlastsIt(String calls) throws Exception {
        isDenied = true;
        theAdviceAfterALongFaultLosesNothingOnceTheStoreWorks(calls, 30);
    }
}
