package io.etcdaws.membership.change;

import static io.etcdaws.membership.change.ChangeAttempt.LONGER_THAN_AN_ELECTION;
import static io.etcdaws.platform.etcd.client.FakeEtcd.failure;
import static io.etcdaws.platform.etcd.client.FakeEtcd.voter;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.OneThread;
import io.etcdaws.membership.change.ChangeOutcome.Changed;
import io.etcdaws.membership.change.ChangeOutcome.Refused;
import io.etcdaws.membership.change.ChangeOutcome.Uncertain;
import io.etcdaws.membership.change.MembershipChanger.Apply;
import io.etcdaws.membership.change.MembershipChanger.TransferLeadership;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.client.FakeEtcd;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MembershipChangerTest {
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LONGEST = Duration.ofSeconds(53);

    private final ManualTime time = ManualTime.get(OneThread.KIT.system());
    private final TestProbe<ChangeOutcome> caller = OneThread.KIT.createTestProbe();
    private final FakeEtcd etcd = new FakeEtcd(3);
    private final ActorRef<MembershipChanger.Command> changer =
            OneThread.KIT.spawn(MembershipChanger.create(etcd, "me", CHANGE_TIMEOUT));

    @Test
    void repliesHowTheChangeEndedAndTakesTheNext() {
        assertInstanceOf(Changed.class, ask(removal(3)));
        assertInstanceOf(Changed.class, ask(removal(2)));
        time.timePasses(LONGEST);
        caller.expectNoMessage(Duration.ZERO);
    }

    @Test
    void releasesTheLockThatItsEarlierChangeLeft() {
        etcd.unlockFailure = failure(Kind.TIMED_OUT);
        assertInstanceOf(Changed.class, ask(removal(3)));
        etcd.unlockFailure = Optional.empty();
        assertInstanceOf(Changed.class, ask(removal(2)));
    }

    @Test
    void leavesTheLockOfAnotherProcessOfTheSameName() {
        etcd.lockHolder = Optional.of("me");
        assertInstanceOf(ChangeOutcome.Locked.class, ask(removal(3)));
        assertFalse(etcd.log.contains("10.0.0.1 unlock"));
    }

    @Test
    void waitsForAnElectionBeforeItReadsBack() {
        etcd.changeFailure = failure(Kind.TIMED_OUT);
        changer.tell(removal(3));
        time.expectNoMessageFor(LONGER_THAN_AN_ELECTION.minusMillis(100), caller);
        time.timePasses(Duration.ofMillis(100));
        assertInstanceOf(Changed.class, caller.receiveMessage());
    }

    @Test
    void transfersTheLeadershipAndRepliesHowThatEnded() {
        assertInstanceOf(Changed.class, ask(transfer()));
        assertFalse(etcd.log.contains("10.0.0.1 lock"));
    }

    private TransferLeadership transfer() {
        return new TransferLeadership(voter(2), etcd.view(), FakeEtcd.endpoint(1), caller.ref());
    }

    @Test
    void makesOneChangeOrTransferAtATime() {
        etcd.hangsAt = "lock";
        changer.tell(removal(3));
        Refused second = assertInstanceOf(Refused.class, ask(removal(2)));
        assertFalse(second.permanent());
        assertInstanceOf(Refused.class, ask(transfer()));
    }

    @Test
    void givesUpAtItsDeadlineBeforeAnythingWasSent() {
        etcd.hangsAt = "lock";
        changer.tell(removal(3));
        time.expectNoMessageFor(LONGEST.minusMillis(1), caller);
        time.timePasses(Duration.ofMillis(1));
        assertInstanceOf(Refused.class, caller.receiveMessage());
        etcd.gate.complete(true);
        assertTrue(etcd.log.contains("10.0.0.1 unlock"));
        assertFalse(etcd.log.contains("10.0.0.1 remove m3"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void isUncertainAtItsDeadlineAfterItWasSent(boolean transfer) {
        etcd.hangsAt = "change";
        changer.tell(transfer ? transfer() : removal(3));
        time.timePasses(LONGEST);
        assertInstanceOf(Uncertain.class, caller.receiveMessage());
    }

    @Test
    void givesUpWhenItIsStopped() {
        etcd.hangsAt = "lock";
        changer.tell(removal(3));
        OneThread.KIT.stop(changer);
        etcd.gate.complete(true);
        assertTrue(etcd.log.contains("10.0.0.1 unlock"));
        assertFalse(etcd.log.contains("10.0.0.1 remove m3"));
    }

    private Apply removal(int number) {
        return new Apply(new Remove(voter(number)), etcd.view(), etcd.voters(), caller.ref());
    }

    private ChangeOutcome ask(MembershipChanger.Command request) {
        changer.tell(request);
        return caller.receiveMessage();
    }
}
