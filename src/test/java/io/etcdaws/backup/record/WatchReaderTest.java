package io.etcdaws.backup.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.HandClock;
import io.etcdaws.Samples;
import io.etcdaws.backup.changes.ChangeFileListener;
import io.etcdaws.backup.changes.ChangeFileReader;
import io.etcdaws.backup.changes.UploadSpillBuffer;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.ChangeFileTimeBounds;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.MemoryStore;
import io.etcdaws.platform.datadir.RunningDatabase;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.FakeChangeSource;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each revision has a new lease with its number, and etcd answers about it only when the test lets it. */
@Tag("thorough")
class WatchReaderTest {
    private static final int AT_ONCE = LeaseTtlRecorder.MOST_ASKED_AHEAD;

    private final FakeChangeSource etcd = new FakeChangeSource();
    private final Map<Long, CompletableFuture<OptionalLong>> asked = new ConcurrentHashMap<>();
    private final AtomicInteger blockingRequests = new AtomicInteger();

    WatchReaderTest() {
        etcd.revisionsPerAnswer = 1;
        etcd.leaseOfRevision = revision -> revision;
        etcd.timeToLiveWithoutLogin = lease -> asked.computeIfAbsent(lease, _ -> new CompletableFuture<>());
        etcd.timeToLive = () -> OptionalLong.of(blockingRequests.incrementAndGet());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1000})
    void asksAboutManyLeasesAtOnceAndRecordsEachBeforeItsChange(int revisionsPerAnswer) throws IOException {
        etcd.revisionsPerAnswer = revisionsPerAnswer;
        long last = etcd.write(3 * AT_ONCE);
        try (WatchReader reader = start()) {
            for (int round = 1; round <= 3; round++) {
                awaitRequests(round * AT_ONCE);
                LongStream.iterate(1 + round * AT_ONCE, lease -> lease - 1)
                        .limit(AT_ONCE)
                        .forEach(this::answer);
            }

            assertEquals(leaseThenChange(last), recorded(reader, last));
            assertEquals(0, blockingRequests.get());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100_000})
    void holdsFewChangesBehindALeaseThatEtcdDoesNotAnswer(int paddingBytes) throws IOException {
        etcd.leaseOfRevision = revision -> revision == 2 ? 2 : 0;
        etcd.paddingBytes = paddingBytes;
        etcd.write(5000);
        CompletableFuture<OptionalLong> answer = new CompletableFuture<>();
        asked.put(2L, answer);
        try (WatchReader reader = start()) {
            Awaitility.await("the reader to wait for the answer").until(() -> answer.getNumberOfDependents() > 0);

            assertTrue(reader.changes() <= (paddingBytes == 0 ? 1002 : 13), reader.changes() + " changes");
        }
    }

    @Test
    void savesTheLastChangeWithoutWaitingForAnotherWrite() throws IOException {
        etcd.write(1);
        try (WatchReader reader = start()) {
            awaitRequests(1);
            answer(2);

            assertEquals(leaseThenChange(2), recorded(reader, 2));
        }
    }

    @Test
    void keepsTheChangesThatWaitWhenTheWatchEndsInAGap() throws IOException {
        etcd.write(10);
        etcd.leaseOfRevision = revision -> {
            if (revision == 4) {
                etcd.compact();
            }
            return revision;
        };
        try (WatchReader reader = start()) {
            awaitRequests(3);
            Awaitility.await("the reader to wait for the answer")
                    .until(() -> answerTo(2).getNumberOfDependents() > 0);
            LongStream.rangeClosed(2, 4).forEach(this::answer);

            assertEquals(leaseThenChange(4), recorded(reader, 4));
            assertInstanceOf(
                    WatchReader.Gap.class,
                    Awaitility.await().until(reader::end, Optional::isPresent).orElseThrow());
        }
    }

    @Test
    void repeatsTheRequestsWithARefusedTokenOneAfterTheOther() throws IOException {
        etcd.write(2);
        try (WatchReader reader = start()) {
            awaitRequests(2);
            failAll(EtcdException.Kind.DENIED);

            assertEquals(List.of("2=1", "put 2", "3=2", "put 3"), recorded(reader, 3));
        }
    }

    @Test
    void waitsOnceForAllRequestsWithoutALeaderAndRepeatsThemTogether() throws IOException {
        long leaderless = etcd.write(3);
        try (WatchReader reader = start()) {
            awaitRequests(3);
            failAll(EtcdException.Kind.TIMED_OUT);
            assertEquals(List.of("2=0", "put 2", "3=0", "put 3", "4=0", "put 4"), recorded(reader, leaderless));

            asked.clear();
            etcd.leaseOfRevision = _ -> 0;
            long last = etcd.write(1);
            awaitRequests(2);
            LongStream.of(3, 4).forEach(this::answer);

            assertEquals(List.of("2=1", "3=103", "4=104", "put 5"), recorded(reader, last));
        }
    }

    private WatchReader start() throws IOException {
        HandClock clock = new HandClock();
        ChangeTimestamper times = new ChangeTimestamper(
                SnapshotRepository.of(new MemoryStore(), "etcd"), new RevisionFirstSeenTimes(clock), clock);
        ChangeRecorder.Parts parts = new ChangeRecorder.Parts(
                Duration.ofSeconds(5), clock, UploadSpillBuffer.Limits.USUAL, RunningDatabase.HIDDEN);
        return WatchReader.start(etcd, Samples.CLUSTER, Samples.CLUSTER, 1, 1, new WatchOverlapCheck(), times, parts);
    }

    private void awaitRequests(int count) {
        Awaitility.await().untilAsserted(() -> assertEquals(count, asked.size(), "requests about leases"));
    }

    private CompletableFuture<OptionalLong> answerTo(long lease) {
        return Optional.ofNullable(asked.get(lease)).orElseThrow();
    }

    private void answer(long lease) {
        answerTo(lease).complete(OptionalLong.of(100 + lease));
    }

    private void failAll(EtcdException.Kind kind) {
        asked.values().forEach(it -> it.completeExceptionally(new EtcdException(kind, "no answer")));
    }

    private static List<String> leaseThenChange(long last) {
        return LongStream.rangeClosed(2, last)
                .boxed()
                .flatMap(revision -> Stream.of(revision + "=" + (100 + revision), "put " + revision))
                .toList();
    }

    private static List<String> recorded(WatchReader reader, long last) throws IOException {
        Awaitility.await("revision " + last).until(() -> reader.received() == last);
        List<String> records = new ArrayList<>();
        try (ChangeBatch batch = reader.take().orElseThrow()) {
            ChangeFileName file = batch.seal(Optional.empty(), ChangeFileTimeBounds.UNPROVEN, 0);
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            batch.copyTo(content);
            ChangeFileReader.read(
                    new ByteArrayInputStream(content.toByteArray()), Samples.CLUSTER, file, new ChangeFileListener() {
                        @Override
                        public void lease(long id, OptionalLong seconds) {
                            records.add(id + "=" + seconds.orElse(0));
                        }

                        @Override
                        public void changed(KeyChange change) {
                            records.add("put " + change.revision());
                        }
                    });
        }
        return records;
    }
}
