package io.etcdaws.membership.round;

import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.address;
import static io.etcdaws.Samples.endpoint;
import static io.etcdaws.Samples.member;
import static io.etcdaws.Samples.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.etcdaws.Samples;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.change.MembershipChanger.Apply;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.peersfile.OnChangeCommandRunner;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.initial.BootstrapIdCalculator;
import io.etcdaws.membership.rules.initial.InitialClusterBuilder;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Rejected;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.InitialCluster.State;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.config.OnChangeCommand;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests whole runs and their outcomes. */
class ReconcilerTest extends ReconcilerFixture {
    @BeforeEach
    void acceptTags() {
        groupActions.acceptsTags = true;
    }

    @Test
    void writesThePeersFileAndEndsOnceWhateverComesLater() {
        ScalingGroup group = asMember();
        ActorRef<Reconciler.Command> reconciler = start(group);
        PeersFileWriter.Write write = expectWrite(State.NEW);
        write.replyTo().tell(WRITTEN);
        writer.expectTerminated(reconciler);
        write.replyTo().tell(DISK_FULL);
        pass(TIMEOUT);
        RunResult outcome = assertEnded(ExitCode.DONE, WRITTEN.message());
        assertEquals(group, outcome.observation().orElseThrow().group());
        assertInstanceOf(WritePeersFile.class, outcome.decision().orElseThrow());
    }

    @Test
    void endsWhenTheOperatorsCommandHasEnded() {
        withChangeCommand = true;
        start(asMember());
        expectWrite(State.NEW).replyTo().tell(WRITTEN);
        OnChangeCommandRunner.Execute run = changeCommand.expectMessageClass(OnChangeCommandRunner.Execute.class);
        assertEquals(List.of(), outcomes);
        run.replyTo().tell(new OnChangeCommand.Result(false, "reload failed"));
        assertEnded(ExitCode.DONE, "wrote");
    }

    @ParameterizedTest
    @CsvSource({"UNCHANGED, DONE", "FAILED, PEERS_FILE"})
    void endsWithTheResultOfTheWriter(PeersFileWriter.Status status, ExitCode exitCode) {
        start(asMember());
        expectWrite(State.NEW).replyTo().tell(new PeersFileWriter.Result(status, "it is " + status));
        assertEnded(exitCode, "it is " + status);
    }

