package io.etcdaws.reconcile;

import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.address;
import static io.etcdaws.Samples.endpoint;
import static io.etcdaws.Samples.member;
import static io.etcdaws.Samples.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.aws.AwsFailure.Kind;
import io.etcdaws.aws.GroupScanner.Depth;
import io.etcdaws.aws.MetadataReader;
import io.etcdaws.etcd.ChangeOutcome;
import io.etcdaws.etcd.MembershipChanger.Apply;
import io.etcdaws.membership.DataDirectory;
import io.etcdaws.membership.Decision.ChangeMembership;
import io.etcdaws.membership.Decision.Refuse;
import io.etcdaws.membership.Decision.Wait;
import io.etcdaws.membership.Decision.WritePeersFile;
import io.etcdaws.membership.Group;
import io.etcdaws.membership.InitialCluster.State;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MembershipChange.Add;
import io.etcdaws.membership.PeerState.NotServing;
import io.etcdaws.membership.PeerState.Rejected;
import io.etcdaws.membership.PeerUrl;
import io.etcdaws.peersfile.PeersFileWriter;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests whole runs and their outcomes. */
class ReconcilerTest extends ReconcilerFixture {
    @Test
    void writesThePeersFileAndIsDone() {
        Group group = asMember();
        ActorRef<Reconciler.Command> reconciler = start(group);
        told(State.NEW).replyTo().tell(WRITTEN);
        Outcome outcome = ended(ExitCode.DONE, WRITTEN.message());
        assertEquals(group, outcome.observation().orElseThrow().group());
        assertInstanceOf(WritePeersFile.class, outcome.decision().orElseThrow());
        writer.expectTerminated(reconciler);
    }

    @Test
    void isDoneIfTheFileIsUpToDate() {
        start(asMember());
        told(State.NEW).replyTo().tell(UNCHANGED);
        ended(ExitCode.DONE, UNCHANGED.message());
    }

