package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RefutedSnapshotRulesTest {
    private static final SnapshotProvenance UNCONFIRMED =
            SnapshotProvenance.UNKNOWN.savedBy(Samples.A.id()).with(SnapshotConfirmation.ALONE);
    private static final SnapshotProvenance CONFIRMED =
            UNCONFIRMED.with(new SnapshotConfirmation.Confirmed(Samples.B.id()));
    private static final FailedDrill OTHER_KEYS = FailedDrill.in("the restored keys differ from the cluster's");
    private static final SnapshotProvenance REFUTED = UNCONFIRMED.after(OTHER_KEYS);

    /** Returns the places of the snapshots that become suspect. They were saved a minute apart. */
    private static List<Long> suspects(boolean hadPeers, int drilled, SnapshotProvenance... snapshots) {
        List<RefutedSnapshotRules.Saved> all = new ArrayList<>();
        for (int place = 0; place < snapshots.length; place++) {
            Instant at = Samples.T0.plusSeconds(60L * place);
            all.add(new RefutedSnapshotRules.Saved(
                    new SnapshotPosition(new SnapshotId(Samples.CLUSTER, at), at, place),
                    snapshots[place],
                    hadPeers,
                    place == drilled));
        }
        return RefutedSnapshotRules.suspectsAmong(all).keySet().stream()
                .map(id -> Duration.between(Samples.T0, id.at()).toMinutes())
                .sorted()
                .toList();
    }

    @Test
    void theDoubtEndsAtTheConfirmedSnapshotsOfThatMember() {
        assertEquals(
                List.of(2L, 4L),
                suspects(true, -1, UNCONFIRMED, CONFIRMED, UNCONFIRMED, REFUTED, UNCONFIRMED, CONFIRMED, UNCONFIRMED));
    }

    @Test
    void aDrillOrAComparisonConfirmsTheSnapshotsBeforeIt() {
        assertEquals(List.of(2L), suspects(true, 1, UNCONFIRMED, UNCONFIRMED, UNCONFIRMED, REFUTED));
        SnapshotProvenance agreed = SnapshotProvenance.agreed(Optional.of(Samples.T0.plusSeconds(30)))
                .savedBy(Samples.A.id());
        assertEquals(List.of(1L), suspects(true, -1, UNCONFIRMED, UNCONFIRMED, agreed.after(OTHER_KEYS)));
    }

    @Test
    void otherMembersAndASingleMemberKeepTheirSnapshots() {
        assertEquals(
                List.of(),
                suspects(true, -1, UNCONFIRMED.savedBy(Samples.B.id()), SnapshotProvenance.UNKNOWN, REFUTED));
        assertEquals(List.of(), suspects(false, -1, UNCONFIRMED, REFUTED));
    }

    @Test
    void aDrillBesideADamagedMemberRefutesNoConfirmedSnapshot() {
        SnapshotProvenance drilled = CONFIRMED.after(OTHER_KEYS);

        assertFalse(drilled.suspect() || drilled.isRefuted());
        assertTrue(drilled.remark().contains("its drill has failed"));
        assertEquals(List.of(), suspects(true, -1, UNCONFIRMED, drilled, UNCONFIRMED));
    }

    @Test
    void aFaultOfTheMachineRefutesNothing() {
        assertEquals(
                List.of(), suspects(true, -1, UNCONFIRMED, UNCONFIRMED.after(FailedDrill.in("etcd did not start"))));
    }
}
