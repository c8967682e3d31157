package io.etcdaws.membership.round;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.model.PeerState.NotServing;
import org.junit.jupiter.api.Test;

/** Tests which rounds ask AWS and the peers less, because nothing changes. */
class RecheckRoundsTest extends PeriodicFixture {
    @Test
    void usesLightScansOnlyWhileConverged() {
        converged();
        pass(INTERVAL);
        scanned(THREE_TAGGED, Depth.LIGHT);
        etcd.answer(3, new NotServing());
        fileIsUnchanged();
        pass(INTERVAL);
        scanned(THREE_TAGGED, Depth.LIGHT);
        scanned(THREE_TAGGED, Depth.LIGHT); // The missing status requires full probes.
        assertFalse(last().converged());
        pass(INTERVAL);
        scanned(THREE_TAGGED, Depth.FULL);
    }

    @Test
    void probesOtherMembersInEveryTenthRoundWhileNothingChanges() {
        converged();
        etcd.asked.clear();
        for (int round = 0; round < 10; round++) {
            scannedLater(THREE_TAGGED);
            fileIsUnchanged();
        }
        assertEquals(10 + 2, etcd.asked.size());
    }

    @Test
    void probesAllMembersIfTheListOfItsOwnMemberChanges() {
        converged();
        etcd.asked.clear();
        etcd.answer(1, serving(1, A, B));
        scannedLater(THREE_TAGGED);
        scanned(THREE_TAGGED);
        assertEquals(1 + 3, etcd.asked.size());
    }

    @Test
    void keepsProbingAllMembersWhileTheirListsDiffer() {
        converged();
        etcd.answer(3, serving(3, A, B));
        for (int round = 0; round < 10; round++) {
            scannedLater(THREE_TAGGED);
            fileIsUnchanged();
        }
        etcd.asked.clear();
        scannedLater(THREE_TAGGED);
        assertEquals(3, etcd.asked.size());
    }
}
