package io.etcdaws.simulation;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.etcdaws.membership.ClusterView;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Checks that the invariants and schedules detect bugs: switching off a guard must violate an invariant. */
@Tag("exhaustive")
final class MutantsTest {
    /** The number of seeds to try for each guard. */
    private static final long SEEDS = 60;

    private static final Logger PROGRAM = (Logger) LoggerFactory.getLogger("io.etcdaws");

    private static Method caught;

    private final @Nullable Level level = PROGRAM.getLevel();

    @BeforeAll
    static void load() throws ReflectiveOperationException {
        caught = new GuardedLoader().loadClass(Hunts.class.getName()).getMethod("caught", String.class, long.class);
    }

    @BeforeEach
    void silence() {
        PROGRAM.setLevel(Level.OFF);
    }

    @AfterEach
    void speak() {
        PROGRAM.setLevel(level);
    }

    /**
     * Switches off the guard, and any redundant guard that {@link Hunts} names for it. Two guards are excluded: the
     * next test explains one, and the other is etcd's own check.
     */
    @ParameterizedTest
    @EnumSource(
            value = Guard.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {"QUORUM_WITH_LEARNER", "ETCD_IN_STEP"})
    void isCaught(Guard guard) throws ReflectiveOperationException {
        assertNotEquals("", caught.invoke(null, guard.name(), SEEDS), guard.text);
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
