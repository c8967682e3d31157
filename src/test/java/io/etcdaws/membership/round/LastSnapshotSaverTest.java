package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.Calls;
import io.etcdaws.OneThread;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when etcd is stopped between the two last snapshots of a shutdown. */
class LastSnapshotSaverTest extends ActorFixture {
    private final Calls<Boolean, String> fromFiles = new Calls<>();
    private final TestProbe<LastSnapshotState.Attempt> attempts = OneThread.KIT.createTestProbe();
    private final ActorRef<LastSnapshotSaver.Command> saver = spawn(LastSnapshotSaver.create(
            ports(Mode.PERIODIC), (_, stopped) -> fromFiles.ask(stopped.isPresent()), attempts.ref()));

    private static Observation terminating(int desired) {
        return Scene.running("a", "a leader, Terminating:Wait")
                .data("member 1 of c1")
                .set("notice", "terminating")
                .desired(desired)
                .observation();
    }

    @BeforeEach
    void shutsDown() {
        files.found = FakeFiles.startedByOnce(true);
        saver.tell(new LastSnapshotSaver.Save(LastSnapshotState.Cause.SHUTDOWN, terminating(0)));
    }

    private CompletableFuture<String> saves(boolean filesOfStoppedEtcd) {
        Calls.Call<Boolean, String> call = fromFiles.next();
        assertEquals(filesOfStoppedEtcd, call.question());
        return call.answer();
    }

    private void assertEndsBesideARunningEtcd(Optional<String> failure) {
        assertEquals(failure, attempts.receiveMessage().failure());
        assertEquals(List.of(), files.done);
        fromFiles.expectNone();
    }

    @Test
    void stopsEtcdAfterTheFirstSnapshotAndEndsAfterTheSecond() {
        files.stoppedRevision = OptionalLong.of(7);
        saves(false).complete("saved");
        assertEquals(List.of("start allowed", "etcd ended"), files.done);
        attempts.expectNoMessage(Duration.ZERO);
        saves(true).complete("saved");
        assertEquals(Optional.empty(), attempts.receiveMessage().failure());
    }

    @Test
    void savesTheFilesOfAnEtcdThatItStopsDuringAReload() {
        files.stoppedRevision = OptionalLong.of(7);
        List<Runnable> queued = new ArrayList<>();
        disk = queued::add;
        saves(false).complete("saved");
        queued.removeFirst().run();
        OneThread.KIT.stop(saver);
        queued.removeFirst().run();
        assertEquals(List.of("start allowed", "etcd ended"), files.done);
        assertFalse(saves(true).isDone());
    }

    @Test
    void leavesEtcdRunningIfTheStoreTakesNoSnapshot() {
        saves(false).completeExceptionally(new IOException("the bucket is gone"));
        assertEndsBesideARunningEtcd(Optional.of("the bucket is gone"));
    }

    @Test
    void leavesEtcdRunningIfTheShutdownIsCalledOffMeanwhile() {
        saver.tell(new LastSnapshotSaver.Observed(terminating(1)));
        saves(false).complete("saved");
        assertEndsBesideARunningEtcd(Optional.empty());
    }

    @Test
    void leavesEtcdRunningIfItsUnitWouldStartItAgain() {
        files.found = FakeFiles.startedByOnce(false);
        saves(false).complete("saved");
        assertEndsBesideARunningEtcd(Optional.empty());
    }
}
