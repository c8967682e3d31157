package io.etcdaws.membership.round;

import static io.etcdaws.Samples.SELF;

import io.etcdaws.Samples;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.rules.Lines;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the evidence for a start with own data arrives in time, whoever stays silent. */
class OwnDataEvidenceCollectorTest extends ActorFixture {
    private static final Duration LIMIT = Duration.ofSeconds(3);

    @BeforeEach
    void hasData() {
        files.data = Lines.data("member 1 of c1 written-on a");
        files.peersFile = Optional.of(Samples.PEERS_FILE);
    }

    private void begin() {
        spawn(OwnDataEvidenceCollector.create(
                ports(Mode.ONCE), metadata.ref(), aws.ref(), progress.ref().narrow(), reconciler.ref()));
    }

    private void expectReport(Optional<LocalNode> self, Optional<ScalingGroup> group) {
        reconciler.expectMessage(new Reconciler.OwnDataRead(new OwnDataEvidence(files.inspect(), group), self));
    }

    @Test
    void asksNobodyWithoutData() {
        files.data = DataDirectory.EMPTY;
        begin();
        expectReport(Optional.empty(), Optional.empty());
        metadata.expectNoMessage(Duration.ZERO);
    }

    @Test
    void reportsTheNodeAndTheGroupOnce() {
        begin();
        identified();
        scanned(ALONE, GroupScanner.Depth.BRIEF);
        expectReport(Optional.of(SELF), Optional.of(ALONE));
        pass(LIMIT);
        reconciler.expectNoMessage(Duration.ZERO);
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
        reconciler.expectMessage(new Reconciler.LateGroup(ALONE));
    }
}
