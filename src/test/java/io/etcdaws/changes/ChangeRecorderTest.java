package io.etcdaws.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.Agreement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.typed.PostStop;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The actor, with its own threads. {@link RecorderStepsTest} has what it saves, and when. */
class ChangeRecorderTest {
    private final RecordingCluster cluster;
    private final BehaviorTestKit<ChangeRecorder.Command> recorder;
    private final ChangeRecorder.Observed round = new ChangeRecorder.Observed(RecordingCluster.observationOf("a"));

    ChangeRecorderTest(@TempDir Path directory) throws IOException {
        cluster = new RecordingCluster(directory);
        recorder = BehaviorTestKit.create(ChangeRecorder.create(cluster.parts(() -> Agreement.UNKNOWN, state -> {})));
    }

    /** Waits for the end of a step, and begins the next one. */
    private void stepAfter(Duration time) {
        Awaitility.await("the step").until(recorder.selfInbox()::hasMessages);
        recorder.runOne();
        cluster.etcd.awaitWatchesRead();
        cluster.clock.forward(time);
        recorder.getAllEffects().forEach(effect -> {
            if (effect instanceof Effect.TimerScheduled<?> timer) {
                recorder.run((ChangeRecorder.Command) timer.msg());
            }
        });
    }

    @Test
    @Timeout(60)
    void readsTheWatchAndTakesRoundsWhileTheStoreHangsAndSavesAllWhenItStops() throws Exception {
        CountDownLatch hangs = new CountDownLatch(1);
        CompletableFuture<Boolean> isBack = new CompletableFuture<>();
        cluster.store.create = name -> {
            hangs.countDown();
            isBack.join();
        };
        cluster.etcd.write(1);
        recorder.run(round);
        stepAfter(Duration.ofSeconds(1));
        hangs.await();

        long last = cluster.etcd.write(5000);
        cluster.etcd.awaitWatchesRead();
        recorder.run(round);
        assertEquals(List.of(), cluster.saved());
        isBack.complete(true);
        recorder.signal(PostStop.instance());

        Awaitility.await("the last changes").until(() -> cluster.restorableFrom(1) == last);
    }
}
