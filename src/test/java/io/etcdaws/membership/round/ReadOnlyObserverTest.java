package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.OneThread;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

/** Tests how a command observes. */
class ReadOnlyObserverTest extends ActorFixture {
    private final TestProbe<Observation> answers = OneThread.KIT.createTestProbe();
    private final ActorRef<ReadOnlyObserver.Command> readOnlyObserver =
            spawn(ReadOnlyObserver.create(ports(Mode.PLAN), result()));

    private void look() {
        readOnlyObserver.tell(new ReadOnlyObserver.Look(Set.of(), answers.ref()));
    }

    private void firstLook() {
        look();
        identified();
    }

    @Test
    void answersEachRequestWithANewObservationAndRemembersNothing() {
        firstLook();
        for (int request = 0; request < 2; request++) {
            scanned(alone(), GroupScanner.Depth.FULL);
            assertEquals(1, answers.receiveMessage().history().stability().scans());
            expectPause(TIMEOUT.multipliedBy(2));
            look();
        }
        metadata.expectNoMessage(Duration.ZERO);
        assertFalse(files.locked);
    }

    @Test
    void waitsForTheNoticesAndShowsThem() {
        readsNotices = false;
        firstLook();
        aws.expectNoMessage(Duration.ZERO);
        Optional<TerminationNotice> notice =
                Optional.of(new TerminationNotice(TerminationNotice.Kind.TERMINATING, "a notice"));
        notices.tell(new TerminationNoticeWatcher.Noticed(notice));
        scanned(alone());
        assertEquals(notice, answers.receiveMessage().process().lifecycle().notice());
    }

    @Test
    void aRequestThatTimesOutIsNotAnsweredWithTheObservationBefore() {
        firstLook();
        scanned(alone());
        answers.receiveMessage();
        look();
        pass(TIMEOUT);
        assertEnded(ExitCode.AWS, "AWS did not answer");
        answers.expectNoMessage(Duration.ZERO);
    }

    @Test
    void asksAgainForAWhileIfNoGroupListsThisInstance() {
        firstLook();
        scanFails(Kind.NOT_IN_GROUP);
        pass(CONFIRM_AFTER.minusMillis(1));
        scanFails(Kind.NOT_IN_GROUP);
        assertEquals(List.of(), outcomes);
        pass(Duration.ofSeconds(1));
        scanFails(Kind.NOT_IN_GROUP);
        assertEnded(ExitCode.GROUP, "it is NOT_IN_GROUP");
    }

    @Test
    void failsWithoutTheMetadata() {
        look();
        metadataFails();
        assertEnded(ExitCode.METADATA, "no token");
    }

    @Test
    void failsIfAConfiguredFileCannotBeUsed() {
        files.unusable = Optional.of("ca.pem holds no certificate");
        firstLook();
        assertEnded(ExitCode.CONFIGURATION, "ca.pem holds no certificate");
    }
}
