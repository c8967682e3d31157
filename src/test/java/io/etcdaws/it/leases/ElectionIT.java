package io.etcdaws.it.leases;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restore goes back to a moment before a handover, while the candidates keep running. {@code etcdctl elect} uses the Go client's election. */
@Tag("leases")
class ElectionIT extends RecordingTest {
    /** The Go client renews a lease after a third of its time to live, which is 60 s here. */
    private static final Duration RENEWAL = Duration.ofSeconds(20);

    private static final Duration MARGIN = Duration.ofSeconds(10);

    private Processes.Running candidate(LabNode node, String name) {
        List<String> command =
                List.of(Tools.Etcd.CURRENT.binary("etcdctl"), "--endpoints=" + node.labUrl(), "elect", "jobs", name);
        Processes.Running candidate = Processes.start(directory, name, Map.of(), command);
        programs.add(candidate);
        return candidate;
    }

    /** A candidate prints its key when it is elected, and exits when it learns that its session is gone. */
    private static boolean leads(Processes.Running candidate) {
        return candidate.process().isAlive()
                && assertDoesNotThrow(() -> Files.readString(candidate.stdout()))
                        .startsWith("jobs/");
    }

    private static List<String> candidateKeys(LabNode node) {
        return etcdctl(node, "get jobs/ --prefix --keys-only --sort-by=CREATE")
                .lines()
                .filter(it -> !it.isEmpty())
                .toList();
    }

    private record Handover(LabNode node, Processes.Running earlier, Processes.Running later) {}

    private Handover revokedBeforeAHandover() {
        Recorded cluster = recorded();
        LabNode node = cluster.etcd().node();
        Processes.Running earlier = candidate(node, "earlier");
        Awaitility.await("the first leader").until(() -> leads(earlier));
        Processes.Running later = candidate(node, "later");
        Awaitility.await("the second candidate").until(() -> candidateKeys(node).size() == 2);
        long moment = KeyClient.revisionIn(cluster.etcd().all());
        // Like a leader that resigns, this deletes the key, and keeps the session.
        etcdctl(node, "del " + candidateKeys(node).getFirst());
        Awaitility.await("the second leader").until(() -> leads(later));
        awaitSaved(cluster.files(), moment + 1);
        kill(cluster.program());
        node.machine().boot();

        assertSays(
                node.run(
                                "snapshot",
                                "restore",
                                "latest",
                                "--revision",
                                Long.toString(moment),
                                "--replace",
                                "--revoke-leases",
                                "--yes")
                        .succeeded(),
                "2 below jobs/");
        return new Handover(node, earlier, later);
    }

    /** Each restore goes back to before the last handover. The former leader keeps its session, as a leader does that resigns. */
    @Test
    void thereIsOneLeaderAcrossTenRestores() {
        LabNode node = groupOf(1).serving().node(0).knowingItsData();
        Processes.Running first = candidate(node, "candidate-0");
        Awaitility.await("the first leader").until(() -> leads(first));
        Processes.Running leader = first;
        node.machine().boot();
        for (int turn = 1; turn <= 10; turn++) {
            Processes.Running next = candidate(node, "candidate-" + turn);
            Awaitility.await("the next candidate")
                    .until(() -> candidateKeys(node).size() == 2);
            assertTrue(leads(leader), "the leader of turn " + turn);
            assertFalse(leads(next), "the next candidate of turn " + turn);
            String file = directory.resolve(turn + ".db").toString();
            node.etcdctl("snapshot", "save", file).succeeded();
            etcdctl(node, "del " + candidateKeys(node).getFirst());
            Awaitility.await("the handover").until(() -> leads(next));
            List<String> elected = candidateKeys(node);

            node.run("snapshot", "restore", file, "--replace", "--yes").succeeded();

            assertEquals(elected, candidateKeys(node));
            assertTrue(leads(next));
            leader = next;
        }
    }

    @Test
    void withTheOptionEachCandidateLearnsByItsNextRenewalThatItsSessionIsGone() {
        Handover restored = revokedBeforeAHandover();

        assertEquals(List.of(), candidateKeys(restored.node()));
        Awaitility.await("the end of both sessions")
                .atMost(RENEWAL.plus(MARGIN))
                .until(() -> !leads(restored.earlier()) && !leads(restored.later()));
        assertTrue(hasSaid(restored.earlier(), "session expired") && hasSaid(restored.later(), "session expired"));

        List<Processes.Running> again = List.of(candidate(restored.node(), "one"), candidate(restored.node(), "other"));
        Awaitility.await("one leader of two candidates")
                .during(Duration.ofSeconds(3))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> candidateKeys(restored.node()).size() == 2
                        && again.stream().filter(ElectionIT::leads).count() == 1);
    }
}