    @Test
    void isDoneIfTheFileIsToStay() {
        files.data = DataDirectory.UNIDENTIFIED.writtenOn(Samples.SELF.id());
        files.peersFile = Optional.of(Samples.PEERS_FILE);
        start(alone());
        ended(ExitCode.DONE, "does not need to change");
        writer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void endsIfTheFileCannotBeWritten() {
        start(asMember());
        told(State.NEW).replyTo().tell(DISK_FULL);
        ended(ExitCode.PEERS_FILE, "the disk is full");
    }

    @Test
    void addsThisNodeThenLooksAgainThenWritesWhatItSees() {
        Group group = asJoiner();
        start(group);
        Apply apply = applied();
        assertEquals(new Add(PeerUrl.parse("http://10.0.0.1:2380"), false), apply.change());
        assertEquals(List.of(B, C), apply.basis().members());
        assertEquals(List.of(endpoint(address(3)), endpoint(address(2))), apply.via(), "the leader first");
        writer.expectNoMessage(Duration.ZERO);

        Member added = member(9, "", "http://10.0.0.1:2380");
        etcd.answer(2, serving(2, C, B, added));
        etcd.answer(3, serving(3, C, B, added));
        apply.replyTo().tell(new ChangeOutcome.Changed(List.of(B, C, added), "added"));

        scanned(group);
        PeersFileWriter.Write write = told(State.EXISTING);
        assertEquals(3, write.cluster().entries().size());
        write.replyTo().tell(WRITTEN);
        ended(ExitCode.DONE, "wrote");
        changer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void formsAClusterOnceTheGroupWasTheSameForLongEnough() {
        Group group = alone();
        start(group);
        pass(STABLE_MARGIN);
        scanned(group);
        told(State.NEW).replyTo().tell(WRITTEN);
        ended(ExitCode.DONE, "wrote");
    }

    @Test
    void endsIfTheMetadataCannotBeRead() {
        spawn(Mode.ONCE);
        metadata.expectMessageClass(MetadataReader.Read.class)
                .replyTo()
                .tell(new MetadataReader.MetadataFailed("no token"));
        ended(ExitCode.METADATA, "no token");
        aws.expectNoMessage(Duration.ZERO);
    }

    @Test
    void endsIfAFileThatTheConfigurationNamesCannotBeUsed() {
        files.unusable = Optional.of("ca.pem holds no certificate");
        start();
        ended(ExitCode.CONFIGURATION, "ca.pem holds no certificate");
        aws.expectNoMessage(Duration.ZERO);
    }

    @Test
    void anUnforeseenFailureToReadFilesIsABug() {
        files.unforeseen = true;
        spawn(Mode.ONCE);
        ended(ExitCode.BUG, "unforeseen");
    }

    @Test
    void aRoundThatBreaksIsABug() {
        endpoints = address -> {
            throw new IllegalStateException("unforeseen");
        };
        start(ALONE);
        ended(ExitCode.BUG, "unforeseen");
    }

    @Test
    void aChangerThatBreaksIsABug() {
        breakingChanger = true;
        start(asJoiner());
        canBeWritten();
        ended(ExitCode.BUG, "unforeseen");
    }

    @Test
    void aPartThatStopsByItselfIsABug() {
        start();
        aws.stop();
        // The actor system reports the termination on its own thread.
        Awaitility.await().until(() -> !outcomes.isEmpty());
        ended(ExitCode.BUG, "stopped unexpectedly");
    }

    @ParameterizedTest
    @CsvSource({
        "DENIED, AWS",
        "THROTTLED, AWS",
        "UNREACHABLE, AWS",
        "NO_CREDENTIALS, AWS",
        "OTHER, AWS",
        "AMBIGUOUS, GROUP"
    })
    void endsIfAwsDoesNotTellTheGroup(Kind kind, ExitCode exitCode) {
        start();
        scanFails(kind);
        ended(exitCode, "it is " + kind);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_IN_GROUP", "NOT_FOUND"})
    void endsIfThisInstanceIsInNoGroupForLongEnough(Kind kind) {
        start();
        scanFails(kind);
        pass(CONFIRM_AFTER.minusMillis(1));
        scanFails(kind);
        assertEquals(List.of(), outcomes);
        pass(Duration.ofSeconds(1));
        scanFails(kind);
        ended(ExitCode.GROUP, "it is " + kind);
    }

    @Test
    void anInstanceThatItsGroupShowsInBetweenIsNotMissing() {
        Group group = halfAGroup();
        start();
        scanFails(Kind.NOT_IN_GROUP);
        pass(CONFIRM_AFTER.dividedBy(2));
        scanned(group);
        pass(CONFIRM_AFTER.dividedBy(2));
        scanFails(Kind.NOT_IN_GROUP);
        pass(CONFIRM_AFTER.minusMillis(1));
        scanFails(Kind.NOT_IN_GROUP);
        assertEquals(List.of(), outcomes);
    }

    @Test
    void endsIfGoingOnWouldRiskData() {
        files.data = DataDirectory.UNIDENTIFIED;
        files.etcdEndedEarly = true;
        Group group = asJoiner();
        start();
        scanned(group, Depth.BRIEF);
        identified();
        scanned(group);
        Outcome outcome = ended(ExitCode.REFUSED, "move etcd's member directory");
        assertInstanceOf(Refuse.class, outcome.decision().orElseThrow());
        changer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void timesOutWhileOthersAreWaitedFor() {
        start(halfAGroup());
        pass(TIMEOUT.minusMillis(1));
        assertEquals(List.of(), outcomes);
        pass(Duration.ofMillis(1));
        Outcome outcome = ended(ExitCode.TIMED_OUT, "a new cluster needs all instances");
        assertInstanceOf(Wait.class, outcome.decision().orElseThrow());
    }

    @Test
    void refusesAtTheEndWhatWouldBeUnsafe() {
        etcd.answer(1, new NotServing());
        etcd.answer(2, new Rejected("certificate required"));
        start(PAIR);
        assertEquals(List.of(), outcomes);
        pass(TIMEOUT);
        ended(ExitCode.REFUSED, "certificate required");
        assertTrue(
                outcomes.get(0).message().contains("To fix: correct etcd.tls"),
                outcomes.get(0).message());
    }

    @Test
    void timesOutBeforeTheMetadataWereRead() {
        spawn(Mode.ONCE);
        pass(TIMEOUT);
        ended(ExitCode.METADATA, "cannot be read");
    }

    @Test
    void timesOutWhileTheMembershipIsChanged() {
        start(asJoiner());
        canBeWritten();
        pass(TIMEOUT);
        ended(ExitCode.TIMED_OUT, "asking etcd to add http://10.0.0.1:2380");
    }

    @Test
    void aPlanIsMadeAndNothingChanged() {
        start(Mode.PLAN, asJoiner());
        Outcome outcome = ended(ExitCode.DONE, "planned: add http://10.0.0.1:2380");
        assertInstanceOf(ChangeMembership.class, outcome.decision().orElseThrow());
        changer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void aPlanWritesNothing() {
        start(Mode.PLAN, asMember());
        ended(ExitCode.DONE, "planned: write the peers file with 2 members");
        writer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void aPlanWaitsIfOnlyTimeMustPass() {
        Group group = alone();
        start(Mode.PLAN, group);
        assertEquals(List.of(), outcomes);
        pass(STABLE_MARGIN);
        scanned(group);
        ended(ExitCode.DONE, "planned: write the peers file with 1 member");
        writer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void aPlanDoesNotWaitForOthers() {
        start(Mode.PLAN, halfAGroup());
        ended(ExitCode.DONE, "planned: wait for the group to reach its desired capacity");
    }

    @Test
    void aPlanThatTimesOutShowsItsLastDecision() {
        start(Mode.PLAN, alone());
        pass(TIMEOUT);
        ended(ExitCode.DONE, "planned: wait for the group to stay unchanged");
    }

    @Test
    void endsOnceWhateverComesLater() {
        ActorRef<Reconciler.Command> reconciler = start(asMember());
        PeersFileWriter.Write write = told(State.NEW);
        write.replyTo().tell(WRITTEN);
        writer.expectTerminated(reconciler);
        write.replyTo().tell(DISK_FULL);
        pass(TIMEOUT);
        ended(ExitCode.DONE, "wrote");
    }

    @Test
    void endsOnceIfTheTimeIsUpBeforeAnAnswer() {
        ActorRef<Reconciler.Command> reconciler = start(asMember());
        PeersFileWriter.Write write = told(State.NEW);
        pass(TIMEOUT);
        writer.expectTerminated(reconciler);
        write.replyTo().tell(WRITTEN);
        ended(ExitCode.TIMED_OUT, "writing the peers file");
    }

    @Test
    void aChangeIsNotMadeIfTheFileCouldNotBeWrittenAfterwards() {
        start(asJoiner());
        writer.expectMessageClass(PeersFileWriter.Check.class).replyTo().tell(DISK_FULL);
        changer.expectNoMessage(Duration.ZERO);
        ended(ExitCode.PEERS_FILE, "the disk is full");
    }
}
