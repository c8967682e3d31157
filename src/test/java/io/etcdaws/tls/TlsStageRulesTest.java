package io.etcdaws.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.tls.StagedCluster.Node;
import io.etcdaws.tls.rules.TlsStageRules;
import io.etcdaws.tls.rules.TlsStep;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Visits each state that any order of commands, interruptions, power failures and wrong tags can lead to. */
@Tag("thorough")
class TlsStageRulesTest {
    private static TlsStep step(StagedCluster cluster, int at, boolean enables) {
        return new TlsStageRules(enables, enables ? TlsStage.CLOSED : TlsStage.OFF, cluster.seenBy(at)).next();
    }

    /** Returns the states in which a step can be interrupted, and last the one after it. */
    private static List<StagedCluster> during(TlsStep step, StagedCluster cluster, int at) {
        return switch (step) {
            case TlsStep.Begin begin -> List.of(cluster.tagged(Optional.of(begin.stage())));
            case TlsStep.MovePeerUrl move -> {
                StagedCluster listed =
                        cluster.listed(at, move.change().peerUrl().text().split(":", -1)[0]);
                StagedCluster installed = listed.installed(at, move.stage());
                yield List.of(listed, installed, installed.restarted(at));
            }
            case TlsStep.SetUp(TlsStage stage) ->
                List.of(cluster.installed(at, stage).restarted(at));
            case TlsStep.Close() ->
                List.of(cluster.installed(at, TlsStage.CLOSED).restarted(at));
            case TlsStep.Authenticate(boolean on) -> List.of(cluster.authenticating(on));
            case TlsStep.Wait _, TlsStep.Done _ -> List.of(cluster);
            case TlsStep.Refuse refusal -> throw new AssertionError(refusal.text() + " in " + cluster);
        };
    }

    private static Set<StagedCluster> reachable(int size) {
        Set<StagedCluster> found = new LinkedHashSet<>();
        Deque<StagedCluster> open = new ArrayDeque<>(
                List.of(StagedCluster.of(size, TlsStage.OFF), StagedCluster.of(size, TlsStage.CLOSED)));
        while (!open.isEmpty()) {
            StagedCluster cluster = open.remove();
            if (found.add(cluster)) {
                for (int at = 0; at < size; at++) {
                    open.add(cluster.restarted(at));
                    open.addAll(during(step(cluster, at, true), cluster, at));
                    open.addAll(during(step(cluster, at, false), cluster, at));
                }
                open.add(cluster.tagged(Optional.empty()));
                Stream.of(TlsStage.values()).forEach(it -> open.add(cluster.tagged(Optional.of(it))));
            }
        }
        return found;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void noStateCutsAMemberOffOrLocksANodeOut(int size) {
        Set<StagedCluster> all = reachable(size);

        assertTrue(all.stream().anyMatch(it -> it.nodes().stream().anyMatch(Node::isHalfMoved)));
        for (StagedCluster cluster : all) {
            List<TlsStage> stages = cluster.nodes().stream()
                    .flatMap(it -> Stream.of(it.installed(), it.running()))
                    .toList();
            assertTrue(
                    cluster.nodes().stream()
                                    .filter(it -> it.isHalfMoved()
                                            || !it.installed().scheme().equals(it.listed()))
                                    .count()
                            <= 1,
                    cluster::toString);
            assertFalse(
                    stages.contains(TlsStage.OFF)
                            && cluster.nodes().stream()
                                    .anyMatch(it -> it.listed().equals("https")),
                    cluster::toString);
            assertFalse(stages.contains(TlsStage.CLOSED) && !cluster.authenticates(), cluster::toString);
            assertFalse(
                    cluster.authenticates() && (stages.contains(TlsStage.OFF) || stages.contains(TlsStage.TRUST)),
                    cluster::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void fromEachStateTheCommandLeadsToItsEnd(boolean enables) {
        TlsStage end = enables ? TlsStage.CLOSED : TlsStage.OFF;
        for (StagedCluster first : reachable(3)) {
            StagedCluster cluster = first;
            for (int turn = 0; turn < 45; turn++) {
                cluster = during(step(cluster, turn % 3, enables), cluster, turn % 3)
                        .getLast();
            }
            assertEquals(StagedCluster.of(3, end), cluster.tagged(Optional.empty()), first::toString);
            assertEquals(end, cluster.tag().orElse(end), first::toString);
        }
    }
}
