package io.etcdaws.membership.round;

import static io.etcdaws.Samples.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.GroupScanner.Scan;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.rules.initial.BootstrapIdCalculator;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Data that has formed a cluster alone may have been restored by hand, so its node waits for the group's tag. */
final class SoleFounderTest extends ReconcilerFixture {
    private static final List<PeerUrl> URLS = List.of(new PeerUrl("http://10.0.0.1:2380", SELF.address(), 2380));
    private static final String OWN_CLUSTER =
            BootstrapIdCalculator.of(List.of(URLS), "t").toString();

    @BeforeEach
    void hasFoundedACluster() {
        files.data = DataDirectory.of(
                        BootstrapIdCalculator.memberId(URLS, "t"), BootstrapIdCalculator.of(List.of(URLS), "t"))
                .writtenOn(SELF.id());
        files.peersFile = Optional.of(Samples.PEERS_FILE.replace("2380", "2380,i-0000000b=http://10.0.0.2:2380"));
    }

    @Test
    void startsOnceALateTagNamesItsCluster() {
        start();
        sendTagLate(OWN_CLUSTER);
        assertStarted();
    }

    @Test
    void staysDownAtTheTimeoutIfALateTagNamedAnotherCluster() {
        start();
        sendTagLate("c2");
        identified();
        pass(TIMEOUT);
        assertEnded(ExitCode.AWS, "AWS did not answer");
        assertEquals(List.of(), files.done);
    }

    @Test
    void staysDownIfAwsFailsAfterItsTagNamedAnotherCluster() {
        start();
        sendTagLate("c2");
        identified();
        scanFails(Kind.DENIED);
        assertEnded(ExitCode.AWS, "DENIED");
        assertEquals(List.of(), files.done);
    }

    @Test
    void staysDownAtTheTimeoutIfOnlyLateMetadataNamesTheInstance() {
        spawn(Mode.ONCE);
        metadata.expectMessageClass(MetadataReader.Read.class);
        pass(Duration.ofSeconds(3));
        identified();
        assertEquals(Depth.TAG, aws.expectMessageClass(Scan.class).depth());
        pass(TIMEOUT);
        assertEnded(ExitCode.AWS, "AWS did not answer");
        assertEquals(List.of(), files.done);
    }

    @Test
    void alsoWaitsForLateMetadata() {
        files.machine = Optional.of(SELF.id());
        spawn(Mode.ONCE);
        expectPause(Duration.ofSeconds(10));
        identified();
        sendTagLate("c2");
        assertEquals(List.of(), files.done);
    }

    @Test
    void startsIfAllAttemptsFail() {
        start();
        scanFails(Kind.UNREACHABLE);
        assertStarted();
    }

    @Test
    void startsJustBeforeTheTimeoutIfAwsIsSilent() {
        start();
        aws.expectMessageClass(Scan.class);
        expectPause(TIMEOUT.minusSeconds(3));
        assertStarted();
    }

    @Test
    void doesNotUseUpTheAttemptsTwiceAfterAFailedStart() {
        files.etcdEndedEarly = true;
        start();
        assertEquals(Depth.BRIEF, aws.expectMessageClass(Scan.class).depth());
        pass(Duration.ofSeconds(3));
        identified();
        scanFails(Kind.UNREACHABLE);
        assertStarted();
    }

    @Test
    void staysDownAfterAFailedStartIfTheTagIsLateAndEc2Fails() {
        askPeersWithoutTag();
        sendTagLate("c2");
        scanFails(Kind.DENIED);
        assertEnded(ExitCode.AWS, "DENIED");
        assertEquals(List.of(), files.done);
    }

    @Test
    void startsWithoutEc2IfALateTagNamesItsCluster() {
        askPeersWithoutTag();
        sendTagLate(OWN_CLUSTER);
        scanFails(Kind.DENIED);
        assertStarted();
    }

    @Test
    void staysDownIfOnlyTheFirstRequestGetsItsAnswerLate() {
        askPeersWithoutTag().replyTo().tell(new GroupScanner.Scanned(tagged("c2"), clock.now()));
        scanFails(Kind.UNREACHABLE);
        assertEnded(ExitCode.AWS, "UNREACHABLE");
        assertEquals(List.of(), files.done);
    }

    /** Returns the request that has got no answer in time. */
    private Scan askPeersWithoutTag() {
        files.etcdEndedEarly = true;
        start();
        Scan brief = aws.expectMessageClass(Scan.class);
        pass(Duration.ofSeconds(3));
        identified();
        return brief;
    }

    private static ScalingGroup tagged(String tag) {
        return new ScalingGroup("etcd", 2, List.of(), Optional.of(ClusterTag.parse(tag)));
    }

    private void sendTagLate(String tag) {
        Scan scan = aws.expectMessageClass(Scan.class);
        assertEquals(Depth.TAG, scan.depth());
        expectPause(Duration.ofSeconds(10));
        scan.replyTo().tell(new GroupScanner.Scanned(tagged(tag), clock.now()));
    }

    private void assertStarted() {
        assertEquals(ExitCode.DONE, outcomes.getFirst().exitCode());
        assertEquals(List.of("claimed for i-0000000a", "start allowed"), files.done);
    }
}
