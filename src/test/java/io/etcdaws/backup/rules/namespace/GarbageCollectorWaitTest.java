package io.etcdaws.backup.rules.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.rules.namespace.GarbageCollectorWait.LeaderLease;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GarbageCollectorWaitTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    /** The numbers are seconds. A lease that lasts 0 seconds does not exist. */
    @ParameterizedTest
    @CsvSource({
        // A long backlog, with and without leader election.
        "999, 0, 0, 200, CAUGHT_UP after 200",
        "999, 15, 999, 200, CAUGHT_UP after 200",
        "999, 0, 0, 999, BUSY after 600",
        // kube-controller-manager holds its lease while its collector starts.
        "0, 15, 999, 90, CAUGHT_UP after 90",
        // Its collector is turned off, or begins to hang.
        "0, 15, 999, 999, OFF_OR_HUNG after 120",
        "50, 15, 999, 999, OFF_OR_HUNG after 170",
        "550, 15, 999, 999, OFF_OR_HUNG after 600",
        "999, 15, 999, 999, BUSY after 600",
        "0, 3600, 1, 999, OFF_OR_HUNG after 600",
        "0, 15, 1, 999, STOPPED after 31",
        "0, 137, 1, 999, STOPPED after 139",
        // A lease is left over from a time with leader election.
        "999, 15, 1, 200, CAUGHT_UP after 200",
        "0, 0, 0, 999, SILENT after 30",
        "50, 0, 0, 999, SILENT after 80"
    })
    void onlyTheMarkerOrAnExpiredLeaseIsProof(
            int answersUntil, int leaseLasts, int renewsUntil, int markerGoes, String expected) {
        GarbageCollectorWait wait = GarbageCollectorWait.FIRST;
        Optional<GarbageCollectorState> result = Optional.empty();
        int now = 0;
        while (result.isEmpty()) {
            now++;
            LeaderLease lease = new LeaderLease(Math.min(now, renewsUntil), Duration.ofSeconds(leaseLasts));
            wait = wait.after(SECOND, now <= answersUntil, Optional.of(lease).filter(_ -> leaseLasts > 0));
            result = wait.result(now >= markerGoes);
        }
        assertEquals(expected, result.get() + " after " + now);
    }

    @Test
    void aSilenceGoesOnUntilThereIsASignOfLife() {
        GarbageCollectorWait next = GarbageCollectorWait.FIRST
                .after(Duration.ofSeconds(30), false, Optional.empty())
                .again();
        assertEquals(
                Optional.of(GarbageCollectorState.SILENT),
                next.after(SECOND, false, Optional.empty()).result(false));
        assertEquals(
                Optional.empty(), next.after(SECOND, true, Optional.empty()).result(false));
    }
}
