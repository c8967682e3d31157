package io.etcdaws.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.Decision.LeaveToOther;
import io.etcdaws.membership.SmallWorlds.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every decision in every small world keeps every invariant. */
@Tag("exhaustive")
class SmallWorldsTest {
    /** Detects an accidental drop in the number of worlds. */
    private static final long AT_LEAST = 900_000;

    /** How long a change is overdue: long enough for the turn of the first node, the second, and all nodes. */
    private static final List<Duration> PATIENCE =
            List.of(Duration.ofSeconds(10), Duration.ofSeconds(20), Duration.ofHours(1));

    /** Detects a rule that the worlds no longer reach. */
    private static final Set<String> REACHED = new TreeSet<>(Set.of(
            "identify-node wait for others",
            "continue-as-member write new",
            "replace-lost-disk change membership",
            "replace-lost-disk wait until safe",
            "start-as-added-member wait until safe",
            "start-as-added-member write existing",
            "start-with-own-data keep peers file",
            "start-with-own-data write existing",
            "join-cluster change membership",
            "join-cluster refuse",
            "join-cluster wait for others",
            "join-cluster wait until safe",
            "form-new-cluster refuse",
            "form-new-cluster wait for others",
            "form-new-cluster wait for time",
            "form-new-cluster wait until safe",
            "form-new-cluster write mark",
            "form-new-cluster write new",
            "wait-for-quorum wait until safe",
            "several-clusters refuse",
            "several-clusters wait until safe",
            "remove-dead-member change membership",
            "remove-dead-member leave to other",
            "remove-dead-member wait for others",
            "remove-dead-member wait for time",
            "leave-cluster change membership",
            "leave-cluster complete terminating",
            "leave-cluster hold terminating",
            "leave-cluster transfer leadership",
            "leave-cluster wait for others",
            "leave-cluster wait until safe",
            "confirm-group-loss wait for time",
            "promote-learner change membership",
            "promote-learner leave to other",
            "remove-stuck-learner change membership",
            "remove-stuck-learner leave to other",
            "remove-stuck-learner wait for others",
            "correct-peer-url change membership",
            "correct-peer-url leave to other",
            "mark-group write mark",
            "complete-launch complete launching",
            "no-change-needed converged",
            "wait-for-others wait for others",
            "wait-for-others wait for time",
            "follow-members wait for others",
            "follow-members write proxy"));

    private final Map<Invariants, String> broken = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> kinds = new ConcurrentHashMap<>();

    @Test
    void everyDecisionKeepsEveryInvariant() {
        long started = System.nanoTime();
        long worlds = SmallWorlds.each(this::check);
        System.out.printf("%,d small worlds in %.1f s%n", worlds, (System.nanoTime() - started) / 1e9);
        new TreeMap<>(kinds).forEach((kind, times) -> System.out.printf("  %,9d  %s%n", times.sum(), kind));
        assertEquals(Map.of(), broken);
        assertTrue(worlds >= AT_LEAST, worlds + " worlds only");
        assertEquals(REACHED, new TreeSet<>(kinds.keySet()));
    }

    private void check(World world) {
        Decision decision = checked(world);
        if (decision instanceof LeaveToOther left) {
            PATIENCE.forEach(lasting -> checked(world.overdue(left.change(), lasting)));
        }
    }

    private Decision checked(World world) {
        Decision decision = Decider.decide(world.observation(), world.policy());
        kinds.computeIfAbsent(decision.reason().rule() + " " + Golden.kind(decision), kind -> new LongAdder())
                .increment();
        for (Invariants invariant : Invariants.values()) {
            if (!broken.containsKey(invariant) && !invariant.holds(world, decision)) {
                broken.putIfAbsent(
                        invariant, decision + "\n in " + world.policy() + "\n seeing " + world.observation());
            }
        }
        return decision;
    }
}
