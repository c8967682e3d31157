package io.etcdaws.membership.round;

import static io.etcdaws.Samples.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.GroupScanner.Scan;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.rules.Lines;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.aws.AwsFailures;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node with data of its own decides before it has asked any member. */
final class OwnDataTest extends ReconcilerFixture {
    private static final DataDirectory OWN = DataDirectory.of(new MemberId(1), new ClusterId(0xc1));

    @BeforeEach
    void hasData() {
        files.data = OWN.writtenOn(SELF.id());
        files.peersFile = Optional.of(Samples.PEERS_FILE);
    }

    @Test
    void startsWithoutAskingAnyMember() {
        startWithTag("c1");
        assertDone();
        assertEquals(0, files.examinations, "a usual start must not read the database");
    }

    @Test
    void startsIfAwsRefusesToAnswer() {
        start();
        scanFails(Kind.UNREACHABLE);
        assertDone();
    }

    @Test
    void startsAfterThreeSecondsIfNobodyAnswers() {
        files.machine = Optional.of(SELF.id());
        spawn(Mode.ONCE);
        pass(Duration.ofSeconds(3));
        assertDone();
    }

    @Test
    void startsIfTheMetadataTookAllOfTheThreeSeconds() {
        spawn(Mode.ONCE);
        clock.forward(Duration.ofSeconds(4));
        identified();
        assertDone();
    }

    @Test
    void aRoundIgnoresALateAnswerToTheBriefScan() {
        start(Mode.PERIODIC);
        Scan brief = aws.expectMessageClass(Scan.class);
        pass(Duration.ofSeconds(3));
        pass(INTERVAL);
        identified();
        aws.expectMessageClass(Scan.class);
        brief.replyTo().tell(new GroupScanner.Scanned(ALONE, clock.now()));
        assertEquals(List.of(), etcd.asked);
    }

    @Test
    void periodicModeAlsoSettlesIfAwsRefusesToAnswer() {
        start(Mode.PERIODIC);
        scanFails(Kind.UNREACHABLE);
        assertTrue(rounds.getFirst().settled());
    }

    @Test
    void writesAFileThatFitsIfTheAddressHasChanged() {
        files.peersFile = Optional.of(Samples.PEERS_FILE.replace("10.0.0.1", "10.0.0.99"));
        startWithTag("c1");
        PeersFileWriter.Write write = writer.expectMessageClass(PeersFileWriter.Write.class);
        assertEquals(
                "i-0000000a=http://10.0.0.1:2380",
                write.cluster().entries().getFirst().toString());
        write.replyTo().tell(WRITTEN);
        assertDone();
    }

    @Test
    void refusesACopyOfAnotherNodesData() {
        files.data = OWN.writtenOn(new InstanceId("i-0000000f"));
        startWithTag("c1");
        assertEnded(ExitCode.REFUSED, "copied from instance i-0000000f");
        assertEquals(List.of(), files.done);
    }

    @Test
    void asksTheMembersIfNothingOnTheDiskSaysWhoseDataItIs() {
        files.data = OWN;
        files.peersFile = Optional.of(Samples.PEERS_FILE.replace("i-0000000a", "i-0000000f"));
        startWithTag("c1");
        metadata.expectMessageClass(MetadataReader.Read.class);
    }

    @Test
    void asksThePeersIfTheTagSaysThatItsClusterWasReplaced() {
        startWithTag("c2 replaces c1");
        identified();
        scanFails(Kind.UNREACHABLE);
        assertEquals(ExitCode.AWS, outcomes.getFirst().exitCode());
    }

    @Test
    void asksThePeersAfterAnEarlyExitButStillStartsWithoutAws() {
        files.etcdEndedEarly = true;
        startWithTag("c1");
        identified();
        scanFails(Kind.UNREACHABLE);
        assertDone();
        assertEquals(List.of(1, 1), List.of(files.trials, files.examinations));
    }

    @Test
    void afterAnEarlyExitItDoesNotStartAtTheTimeout() {
        files.etcdEndedEarly = true;
        start();
        pass(Duration.ofSeconds(3));
        identified();
        pass(TIMEOUT);
        assertEnded(ExitCode.AWS, "AWS did not answer");
        assertEquals(List.of(), files.done);
    }

    @Test
    void theTagOfTheRoundBeatsALateAnswerToTheBriefScan() {
        files.etcdEndedEarly = true;
        start();
        Scan brief = aws.expectMessageClass(Scan.class);
        pass(Duration.ofSeconds(3));
        identified();
        brief.replyTo().tell(new GroupScanner.Scanned(ALONE, clock.now()));
        scanned(
                new ScalingGroup("etcd", 1, ALONE.instances(), Optional.of(ClusterTag.parse("c2 replaces c1"))),
                Depth.TAG);
        scanFails(Kind.UNREACHABLE);
        assertEnded(ExitCode.AWS, "it is UNREACHABLE");
        assertEquals(List.of(), files.done);
    }

    @Test
    void aTimeoutDuringTheStartNamesWhatTookTheTime() {
        files.peersFile = Optional.of(Samples.PEERS_FILE.replace("10.0.0.1", "10.0.0.99"));
        startWithTag("c1");
        pass(TIMEOUT);
        assertEnded(ExitCode.TIMED_OUT, "still writing the peers file");
    }

