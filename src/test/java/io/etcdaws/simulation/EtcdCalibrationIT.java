package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the etcd model against real etcd: runs each story on both and compares the answers. */
final class EtcdCalibrationIT {
    /** Stories run in parallel because they mostly wait. */
    private static final int TELLERS = 4;

    private static final List<Function<CalibratedEtcd, List<String>>> STORIES = List.of(
            EtcdCalibrationIT::aClusterFormsWhenAQuorumHasStarted,
            EtcdCalibrationIT::aLearnerJoinsAndGetsItsVote,
            EtcdCalibrationIT::theDeadLeaveBeforeOthersCome,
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
    @CsvSource({"ETCD_34, V3_4", "ETCD_35, V3_5_OLD", "ETCD_36, V3_5_OLD"})
    void theModelAnswersAsEtcdDoes(String variable, EtcdModel.Version version) {
        ExecutorService tellers = Executors.newFixedThreadPool(TELLERS);
        try {
            List<CompletableFuture<String>> told = new ArrayList<>();
            List<String> modelled = new ArrayList<>();
            for (int number = 1; number <= STORIES.size(); number++) {
                int story = number;
                told.add(CompletableFuture.supplyAsync(
                        () -> tell(story, new RealEtcd(variable, directory.resolve("story-" + story), story)),
                        tellers));
                modelled.add(tell(story, new ModelledEtcd(version, story)));
            }
            assertEquals(
                    told.stream().map(CompletableFuture::join).collect(Collectors.joining("\n")),
                    String.join("\n", modelled));
        } finally {
            tellers.shutdownNow();
        }
    }

    private static String tell(int number, CalibratedEtcd etcd) {
        try (etcd) {
            return number + ": " + STORIES.get(number - 1).apply(etcd);
        }
    }

    private static List<String> aClusterFormsWhenAQuorumHasStarted(CalibratedEtcd etcd) {
        String first = etcd.start(1, "new", THREE);
        String second = etcd.start(2, "new", THREE);
        return List.of(first, second, etcd.cluster(1), etcd.members(1), etcd.write(1));
    }

    private static void three(CalibratedEtcd etcd) {
        THREE.forEach(node -> etcd.start(node, "new", THREE));
        etcd.rest();
    }

    private static List<String> aLearnerJoinsAndGetsItsVote(CalibratedEtcd etcd) {
        three(etcd);
        String added = etcd.add(1, 4, true);
        // Within the same second, etcd refuses with a different message.
        etcd.rest();
        String again = etcd.add(1, 4, true);
        String unstarted = etcd.members(1);
        String another = etcd.add(1, 5, true);
        String tooEarly = etcd.promote(1, 4);
        String started = etcd.start(4, "existing", List.of(1, 2, 3, 4));
        etcd.rest();
        return List.of(added, again, unstarted, another, tooEarly, started, etcd.promote(1, 4), etcd.members(1));
    }

    private static List<String> theDeadLeaveBeforeOthersCome(CalibratedEtcd etcd) {
        three(etcd);
        etcd.kill(3);
        String add = etcd.add(1, 4, true);
        String healthy = etcd.remove(1, 2);
        String dead = etcd.remove(1, 3);
        etcd.rest();
        return List.of(add, healthy, dead, etcd.members(1), etcd.add(1, 4, true));
    }

    private static List<String> aRemovedMemberEnds(CalibratedEtcd etcd) {
        three(etcd);
        String removed = etcd.remove(1, 3);
        etcd.rest();
        String ended = etcd.process(3);
        etcd.start(3, "existing", THREE);
        etcd.rest();
        return List.of(removed, ended, etcd.process(3));
    }

    private static List<String> aListThatIsNotTheMembersIsRefused(CalibratedEtcd etcd) {
        three(etcd);
        String notAdded = etcd.start(4, "existing", List.of(1, 2, 3, 4));
        etcd.add(1, 4, true);
        return List.of(notAdded, etcd.start(4, "existing", List.of(1, 2, 4)));
    }

    private static List<String> anEmptyDiskDoesNotBootstrapAgain(CalibratedEtcd etcd) {
        three(etcd);
        etcd.kill(3);
        etcd.wipe(3);
        return List.of(etcd.start(3, "new", THREE), etcd.write(1));
    }

    /** Releases differ: some require every voter to be connected, others only a quorum of the enlarged cluster. */
    private static List<String> fiveOfWhomOneIsDownMayTakeAnother(CalibratedEtcd etcd) {
        List<Integer> five = List.of(1, 2, 3, 4, 5);
        five.forEach(node -> etcd.start(node, "new", five));
        etcd.rest();
        etcd.kill(5);
        return List.of(etcd.add(1, 6, true), etcd.write(1));
    }

    private static List<String> anEmptyDiskUnderAnOldMembersIdFails(CalibratedEtcd etcd) {
        three(etcd);
        etcd.kill(3);
        etcd.wipe(3);
        etcd.start(3, "existing", THREE);
        etcd.rest();
        return List.of(etcd.process(3), etcd.write(1));
    }

    private static List<String> aSecondVoterStopsAClusterOfOne(CalibratedEtcd etcd) {
        String first = etcd.start(1, "new", List.of(1));
        String added = etcd.add(1, 2, false);
        String alone = etcd.write(1);
        etcd.start(2, "existing", List.of(1, 2));
        etcd.rest();
        return List.of(first, added, alone, etcd.write(1));
    }
}
