package io.etcdaws.membership.round;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.SELF;
import static io.etcdaws.Samples.instance;
import static io.etcdaws.Samples.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.GroupScanner.LookUp;
import io.etcdaws.membership.observe.GroupScanner.LookedUp;
import io.etcdaws.membership.peersfile.OnChangeCommandRunner;
import io.etcdaws.membership.report.MemberJson;
import io.etcdaws.membership.report.MembershipAuditRecord;
import io.etcdaws.membership.rules.ConditionDetector;
import io.etcdaws.membership.rules.comparison.Comparisons;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.membership.rules.decision.Decision.Converged;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.InitialCluster.State;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.aws.AwsFailures;
import io.etcdaws.platform.aws.GroupSource.Instances;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Tests that periodic mode keeps running rounds, even after failures. */
class PeriodicReconcilerTest extends PeriodicFixture {
    @Test
    void writesThePeersFileBeforeItAppliesPeriodicRules() {
        start(Mode.PERIODIC, THREE_TAGGED);
        fileIsUnchanged();
        assertTrue(last().settled());
        assertFalse(last().converged());
        scannedAfter(PAUSES.getLast(), THREE_TAGGED);
        fileIsUnchanged();
        assertTrue(last().decision().orElseThrow() instanceof Converged);
    }

    @Test
    void removesADeadMemberAndLooksAgainAtOnce() {
        converged();
        etcd.answer(3, new NotServing());
        scannedLater(THIRD_TERMINATED);
        var apply = expectCheckAndChange();
        assertEquals(new Remove(C), apply.change());
        etcd.answer(1, serving(1, A, B));
        etcd.answer(2, serving(2, A, B));
        clock.setMachine(Duration.ofDays(365));
        apply.replyTo().tell(new ChangeOutcome.Changed(List.of(A, B), "removed"));
        scanned(tagged(2, instance(1), instance(2)));
        assertEquals(1, audits.size());
        MembershipAuditRecord audit = audits.getFirst();
        assertEquals("2027", audit.at().toString().substring(0, 4));
        assertEquals(List.of(A, B, C), audit.before());
        assertEquals(
                List.of(A.id().toString(), B.id().toString()),
                audit.asJson().after().stream().map(MemberJson::id).toList());
        assertEquals(SELF, audit.who());
    }

    @Test
    void aRoundThatFailsIsReportedAndTheNextStartsFromScratch() {
        converged();
        pass(INTERVAL);
        scanFails(Kind.THROTTLED);
        assertTrue(last().failed());
        assertTrue(last().result().contains("THROTTLED"));
        expectPause(Duration.ofSeconds(2));
        scanFails(Kind.UNREACHABLE);
        expectPause(Duration.ofSeconds(3));
        scanned(THREE_TAGGED, Depth.FULL);
        fileIsUnchanged();
        assertTrue(last().converged());
        expectPause(INTERVAL);
    }

    @Test
    void keepsRunningIfTheGroupIsMissing() {
        start(Mode.PERIODIC);
        scanFails(Kind.NOT_IN_GROUP);
        pass(CONFIRM_AFTER.multipliedBy(2));
        scanFails(Kind.NOT_IN_GROUP);
        assertEquals(List.of(), outcomes);
    }

    @Test
    void metadataThatCannotBeReadAreReadAgain() {
        spawn(Mode.PERIODIC);
        metadataFails();
        pass(Duration.ofSeconds(2));
        identified();
        scanned(THREE_TAGGED);
    }

    @Test
    void aFileThatCannotBeUsedIsReadAgain() {
        converged();
        files.unusable = Optional.of("client.pem holds no certificate");
        pass(INTERVAL);
        assertTrue(last().result().contains("client.pem"));
        files.unusable = Optional.empty();
        pass(Duration.ofSeconds(2));
        scanned(THREE_TAGGED);
    }

    @Test
    void aCertificateThatExpiresSoonIsACondition() {
        Instant expiry = Instant.parse("2026-12-24T00:00:00Z");
        assertEquals(
                Optional.empty(),
                ConditionDetector.ofCertificates("node.pem", expiry, expiry.minus(Duration.ofDays(22))));
        files.expiring = ConditionDetector.ofCertificates("node.pem", expiry, expiry.minus(Duration.ofDays(20)));
        converged();
        assertTrue(last().conditions().containsAll(files.expiring.stream().toList()));
        assertEquals(
                Finding.Kind.CERTIFICATE_EXPIRES, files.expiring.orElseThrow().kind());
    }

