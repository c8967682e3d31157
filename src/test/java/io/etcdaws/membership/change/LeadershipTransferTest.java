package io.etcdaws.membership.change;

import static io.etcdaws.membership.change.ChangeAttempt.LONGER_THAN_AN_ELECTION;
import static io.etcdaws.membership.change.LockedMembershipChangeTest.assertRefused;
import static io.etcdaws.membership.change.LockedMembershipChangeTest.run;
import static io.etcdaws.platform.etcd.client.FakeEtcd.endpoint;
import static io.etcdaws.platform.etcd.client.FakeEtcd.failure;
import static io.etcdaws.platform.etcd.client.FakeEtcd.learner;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.change.ChangeOutcome.Changed;
import io.etcdaws.membership.change.ChangeOutcome.Uncertain;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.client.FakeEtcd;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeadershipTransferTest {
    private final FakeEtcd etcd = new FakeEtcd(3);

    @Test
    void looksAtTheVoterTransfersTheLeadershipAndReadsBackWithoutTheLock() {
        Changed outcome = assertInstanceOf(Changed.class, run(transfer(2)));
        assertEquals(etcd.list(), outcome.after());
        assertEquals(List.of("10.0.0.1 transfer to 2"), etcd.log);
        assertEquals(new MemberId(2), etcd.leads);
        assertEquals(List.of(), etcd.pauses);
    }

    @Test
    void transfersNothingToAVoterThatDoesNotServeNow() {
        etcd.frozen.add("10.0.0.2");
        assertRefused(run(transfer(2)), "10.0.0.2 hangs");
        assertEquals(List.of(), etcd.log);
    }

    @Test
    void transfersNothingToALearner() {
        etcd.put(learner(4));
        assertRefused(run(transfer(4)));
        assertEquals(List.of(), etcd.log);
    }

    @Test
    void isDoneIfItLeadsAlready() {
        LeadershipTransfer transfer = transfer(2);
        etcd.leads = new MemberId(2);
        assertInstanceOf(Changed.class, run(transfer));
        assertEquals(List.of(), etcd.log);
    }

    @Test
    void isRefusedTemporarilyIfEtcdCannotDoIt() {
        etcd.changesTakeEffect = false;
        for (Kind kind : List.of(Kind.UNSUPPORTED, Kind.NOT_NOW, Kind.DENIED)) {
            etcd.changeFailure = failure(kind);
            assertRefused(run(transfer(2)), "etcd says " + kind);
        }
        assertEquals(List.of(), etcd.pauses);
    }

    @Test
    void afterATimeOutTheMembersTellWhoLeads() {
        etcd.changeFailure = failure(Kind.TIMED_OUT);
        assertInstanceOf(Changed.class, run(transfer(2)));
        etcd.changesTakeEffect = false;
        assertRefused(run(transfer(3)), "etcd says TIMED_OUT");
        assertEquals(List.of(LONGER_THAN_AN_ELECTION, LONGER_THAN_AN_ELECTION), etcd.pauses);
    }

    @Test
    void isUncertainIfNobodyReportsWhoLeads() {
        etcd.changeFailure = failure(Kind.BROKEN);
        etcd.beforeChange = () -> etcd.frozen.addAll(List.of("10.0.0.1", "10.0.0.2"));
        assertInstanceOf(Uncertain.class, run(transfer(2)));
    }

    @Test
    void aCancelledTransferIsNeverSent() {
        LeadershipTransfer transfer = transfer(2);
        assertTrue(transfer.abandon());
        assertRefused(run(transfer));
        assertEquals(List.of(), etcd.log);
    }

    private LeadershipTransfer transfer(int to) {
        return new LeadershipTransfer(etcd.context(), etcd.list().get(to - 1), etcd.view(), endpoint(1));
    }
}
