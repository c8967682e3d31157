package io.etcdaws.membership.round;

import static io.etcdaws.Samples.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.OneThread;
import io.etcdaws.Samples;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.rules.Lines;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the evidence for a start with own data arrives in time, whoever stays silent. */
class OwnDataEvidenceCollectorTest extends ActorFixture {
    private static final Duration LIMIT = Duration.ofSeconds(3);

    private final TestProbe<OwnDataEvidenceCollector.Report> reports = OneThread.KIT.createTestProbe();

    @BeforeEach
    void hasData() {
        files.data = Lines.data("member 1 of c1 written-on a");
        files.peersFile = Optional.of(Samples.PEERS_FILE);
    }

    private void begin() {
        spawn(OwnDataEvidenceCollector.create(ports(Mode.ONCE), metadata.ref(), aws.ref(), progress, reports.ref()));
    }

    private void expectReport(Optional<LocalNode> self, Optional<ScalingGroup> group) {
        reports.expectMessage(
                new OwnDataEvidenceCollector.Collected(new OwnDataEvidence(files.inspect(), group), self));
    }

    @Test
    void asksNobodyWithoutData() {
        files.data = DataDirectory.EMPTY;
        begin();
        expectReport(Optional.empty(), Optional.empty());
        metadata.expectNoMessage(Duration.ZERO);
    }

    @Test
    void refusesAForcedStartBesideAWorkingClusterOnlyAfterThatIsNoted() {
        files.peersFile = Optional.of("""
            ETCD_INITIAL_CLUSTER_STATE=existing
            ETCD_NAME=i-0000000a
            ETCD_INITIAL_CLUSTER="i-0000000a=http://10.0.0.1:2380,i-0000000b=http://10.0.0.2:2380"
            """);
        files.data = DataDirectory.of(Samples.A.id(), Samples.CLUSTER);
        files.nextStart = NextEtcdStart.of(EtcdOptions.of(List.of("--force-new-cluster"), Map.of(), true), 0);
        List<Runnable> writes = new ArrayList<>();
        begin();
        disk = writes::add;

        etcd.answer(1, new PeerState.NotServing());
        etcd.answer(2, Samples.serving(2, Samples.B, Samples.A, Samples.C));

        reports.expectNoMessage(Duration.ZERO);
        writes.forEach(Runnable::run);
        assertEquals(List.of("forced start noted for " + Samples.CLUSTER), files.done);
        reports.expectMessageClass(OwnDataEvidenceCollector.Refused.class);
    }

    @Test
    void reportsTheNodeAndTheGroupOnce() {
        begin();
        identified();
        scanned(ALONE, GroupScanner.Depth.BRIEF);
        expectReport(Optional.of(SELF), Optional.of(ALONE));
        pass(LIMIT);
        reports.expectNoMessage(Duration.ZERO);
    }

    @Test
    void reportsInTimeWithoutTheMetadataAndIgnoresItAfterwards() {
        begin();
        pass(LIMIT);
        expectReport(Optional.empty(), Optional.empty());
        identified();
        aws.expectNoMessage(Duration.ZERO);
    }

    @Test
    void theMetadataAndAwsShareOneLimitAndALateGroupIsPassedOn() {
        begin();
        pass(LIMIT.minusSeconds(1));
        identified();
        pass(Duration.ofSeconds(1));
        expectReport(Optional.of(SELF), Optional.empty());
        scanned(ALONE);
        reports.expectMessage(new OwnDataEvidenceCollector.LateGroup(ALONE));
    }
}
