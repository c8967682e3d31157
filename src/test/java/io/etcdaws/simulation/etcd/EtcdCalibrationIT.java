package io.etcdaws.simulation.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the etcd model against real etcd: runs each story on both and compares the answers. */
@Tag("compare")
final class EtcdCalibrationIT {
    /** Stories run in parallel because they mostly wait. */
    private static final int THREADS = 4;

    private static final List<Function<CalibratedEtcd, List<String>>> STORIES = List.of(
            EtcdCalibrationIT::aClusterFormsWhenAQuorumHasStarted,
            EtcdCalibrationIT::aLearnerJoinsAndGetsItsVote,
            EtcdCalibrationIT::aDeadMemberMustBeRemovedBeforeAnAdd,
            EtcdCalibrationIT::aRemovedMemberEnds,
            EtcdCalibrationIT::aListThatIsNotTheMembersIsRefused,
            EtcdCalibrationIT::anEmptyDiskDoesNotBootstrapAgain,
            EtcdCalibrationIT::aSecondVoterStopsAClusterOfOne,
            EtcdCalibrationIT::fiveOfWhomOneIsDownMayTakeAnother,
            EtcdCalibrationIT::anEmptyDiskUnderAnOldMembersIdFails);

    private static final List<Integer> THREE = List.of(1, 2, 3);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"ETCD_34, V3_4", "ETCD_35, V3_5_OLD", "ETCD_36, V3_5"})
    void theModelAnswersAsEtcdDoes(String variable, EtcdModel.Version version) {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            List<CompletableFuture<String>> real = new ArrayList<>();
            List<String> modelled = new ArrayList<>();
            for (int number = 1; number <= STORIES.size(); number++) {
                int story = number;
                real.add(CompletableFuture.supplyAsync(
                        () -> run(story, new RealEtcd(variable, directory.resolve("story-" + story), story)), threads));
                modelled.add(run(story, new ModelledEtcd(version, story)));
            }
            assertEquals(
                    real.stream().map(CompletableFuture::join).collect(Collectors.joining("\n")),
                    String.join("\n", modelled));
        } finally {
            threads.shutdownNow();
        }
    }

    private static String run(int number, CalibratedEtcd etcd) {
        try (etcd) {
            return number + ": " + STORIES.get(number - 1).apply(etcd);
        }
    }

    private static List<String> aClusterFormsWhenAQuorumHasStarted(CalibratedEtcd etcd) {
        String first = etcd.start(1, "new", THREE);
        String second = etcd.start(2, "new", THREE);
        return List.of(first, second, etcd.cluster(1), etcd.countMembers(1), etcd.write(1));
    }

    private static void startThree(CalibratedEtcd etcd) {
        THREE.forEach(node -> etcd.start(node, "new", THREE));
        etcd.awaitConnected();
    }

    private static List<String> aLearnerJoinsAndGetsItsVote(CalibratedEtcd etcd) {
        startThree(etcd);
        String added = etcd.add(1, 4, true);
        String again = etcd.add(1, 4, true);
        String unstarted = etcd.countMembers(1);
        String another = etcd.add(1, 5, true);
        String tooEarly = etcd.promote(1, 4);
        String started = etcd.start(4, "existing", List.of(1, 2, 3, 4));
        return List.of(added, again, unstarted, another, tooEarly, started, etcd.promote(1, 4), etcd.countMembers(1));
    }

    private static List<String> aDeadMemberMustBeRemovedBeforeAnAdd(CalibratedEtcd etcd) {
        startThree(etcd);
        etcd.kill(3);
        String add = etcd.add(1, 4, true);
        String healthy = etcd.remove(1, 2);
        String dead = etcd.remove(1, 3);
        etcd.awaitConnected();
        return List.of(add, healthy, dead, etcd.countMembers(1), etcd.add(1, 4, true));
    }

    private static List<String> aRemovedMemberEnds(CalibratedEtcd etcd) {
        startThree(etcd);
        String removed = etcd.remove(1, 3);
        String ended = etcd.awaitExit(3);
        etcd.start(3, "existing", THREE);
        return List.of(removed, ended, etcd.awaitExit(3));
    }

    private static List<String> aListThatIsNotTheMembersIsRefused(CalibratedEtcd etcd) {
        startThree(etcd);
        String notAdded = etcd.start(4, "existing", List.of(1, 2, 3, 4));
        etcd.add(1, 4, true);
        return List.of(notAdded, etcd.start(4, "existing", List.of(1, 2, 4)));
    }

    private static List<String> anEmptyDiskDoesNotBootstrapAgain(CalibratedEtcd etcd) {
        startThree(etcd);
        etcd.kill(3);
        etcd.wipe(3);
        return List.of(etcd.start(3, "new", THREE), etcd.write(1));
    }

    /** Releases differ: some require every voter to be connected, others only a quorum of the enlarged cluster. */
    private static List<String> fiveOfWhomOneIsDownMayTakeAnother(CalibratedEtcd etcd) {
        List<Integer> five = List.of(1, 2, 3, 4, 5);
        five.forEach(node -> etcd.start(node, "new", five));
        etcd.awaitConnected();
        etcd.kill(5);
        return List.of(etcd.add(1, 6, true), etcd.write(1));
    }

    private static List<String> anEmptyDiskUnderAnOldMembersIdFails(CalibratedEtcd etcd) {
        startThree(etcd);
        etcd.kill(3);
        etcd.wipe(3);
        etcd.start(3, "existing", THREE);
        return List.of(etcd.awaitExit(3), etcd.write(1));
    }

    private static List<String> aSecondVoterStopsAClusterOfOne(CalibratedEtcd etcd) {
        String first = etcd.start(1, "new", List.of(1));
        String added = etcd.add(1, 2, false);
        String alone = etcd.write(1);
        etcd.start(2, "existing", List.of(1, 2));
        return List.of(first, added, alone, etcd.write(1));
    }
}
