package io.etcdaws.it.recovery;

import static io.etcdaws.it.recovery.RecoveringGroup.runAdvice;
import static io.etcdaws.it.recovery.RecoveringGroup.time;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Repeater;
import io.etcdaws.it.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A lost cluster comes back by itself, and only if the rule allows it. */
@Tag("recovery")
class RecoveryIT extends RecoveringTest {
    /** Longer than the default of {@code recovery.max-loss}. */
    private static final Duration NOT_RECENT = Duration.ofSeconds(63);

    @Test
    void theLastMemberRecoversOnceNoMemberHangsAndThePauseEndsButNotTwiceInAnHour() {
        RecoveringGroup group = recovering(groupOf(3), node -> node.with("ETCD_AWS_CHANGES_INTERVAL", "off"));
        LiveGroup live = group.live();
        LabNode survivor = group.node(0);
        LabNode hung = group.node(1);
        // On a busy machine, the first snapshots may have the first write. The member must have more than they do.
        Awaitility.await("the first snapshot")
                .until(() -> live.running().stream()
                        .flatMap(ProgramLogs::messages)
                        .anyMatch(it -> it.startsWith("saved snapshot")));
        group.writeAndAwaitSign();
        group.writeAndAwaitSign();

        hung.machine().signal("STOP");
        group.replace(List.of(group.node(2)));
        group.awaitProblem(
                survivor,
                WAITS + "the cluster may get its quorum back: EC2 reports the instances of 1 of its 3 voters");
        group.assertNoRestoreFor(TIME_TO_BEGIN);

        // The countdown must outlast the operator's commands, however slow this machine is.
        restart(survivor.with(AFTER, "1h"));
        group.replace(List.of(hung));
        runAdvice(survivor, group.awaitProblem(survivor, "the automatic recovery begins on this node at "));
        restart(survivor.with(AFTER, "1s"));
        JsonObject paused = group.awaitProblem(survivor, "has paused the group until");
        group.assertNoRestoreFor(TIME_TO_BEGIN);

        // The restore waits until this node has confirmed it.
        LabNode late = group.node(2);
        late.machine().powerOff();
        runAdvice(survivor, paused);
        Awaitility.await("the restore")
                .until(() -> ProgramLogs.messages(survivor).anyMatch(it -> it.contains("Waiting for these nodes")));
        restart(survivor);
        late.machine().boot();
        group.assertRecoveredFrom("member", late);
        group.assertHasWritesUntil(Instant.now());
        assertTrue(ProgramLogs.messages(survivor).anyMatch(it -> it.contains("Finishing the interrupted restore")));

        group.writeAndAwaitSign();
        group.replace(live.running().subList(1, 3));
        restoreAsAdvised(group, survivor, "the lost cluster itself came from an automatic recovery");
        group.assertHasWritesUntil(Instant.now());
        assertFalse(survivor.run("status").stdout().contains("Recovered automatically"));
    }

    @Test
    void threeNewInstancesRecoverFromTheBucketWithEveryPromisedWrite() throws IOException {
        S3Server.start();
        LabGroup lab = groupOf(3);
        RecoveringGroup group = new RecoveringGroup(
                live(lab, node -> automatic(S3Server.use(node, "recovery"))), S3Server.store("recovery", S3Server.URL));
        group.live().enableHooks();
        LabNode first = group.node(0);
        Repeater writes = Repeater.start(Duration.ofMillis(200), () -> group.write(first));
        awaitRecording(group);
        group.writeAndAwaitSign();
        group.writeAndAwaitSign();

        List<LabNode> lost = group.live().running();
        lost.forEach(group.live()::terminate);
        writes.stop();
        lost.forEach(_ -> group.live().join());

        JsonObject recovery = group.assertRecoveredFrom("backup", group.node(2));
        // EC2 gives whole seconds, and the last sign of life may be within that second.
        long afterTermination = Duration.between(terminationOf(lost.get(2), lab), time(recovery, "lostAt"))
                .toSeconds();
        assertTrue(afterTermination == 0 || afterTermination == 1, recovery::toString);
        Awaitility.await("the launch hooks")
                .until(() -> group.live().running().stream()
                        .map(group.live()::lifecycle)
                        .allMatch("InService"::equals));
    }

    @Test
    void aGroupOfOneWaitsIfItsBackupHadFailedAndRecoversIfItWasIdle() throws IOException {
        RecoveringGroup group = recovering(groupOf(1), _ -> {});
        awaitRecording(group);
        group.writeAndAwaitSign();

        Path working = Files.move(store(), directory.resolve("working"));
        Files.writeString(store(), "a file in the place of the directory");
        assertTrue(group.write(group.node(0)));
        Awaitility.await("the failure to last").pollDelay(NOT_RECENT).until(() -> true);
        group.live().terminate(group.node(0));
        Files.delete(store());
        Files.move(working, store());
        LabNode second = group.live().join();
        restoreAsAdvised(group, second, "the best data (revision");

        group.forgetWrites();
        Awaitility.await("the recording")
                .until(() -> ProgramLogs.messages(second).anyMatch(it -> it.contains(RecordingTest.RECORDING)));
        assertTrue(group.write(second));
        group.awaitSignAfter(Instant.now().plus(NOT_RECENT));
        group.replace(List.of(second));
        group.assertRecoveredFrom("backup", group.node(0));
    }

    private static void awaitRecording(RecoveringGroup group) {
        Awaitility.await("the recording")
                .until(() -> group.live().running().stream()
                        .flatMap(ProgramLogs::messages)
                        .anyMatch(it -> it.contains(RecordingTest.RECORDING)));
    }

    private static Instant terminationOf(LabNode node, LabGroup group) {
        return group.cloud()
                .find(node.id())
                .orElseThrow()
                .endedAt()
                .orElseThrow()
                .truncatedTo(ChronoUnit.SECONDS);
    }

    /** Kills periodic mode, which its unit starts again with the present variables. */
    private static void restart(LabNode node) {
        node.machine().periodic().kill();
    }
}
