package io.etcdaws.backup.record;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.HandClock;
import io.etcdaws.Samples;
import io.etcdaws.backup.changes.ChangeFileListener;
import io.etcdaws.backup.changes.ChangeFileReader;
import io.etcdaws.backup.changes.UploadSpillBuffer;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.ChangeFileTimeBounds;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.FakeChangeSource;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.StringJoiner;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class LeaseTtlRecorderTest {
    private final FakeChangeSource etcd = new FakeChangeSource();
    private final HandClock clock = new HandClock();
    private final LeaseTtlRecorder leases = new LeaseTtlRecorder(etcd, clock);
    private final ChangeBatch batch;
    private int questions;

    LeaseTtlRecorderTest() throws IOException {
        batch = new ChangeBatch(Samples.CLUSTER, 1, UploadSpillBuffer.Limits.USUAL);
    }

    private void answer(long seconds) {
        etcd.timeToLive = () -> {
            questions++;
            return OptionalLong.of(seconds);
        };
    }

    private void loseLeader() {
        etcd.timeToLive = () -> {
            questions++;
            throw new EtcdException(EtcdException.Kind.TIMED_OUT, "no leader");
        };
    }

    private void put(String key, long lease) throws IOException {
        batch.beginRevision(Samples.T0);
        KeyChange change =
                new KeyChange(batch.begun(), ByteString.fromString(key), ByteString.emptyByteString(), 1, lease);
        leases.record(change, batch);
        batch.add(change);
        batch.endRevision();
    }

    private String recorded() throws IOException {
        ChangeFileName file = batch.seal(Optional.empty(), ChangeFileTimeBounds.UNPROVEN, 0);
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        batch.copyTo(content);
        StringJoiner records = new StringJoiner(" ");
        ChangeFileReader.read(
                new ByteArrayInputStream(content.toByteArray()), Samples.CLUSTER, file, new ChangeFileListener() {
                    @Override
                    public void lease(long id, OptionalLong seconds) {
                        records.add(id + "=" + seconds.orElse(0));
                    }
                });
        return records.toString();
    }

    @Test
    void waitsOnceWithoutALeaderAndAsksAgainAfterTheNextWrite() throws IOException {
        etcd.write(2);
        loseLeader();
        put("a", 7);
        put("b", 8);
        assertEquals(1, questions);

        answer(86_400);
        put("c", 0);

        assertEquals("7=0 8=0 7=86400 8=86400", recorded());
    }

    @Test
    void doesNotWaitForEachWriteIfEtcdNeverAnswers() throws IOException {
        loseLeader();
        for (int write = 0; write < 10; write++) {
            put("a", 7);
        }
        assertEquals(2, questions);

        answer(100);
        clock.forward(Duration.ofSeconds(11));
        put("a", 7);

        assertEquals("7=0 7=100", recorded());
    }

    @Test
    void asksAgainOnlyIfTheLeaseMayHaveEnded() throws IOException {
        answer(100);
        put("a", 7);
        put("a", 7);
        put("b", 7);
        put("b", 0);
        put("a", 0);
        assertEquals(1, questions);

        answer(5000);
        put("a", 7);

        assertEquals("7=100 7=5000", recorded());
    }

    @Test
    void aBusyLockCausesFewQuestions() throws IOException {
        answer(100);
        for (int turn = 0; turn < 1000; turn++) {
            put("lock", 7);
            put("lock", 0);
        }

        assertEquals(21, questions);
        assertEquals("7=100", recorded());
    }
}
