package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.lang.reflect.Method;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the invariants and schedules detect bugs: switching off a guard must violate an invariant. */
@Tag("slow")
@ExtendWith(QuietLog.class)
@Tag("mutants")
final class MutantsTest {
    /** The number of seeds to try for each guard. */
    private static final long SEEDS = 60;

    private static final ClassLoader INSTRUMENTED = new GuardedLoader();

    /**
     * Switches off the guard, and any redundant guard that {@link Mutant} names for it. Two guards are excluded. One is
     * etcd's own check. The other only fires if this node reaches fewer voters than the leader does, see {@code
     * LearnerRulesTest.aHealthyLearnersVoteNeverCostsAQuorum}.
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
}