    @Test
    void isDoneIfTheFileIsToStay() {
        files.data = DataDirectory.UNIDENTIFIED.writtenOn(Samples.SELF.id());
        files.peersFile = Optional.of(Samples.PEERS_FILE);
        start(alone());
        assertEnded(ExitCode.DONE, "does not need to change");
        writer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void addsThisNodeThenLooksAgainThenWritesWhatItSees() {
        ScalingGroup group = asJoiner();
        start(group);
        Apply apply = expectCheckAndChange();
        assertEquals(new Add(PeerUrl.parse("http://10.0.0.1:2380"), false), apply.change());
        assertEquals(List.of(B, C), apply.basis().members());
        assertEquals(List.of(endpoint(address(3)), endpoint(address(2))), apply.via(), "the leader first");
        writer.expectNoMessage(Duration.ZERO);

        Member added = member(9, "", "http://10.0.0.1:2380");
        etcd.answer(2, serving(2, C, B, added));
        etcd.answer(3, serving(3, C, B, added));
        apply.replyTo().tell(new ChangeOutcome.Changed(List.of(B, C, added), "added"));

        scanned(group);
        PeersFileWriter.Write write = expectWrite(State.EXISTING);
        assertEquals(3, write.cluster().entries().size());
        write.replyTo().tell(WRITTEN);
        assertEnded(ExitCode.DONE, "wrote");
        changer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void formsAClusterOnceTheGroupWasTheSameForLongEnough() {
        ScalingGroup group = alone();
        start(group);
        pass(STABLE_MARGIN);
        scanned(group);
        expectWrite(State.NEW).replyTo().tell(WRITTEN);
        assertEnded(ExitCode.DONE, "wrote");
    }

    @Test
    void formsNoClusterIfThisProcessHasSeenOneBeforeAReload() {
        seenEarlier = Optional.of(Samples.CLUSTER);
        ScalingGroup group = alone();
        start(group);
        pass(STABLE_MARGIN);
        scanned(group);
        assertEquals(2, rounds.size());
        writer.expectNoMessage(Duration.ZERO);
    }

    /** Only the wall clock goes on while the machine is suspended. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void observesAgainIfTheMachineWasSuspendedBeforeANewClusterStarts(boolean suspended) {
        ScalingGroup group = alone();
        start(group);
        pass(STABLE_MARGIN);
        scanned(group);

        clock.setMachine(suspended ? Duration.ofMinutes(1) : Duration.ofMinutes(-1));
        expectWrite(State.NEW).replyTo().tell(WRITTEN);

        assertEquals(!suspended, files.done.contains("start allowed"));
    }

    @Test
    void endsIfTheMetadataCannotBeRead() {
        spawn(Mode.ONCE);
        metadataFails();
        assertEnded(ExitCode.METADATA, "no token");
        aws.expectNoMessage(Duration.ZERO);
    }

    @Test
    void endsIfAFileThatTheConfigurationNamesCannotBeUsed() {
        files.unusable = Optional.of("ca.pem holds no certificate");
        start();
        assertEnded(ExitCode.CONFIGURATION, "ca.pem holds no certificate");
        aws.expectNoMessage(Duration.ZERO);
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
        assertEnded(exitCode, "it is " + kind);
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
        assertEnded(ExitCode.GROUP, "it is " + kind);
    }

    @Test
    void anInstanceThatItsGroupShowsInBetweenIsNotMissing() {
        ScalingGroup group = halfAGroup();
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
        ScalingGroup group = asJoiner();
        start();
        scanned(group, Depth.BRIEF);
        identified();
        scanned(group);
        RunResult outcome = assertEnded(ExitCode.REFUSED, "move etcd's member directory");
        assertInstanceOf(Refuse.class, outcome.decision().orElseThrow());
        changer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void timesOutWhileOthersAreWaitedFor() {
        start(halfAGroup());
        pass(TIMEOUT.minusMillis(1));
        assertEquals(List.of(), outcomes);
        pass(Duration.ofMillis(1));
        RunResult outcome = assertEnded(ExitCode.TIMED_OUT, "a new cluster needs all instances");
        assertInstanceOf(Wait.class, outcome.decision().orElseThrow());
    }

    @Test
    void refusesAtTheEndWhatWouldBeUnsafe() {
        etcd.answer(1, new NotServing());
        etcd.answer(2, new Rejected("certificate required"));
        start(PAIR);
        assertEquals(List.of(), outcomes);
        pass(TIMEOUT);
        assertEnded(ExitCode.REFUSED, "certificate required");
        assertEnded(ExitCode.REFUSED, "To fix: correct etcd.tls");
    }

    @Test
    void timesOutWhileTheMembershipIsChanged() {
        start(asJoiner());
        canBeWritten();
        pass(TIMEOUT);
        assertEnded(ExitCode.TIMED_OUT, "asking etcd to add http://10.0.0.1:2380");
    }

    @Test
    void aPlanIsMadeAndNothingChanged() {
        start(Mode.PLAN, asJoiner());
        RunResult outcome = assertEnded(ExitCode.DONE, "planned: add http://10.0.0.1:2380");
        assertInstanceOf(ChangeMembership.class, outcome.decision().orElseThrow());
        changer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void aPlanWritesNothing() {
        start(Mode.PLAN, asMember());
        assertEnded(ExitCode.DONE, "planned: write the peers file with 2 members");
        writer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void aPlanWaitsIfOnlyTimeMustPass() {
        ScalingGroup group = alone();
        start(Mode.PLAN, group);
        assertEquals(List.of(), outcomes);
        pass(STABLE_MARGIN);
        scanned(group);
        assertEnded(ExitCode.DONE, "planned: write the peers file with 1 member");
        writer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void aPlanDoesNotWaitForOthers() {
        start(Mode.PLAN, halfAGroup());
        assertEnded(ExitCode.DONE, "planned: wait for the group to reach its desired capacity");
    }

    @Test
    void aPlanThatTimesOutShowsItsLastDecision() {
        start(Mode.PLAN, alone());
        pass(TIMEOUT);
        assertEnded(ExitCode.DONE, "planned: wait for the group to stay unchanged");
    }

    @Test
    void beginsNoRoundWhileTheFileIsWrittenAndEndsOnceIfTheTimeIsUp() {
        ActorRef<Reconciler.Command> reconciler = start(asMember());
        PeersFileWriter.Write write = expectWrite(State.NEW);
        expectPause(TIMEOUT);
        writer.expectTerminated(reconciler);
        write.replyTo().tell(WRITTEN);
        assertEnded(ExitCode.TIMED_OUT, "writing the peers file");
    }

    @Test
    void aChangeIsNotMadeIfTheFileCouldNotBeWrittenAfterwards() {
        start(asJoiner());
        writer.expectMessageClass(PeersFileWriter.CheckWritable.class).replyTo().tell(DISK_FULL);
        changer.expectNoMessage(Duration.ZERO);
        assertEnded(ExitCode.PEERS_FILE, "the disk is full");
    }

    @Test
    void writesNoPeersFileForANewClusterUntilAwsHasAcceptedItsTag() {
        groupActions.acceptsTags = false;
        start(alone());
        pass(STABLE_MARGIN);
        scanned(ALONE);
        ClusterId founders = InitialClusterBuilder.idOf(new InitialCluster(
                State.NEW,
                "i-0000000a",
                List.of(new InitialCluster.Entry("i-0000000a", "http://10.0.0.1:2380")),
                BootstrapIdCalculator.token("etcd-cluster", List.of("i-0000000a"), Optional.empty()),
                false));
        var recorded = groupActions.asked("founders i-0000000a=10.0.0.1");
        assertEquals(List.of("founding noted"), files.done);
        groupActions.expectNone();
        recorded.complete("tagged");
        var tagged = groupActions.asked("record forming " + founders);
        writer.expectNoMessage(Duration.ZERO);

        tagged.complete("tagged");
        var marked = groupActions.asked("mark i-0000000a " + founders);
        writer.expectNoMessage(Duration.ZERO);
        marked.complete("tagged");

        expectWrite(State.NEW);
    }
}
