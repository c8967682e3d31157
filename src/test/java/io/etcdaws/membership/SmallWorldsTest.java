package io.etcdaws.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.Decision.WaitForOtherNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every decision in every small world keeps every invariant. */
@Tag("exhaustive")
class SmallWorldsTest {
    /** Detects an accidental drop in the number of worlds. */
    private static final long AT_LEAST = 900_000;

    /** How long a change is overdue: long enough for the turn of the first node, the second, and all nodes. */
    private static final List<Duration> OVERDUE_FOR =
            List.of(Duration.ofSeconds(10), Duration.ofSeconds(20), Duration.ofHours(1));

    /** The decisions of each rule. Detects one that the worlds no longer reach. */
    private static final String REACHED = """
            complete-launch: complete launching
            confirm-group-loss: wait for time
            continue-as-member: write new
            correct-peer-url: change membership, wait for other node
            enter-warm-pool: complete launching
            follow-members: wait for others, write proxy
            form-new-cluster: refuse, wait for others, wait for time, wait until safe, write new, write tag
            identify-node: wait for others
            join-cluster: change membership, refuse, wait for others, wait until safe
            leave-cluster: change membership, complete terminating, hold terminating, transfer leadership, wait for others, wait until safe
            leave-if-at-risk: change membership, transfer leadership, wait for others
            no-change-needed: converged
            promote-learner: change membership, wait for other node
            remove-dead-member: change membership, wait for other node, wait for others, wait for time
            remove-stuck-learner: change membership, wait for other node, wait for others
            replace-lost-disk: change membership, wait until safe
            several-clusters: refuse, wait until safe
            start-as-added-member: wait until safe, write existing
            start-with-own-data: keep peers file, write existing
            tag-group: write tag
            wait-for-others: wait for others, wait for time
            wait-for-quorum: wait until safe
            """;

    private final Map<String, String> broken = new ConcurrentHashMap<>();
    private final Map<Rule, Set<String>> reached = new ConcurrentHashMap<>();

    @Test
    void everyDecisionKeepsEveryInvariant() {
        long worlds = SmallWorlds.each(world -> {
            if (decideAndCheck(world) instanceof WaitForOtherNode left) {
                OVERDUE_FOR.forEach(lasting -> decideAndCheck(world.overdue(left.change(), lasting)));
            }
        });
        assertEquals(Map.of(), broken);
        assertTrue(worlds >= AT_LEAST, worlds + " worlds only");
        Set<String> lines = new TreeSet<>();
        reached.forEach((rule, kinds) -> lines.add(rule + ": " + String.join(", ", kinds)));
        assertEquals(REACHED.strip(), String.join("\n", lines));
    }

    private Decision decideAndCheck(World world) {
        Decision decision = Decider.decide(world.seen, world.policy);
        reached.computeIfAbsent(decision.reason().rule(), rule -> new ConcurrentSkipListSet<>())
                .add(Decisions.kind(decision));
        for (String invariant : Invariants.brokenBy(decision, world)) {
            broken.computeIfAbsent(invariant, first -> decision + "\n in " + world.policy + "\n seeing " + world.seen);
        }
        return decision;
    }
}