    @Test
    void aShortLogDoesNotStartWithoutAwsEither() {
        files.hasShortLog = true;
        var flaw = OWN.identity()
                .map(own -> new StoppedEtcdExamination.Flaw(
                        StoppedEtcdExamination.Flaw.Kind.SHORT_LOG, own, List.of("a gap")));
        files.found = new StoppedEtcdExamination(
                flaw,
                Optional.empty(),
                Optional.empty(),
                true,
                Optional.empty(),
                Optional.empty(),
                new StoppedEtcdExamination.Notes(0, false, Optional.empty(), false),
                OptionalLong.empty());
        startWithTag("c1");
        identified();
        scanFails(Kind.UNREACHABLE);
        assertEquals(ExitCode.AWS, outcomes.getFirst().exitCode());
    }

    @Test
    void damagedDataStillStartsIfAwsKeepsFailingToTagTheGroup() {
        files.etcdEndedEarly = true;
        files.found = StoppedEtcdExamination.NONE.orElse(
                OWN.identity().map(own -> StoppedEtcdExamination.Flaw.damage(own, "a hole")));
        etcd.answer(1, new PeerState.NotServing());
        start();
        scanned(ALONE);
        identified();
        for (int attempt = 0; attempt < 4; attempt++) {
            scanned(ALONE);
            groupActions.asked("record c1").completeExceptionally(AwsFailures.passing("tag"));
            pass(Duration.ofSeconds(2));
        }
        scanned(ALONE);
        assertDone();
    }

    @Test
    void doesNotStartWithoutARoundWhileTheGroupShutsDown() {
        start();
        scanned(new ScalingGroup("etcd", 0, ALONE.instances(), Optional.of(ClusterTag.parse("c1"))));

        assertEquals(List.of(), files.done);
    }

    @Test
    void keepsDataThatIsNewerThanARestoreMayReplaceAndSaysSoInTheTag() {
        String tag = "restoring c2 on i-0000000b replaces c1 c1@50";
        files.stoppedRevision = OptionalLong.of(51);
        etcd.answer(1, new PeerState.NotServing());
        etcd.answer(2, new PeerState.NotServing());
        startWithTag(tag);
        identified();

        scanned(new ScalingGroup("etcd", 2, PAIR.instances(), Optional.of(ClusterTag.parse(tag))));

        assertFalse(groupActions.asked("record " + tag + "@i-0000000a").isDone());
        assertEquals(List.of(), files.done);
    }

    @ParameterizedTest
    @CsvSource({"empty, true", "empty ran-as a, false"})
    void withoutItsDataAMemberStartsBesideNoQuorumOnlyIfItHasNeverRunHere(String data, boolean starts) {
        groupActions.acceptsTags = true;
        files.data = DataDirectory.EMPTY;
        files.found = Lines.data(data).examination();
        List<Member> outdated = List.of(Lines.member("a never-started"), Samples.B, Samples.C);
        etcd.answer(1, new PeerState.NotServing());
        etcd.answer(2, Samples.serving(Samples.CLUSTER, Samples.B.id(), outdated, Optional.empty(), false, false));
        etcd.answer(3, new PeerState.NotServing());

        start(THREE);

        if (starts) {
            writer.expectMessageClass(PeersFileWriter.Write.class);
        } else {
            writer.expectNoMessage(Duration.ZERO);
            assertEquals(List.of(), files.done);
        }
    }

    @Test
    void waitsWhileAnotherRunOnThisMachineDecides() {
        files.data = DataDirectory.EMPTY;
        files.lockedByAnother = true;
        start();
        aws.expectNoMessage(Duration.ZERO);
        files.lockedByAnother = false;
        pass(PAUSES.getFirst());
        scanned(ALONE);
    }

    @Test
    void refusesAForcedStartBesideAWorkingClusterWithoutAwsAndOnlyAfterThatIsNoted() {
        files.peersFile = Optional.of(Samples.PEERS_FILE.replace("2380", "2380,i-0000000b=http://10.0.0.2:2380"));
        files.data = DataDirectory.of(Samples.A.id(), Samples.CLUSTER);
        files.nextStart = NextEtcdStart.of(EtcdOptions.of(List.of("--force-new-cluster"), Map.of(), true), 0);
        List<Runnable> writes = new ArrayList<>();
        spawn(Mode.ONCE);
        disk = writes::add;
        etcd.answer(1, new PeerState.NotServing());
        etcd.answer(2, Samples.serving(2, Samples.B, Samples.A, Samples.C));

        assertEquals(List.of(), outcomes);
        writes.forEach(Runnable::run);

        assertEquals(List.of("forced start noted for " + Samples.CLUSTER), files.done);
        assertEnded(ExitCode.REFUSED, "--force-new-cluster");
        metadata.expectNoMessage(Duration.ZERO);
    }

    @Test
    void theMetadataAndAwsShareOneLimit() {
        spawn(Mode.ONCE);
        pass(Duration.ofSeconds(2));
        identified();
        assertEquals(List.of(), outcomes);
        pass(Duration.ofSeconds(1));
        assertDone();
    }

    @Test
    void lateMetadataStartsNoScanBesideTheRound() {
        spawn(Mode.ONCE);
        pass(Duration.ofSeconds(3));
        identified();
        aws.expectNoMessage(Duration.ZERO);
    }

    private void startWithTag(String tag) {
        start();
        scanned(new ScalingGroup("etcd", 1, ALONE.instances(), Optional.of(ClusterTag.parse(tag))), Depth.BRIEF);
    }

    private void assertDone() {
        assertEquals(ExitCode.DONE, outcomes.getFirst().exitCode());
        assertEquals(List.of("claimed for i-0000000a", "start allowed"), files.done);
    }
}