    @Test
    void aPeersFileThatCannotBeWrittenIsTriedAgain() {
        start(Mode.PERIODIC, THREE_TAGGED);
        expectWrite(State.NEW).replyTo().tell(DISK_FULL);
        assertFalse(last().settled());
        scannedAfter(Duration.ofSeconds(2), THREE_TAGGED);
        fileIsUnchanged();
        assertTrue(last().settled());
    }

    @Test
    void keepsRunningAfterRefusals() {
        converged();
        etcd.answer(3, new NotServing());
        scannedLater(THIRD_TERMINATED);
        for (int refusal = 0; refusal < 2 * REFUSALS; refusal++) {
            changeEnds(new ChangeOutcome.Refused("unhealthy cluster", false));
            scannedLater(THIRD_TERMINATED);
        }
        assertEquals(List.of(), outcomes);
    }

    /** etcd starts right after its peers file is written. That must not be mistaken for data loss. */
    @Test
    void anEtcdThatStartsDuringTheRoundHasNotLostItsData() {
        etcd.answer(1, new NotServing());
        files.data = DataDirectory.EMPTY;
        start(Mode.PERIODIC);
        files.data = DataDirectory.UNIDENTIFIED;
        scanned(THREE_TAGGED);
        fileIsUnchanged();
        changer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void aGroupThatLosesTwoAtOnceIsLookedUpAndNotTrusted() {
        converged();
        scannedLater(tagged(1, instance(1)));
        LookUp lookUp = aws.expectMessageClass(LookUp.class);
        assertEquals(2, lookUp.ids().size());
        var running = Map.of(instance(2).id(), instance(2), instance(3).id(), instance(3));
        lookUp.replyTo().tell(new LookedUp(new Instances(running, Map.of()), Samples.M0));
        Wait wait = (Wait) last().decision().orElseThrow();
        assertTrue(wait.waitingFor().contains("i-0000000b"), wait.toString());
        changer.expectNoMessage(Duration.ZERO);
        writer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void triesARefusedTagAgainAndReportsWhyUntilThen() {
        start(Mode.PERIODIC, THREE);
        fileIsUnchanged();
        scannedLater(THREE);
        groupActions.asked("record c1").completeExceptionally(AwsFailures.of(Kind.DENIED, "not allowed"));
        assertFalse(last().failed());
        scannedLater(THREE);
        fileIsUnchanged();
        assertTrue(last().converged());
        groupActions.expectNone();
        assertTrue(hasCondition(Finding.Kind.TAG_REFUSED), last().conditions()::toString);
        assertTrue(last().conditions().toString().contains("not allowed"), last().conditions()::toString);

        scannedLater(THREE);
        scanned(THREE); // A status is not enough for an action.
        groupActions.asked("record c1").complete("tagged");
        scannedLater(THREE_TAGGED);
        fileIsUnchanged();
        assertFalse(hasCondition(Finding.Kind.TAG_REFUSED), last().conditions()::toString);
    }

    private boolean hasCondition(Finding.Kind kind) {
        return last().conditions().stream().anyMatch(it -> it.kind() == kind);
    }

    @Test
    void runsTheOperatorsCommandAfterTheFileHasChangedAndDoesNotWaitForIt() {
        withChangeCommand = true;
        start(Mode.PERIODIC, THREE_TAGGED);
        expectWrite(State.NEW).replyTo().tell(WRITTEN);
        changeCommand.expectMessageClass(OnChangeCommandRunner.Execute.class);
        scannedLater(THREE_TAGGED);
        fileIsUnchanged();
        changeCommand.expectNoMessage(Duration.ZERO);
    }

    @Test
    void theDecisionIsAComparisonAsLongAsTheVoteIsWithheld() {
        CompletableFuture<MemberDataComparison> comparison = new CompletableFuture<>();
        comparer = Optional.of((_, _) -> comparison.join());
        converged();
        Member learner = new Member(C.id(), C.name(), C.peerUrls(), C.clientUrls(), true);
        List<Member> members = List.of(A, B, learner);
        etcd.answer(1, serving(1, A, B, learner));
        etcd.answer(2, serving(2, A, B, learner));
        etcd.answer(3, serving(Samples.CLUSTER, C.id(), members, Optional.of(A.id()), true, true));
        scannedLater(THREE_TAGGED);
        // The round observes again, with full probes.
        scanned(THREE_TAGGED);
        assertEquals(
                "compare the members' data before a new vote",
                last().decision().orElseThrow().summary());
        changer.expectNoMessage(Duration.ZERO);
        comparison.complete(Comparisons.of(List.of(A, B), List.of()));
        Awaitility.await().untilAsserted(() -> {
            pass(Duration.ofMillis(1));
            scanned(THREE_TAGGED);
        });
        assertEquals(
                new MembershipChange.Promote(learner), expectCheckAndChange().change());
    }
}
