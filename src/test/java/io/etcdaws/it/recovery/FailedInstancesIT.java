package io.etcdaws.it.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.sandbox.aws.ControlledGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster comes back after failures that AWS ends only later, and from a learner. */
@Tag("failed-instances")
class FailedInstancesIT extends WholeProgramTest {
    private static final String MAX_LOSS = "ETCD_AWS_RECOVERY_MAX_LOSS";
    private static final Pattern ENOUGH = Pattern.compile("recovery.max-loss = (\\w+) would have been enough");

    /** This time is longer than the default of {@code recovery.max-loss}. */
    private static final Duration UNTIL_TERMINATED = Duration.ofSeconds(75);

    private static final Duration SHORT_HOOK = Duration.ofSeconds(10);

    @Test
    void twoFrozenVotersOfThreeAreReplacedAndRecoveredWithoutAnOperator() {
        RecoveringGroup group = recovering(3, node -> node.with(MAX_LOSS, "30m"));
        writeMoreThanTheBackupHas(group);

        freezeUntilReplaced(group, group.live().running().subList(1, 3));

        JsonObject recovery = group.assertRecoveredFrom("member", group.node(0));
        group.assertHasWritesUntil(Instant.now());
        assertTrue(unproven(recovery).compareTo(UNTIL_TERMINATED) >= 0, recovery::toString);
        assertTrue(
                ProgramLogs.messages(group.node(1)).anyMatch(it -> it.contains("so that the group can replace them")));
    }

    @Test
    void theOnlyInstanceFreezesAndIsRecoveredWithTheLimitThatStatusNames() {
        RecoveringGroup group = recovering(1, node -> node.with("ETCD_AWS_CHANGES_INTERVAL", "1s"));
        Awaitility.await("the recording")
                .until(() -> ProgramLogs.messages(group.node(0)).anyMatch(it -> it.contains(RecordingTest.RECORDING)));
        group.writeAndAwaitSign();
        group.awaitSignAfter(Instant.now());

        freezeUntilReplaced(group, group.live().running());

        LabNode next = group.node(0);
        String problem = group.awaitProblem(next, "is not proven to be recent").toString();
        Matcher enough = ENOUGH.matcher(problem);
        assertTrue(enough.find(), problem);
        next.with(MAX_LOSS, enough.group(1)).machine().periodic().kill();
        group.assertRecoveredFrom("backup", next);
        group.assertHasWritesUntil(Instant.now());
    }

    @Test
    void twoStoppedVotersOfThreeAreRecoveredWithTheDefaultLimit() {
        RecoveringGroup group = recovering(3, _ -> {});
        writeMoreThanTheBackupHas(group);
        ControlledGroup emulatedGroup = group.live().group().cloud();
        emulatedGroup.setTerminateTimeout(UNTIL_TERMINATED);

        List<LabNode> stopped = group.live().running().subList(1, 3);
        for (LabNode node : stopped) {
            node.machine().powerOff();
            emulatedGroup.stop(node.id());
        }
        group.awaitReplacementOf(stopped);

        JsonObject recovery = group.assertRecoveredFrom("member", group.node(0));
        group.assertHasWritesUntil(Instant.now());
        assertTrue(unproven(recovery).compareTo(UNTIL_TERMINATED) < 0, recovery::toString);
    }

    @Test
    void aLearnerRecoversAfterTheLossOfTheOnlyVoter() {
        RecoveringGroup group = recovering(1, node -> node.with(MAX_LOSS, "30m"));

        LabNode learner = leaveOnlyALearner(group);

        group.awaitRestored();
        group.assertHasWritesUntil(Instant.now());
        assertEquals(
                "member",
                RecoveringGroup.status(learner)
                        .getAsJsonObject("recovery")
                        .get("source")
                        .getAsString());
    }

    @Test
    void anOperatorRestoresTheLatestDataOnThatLearner() {
        RecoveringGroup group = recovering(1, node -> node.with("ETCD_AWS_RECOVERY_AFTER", "1h"));

        leaveOnlyALearner(group).run("snapshot", "restore", "latest", "--yes").succeeded();

        group.awaitRestored();
        group.assertHasWritesUntil(Instant.now());
    }

    /** Periodic mode would promote the learner, so it runs on neither node until the voter is gone. Only the learner has the writes. */
    private static LabNode leaveOnlyALearner(RecoveringGroup group) {
        LabNode voter = group.node(0);
        group.writeAndAwaitSign();
        voter.machine().periodic().disable();
        voter.machine().periodic().kill();
        LabNode learner = group.live().join();
        learner.machine().periodic().disable();
        learner.machine().periodic().kill();
        Awaitility.await("the learner").until(() -> LabGroup.members(voter).containsValue("learner " + learner.id()));
        assertTrue(group.write(voter));
        String keys = voter.etcdctl("get", "key-", "--prefix").succeeded();
        Awaitility.await("its copy")
                .untilAsserted(() -> assertEquals(
                        keys,
                        learner.etcdctl("get", "key-", "--prefix", "--consistency=s")
                                .succeeded()));
        group.live().terminate(voter);
        learner.machine().boot();
        return learner;
    }

    /** Two nodes can each begin a first snapshot, and the later one can contain the first write. */
    private static void writeMoreThanTheBackupHas(RecoveringGroup group) {
        group.writeAndAwaitSign();
        group.writeAndAwaitSign();
    }

    private static void freezeUntilReplaced(RecoveringGroup group, List<LabNode> nodes) {
        ControlledGroup emulatedGroup = group.live().group().cloud();
        emulatedGroup.setTerminateTimeout(SHORT_HOOK);
        nodes.forEach(node -> node.machine().signal("STOP"));
        nodes.forEach(node -> emulatedGroup.impair(
                node.id(), UNTIL_TERMINATED.minus(SHORT_HOOK).plusSeconds(1)));
        group.awaitReplacementOf(nodes);
    }

    private static Duration unproven(JsonObject recovery) {
        return Duration.between(
                RecoveringGroup.time(recovery, "completeUntil"), RecoveringGroup.time(recovery, "lostAt"));
    }

    private RecoveringGroup recovering(int size, Consumer<LabNode> setUp) {
        Path store = directory.resolve("store");
        LiveGroup live = live(
                groupOf(size),
                node -> setUp.accept(node.with("ETCD_AWS_SNAPSHOT_LOCATION", "file://" + store)
                        .with("ETCD_AWS_CHANGES_INTERVAL", "off")
                        .with("ETCD_AWS_RECOVERY_AUTOMATIC", "on")
                        .with("ETCD_AWS_RECOVERY_AFTER", "1s")));
        live.enableHooks();
        return new RecoveringGroup(live, new DirectoryStore(store));
    }
}
