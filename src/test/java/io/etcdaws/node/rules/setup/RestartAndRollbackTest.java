package io.etcdaws.node.rules.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.node.rules.setup.EtcdRollbackRules.Look;
import io.etcdaws.node.rules.setup.EtcdRollbackRules.Verdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class RestartAndRollbackTest {
    private static final Instant STARTED = Instant.ofEpochSecond(1000);
    private static final long OLD = 7;

    private static EtcdRestartKind restart(boolean sameProgram, Optional<Instant> written) {
        return EtcdRestartKind.of(Optional.of(new EtcdRestartKind.Running(sameProgram, STARTED, written)));
    }

    @Test
    void etcdRestartsOnlyForAnotherProgramOrForSettingsThatItMayNotHaveRead() {
        assertEquals(EtcdRestartKind.START, EtcdRestartKind.of(Optional.empty()));
        assertEquals(EtcdRestartKind.NONE, restart(true, Optional.of(STARTED.minusMillis(1))));
        assertEquals(EtcdRestartKind.FOR_SETTINGS, restart(true, Optional.of(STARTED)));
        assertEquals(EtcdRestartKind.FOR_SETTINGS, restart(true, Optional.empty()));
        assertEquals(EtcdRestartKind.FOR_VERSION, restart(false, Optional.empty()));
    }

    @Test
    void etcdMustNotBeOlderThanItsCluster() {
        EtcdVersion cluster = new EtcdVersion(3, 5);

        assertTrue(EtcdRestartKind.whyTooOld(new EtcdVersion(3, 4), cluster).isPresent());
        assertEquals(Optional.empty(), EtcdRestartKind.whyTooOld(cluster, cluster));
        assertEquals(Optional.empty(), EtcdRestartKind.whyTooOld(new EtcdVersion(3, 6), cluster));
    }

    private static Verdict watch(boolean healthy, IntFunction<Look> atSecond) {
        List<Look> looks = new ArrayList<>();
        Verdict verdict = Verdict.LOOK_AGAIN;
        while (verdict == Verdict.LOOK_AGAIN && looks.size() < 100) {
            looks.add(atSecond.apply(looks.size()));
            verdict = EtcdRollbackRules.after(healthy, OLD, looks);
        }
        return verdict;
    }

    @Test
    void anEtcdThatKeepsRunningIsNeverRolledBack() {
        assertEquals(Verdict.SUCCEEDED, watch(true, _ -> new Look(8, true)));
        assertEquals(Verdict.KEEP_NEW, watch(false, _ -> new Look(8, true)));
    }

    @Test
    void anEtcdThatIsHealthyForAMomentAndThenExitsIsRolledBack() {
        assertEquals(
                Verdict.PUT_FILES_BACK_AND_RESTART, watch(true, second -> new Look(second < 9 ? 8 : 0, second < 9)));
        assertEquals(Verdict.PUT_FILES_BACK_AND_RESTART, watch(true, second -> new Look(8 + second / 5, true)));
    }

    @Test
    void oneMoreRestartIsNoReasonToRollBack() {
        assertEquals(Verdict.SUCCEEDED, watch(true, second -> new Look(second < 5 ? 8 : 9, second != 5)));
    }

    @Test
    void anEtcdThatNeverGetsReadyIsRolledBack() {
        assertEquals(Verdict.PUT_FILES_BACK_AND_RESTART, watch(false, _ -> new Look(8, false)));
    }

    @Test
    void anOldEtcdThatStillRunsIsNotRestarted() {
        assertEquals(Verdict.PUT_FILES_BACK, watch(false, _ -> new Look(OLD, true)));
    }
}
