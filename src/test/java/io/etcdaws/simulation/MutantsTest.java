package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.ClusterView;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the invariants and schedules detect bugs: switching off a guard must violate an invariant. */
@Tag("exhaustive")
@ExtendWith(QuietLog.class)
final class MutantsTest {
    /** The number of seeds to try for each guard. */
    private static final long SEEDS = 60;

    private static final ClassLoader INSTRUMENTED = new GuardedLoader();

    /**
     * Switches off the guard, and any redundant guard that {@link Mutant} names for it. Two guards are excluded: the
     * next test explains one, and the other is etcd's own check.
     */
    @ParameterizedTest
    @EnumSource(
            value = Guard.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {"QUORUM_AFTER_PROMOTION", "ETCD_CHECKS_LEARNER"})
    void isCaught(Guard guard) throws ReflectiveOperationException {
        Method find =
                INSTRUMENTED.loadClass(Mutant.class.getName()).getMethod("findViolation", String.class, long.class);

        assertNotEquals("", find.invoke(null, guard.name(), SEEDS), "no seed fails without " + guard);
    }

    /**
     * Shows why no schedule needs the promotion guard: promoting a healthy learner never costs a cluster its quorum.
     * The guard only fires if this node reaches fewer voters than the leader does.
     */
    @Test
    void aHealthyLearnersVoteNeverCostsAQuorum() {
        for (int voters = 1; voters < 100; voters++) {
            assertTrue(ClusterView.quorumOf(voters) + 1 >= ClusterView.quorumOf(voters + 1));
        }
    }
}
