package io.etcdaws.membership.observe;

import io.etcdaws.Calls;
import io.etcdaws.OneThread;
import io.etcdaws.membership.observe.TerminationNoticeWatcher.Event;
import io.etcdaws.membership.observe.TerminationNoticeWatcher.Noticed;
import io.etcdaws.membership.observe.TerminationNoticeWatcher.NoticesUnknown;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.aws.TerminationNotice.Kind;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.FakeMetadata;
import io.etcdaws.platform.aws.InstanceMetadata;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TerminationNoticeWatcherTest {
    private static final boolean REPORTED = true;
    private static final boolean SILENT = false;
    private static final TerminationNotice RISK = new TerminationNotice(Kind.AT_RISK, "a recommendation");
    private static final TerminationNotice END = new TerminationNotice(Kind.TERMINATING, "it ends");
    /** The interval is ten seconds, give or take one. */
    private static final Duration SHORTEST = Duration.ofMillis(8999);

    private static final Duration LONGEST = Duration.ofMillis(11001);

    private final ManualTime time = ManualTime.get(OneThread.KIT.system());
    private final Calls<String, Optional<TerminationNotice>> readings = new Calls<>();
    private final TestProbe<Event> subscriber = OneThread.KIT.createTestProbe();

    @BeforeEach
    void watch() {
        InstanceMetadata metadata = new FakeMetadata(new Calls<>(), readings);
        OneThread.KIT.spawn(TerminationNoticeWatcher.create(
                metadata, Duration.ofSeconds(10), subscriber.ref(), new SplittableRandom()));
    }

    private void read(Optional<TerminationNotice> notice, boolean reported) {
        readings.next().answer().complete(notice);
        awaitNextReading(new Noticed(notice), reported);
    }

    private void fail(String message, boolean reported) {
        AwsCallException failure = AwsCallException.of(AwsCallException.Kind.OTHER, message);
        readings.next().answer().completeExceptionally(new CompletionException(failure));
        awaitNextReading(new NoticesUnknown(message), reported);
    }

    private void awaitNextReading(Event event, boolean reported) {
        if (reported) {
            subscriber.expectMessage(event);
        }
        readings.expectNone();
        time.timePasses(LONGEST);
        subscriber.expectNoMessage(Duration.ZERO);
    }

    @Test
    void reportsWhatChangesAndNothingElse() {
        read(Optional.empty(), REPORTED);
        read(Optional.empty(), SILENT);
        read(Optional.of(RISK), REPORTED);
        read(Optional.of(RISK), SILENT);
        read(Optional.of(END), REPORTED);
        read(Optional.empty(), REPORTED);
    }

    @Test
    void readsAgainAfterAboutAnInterval() {
        readings.next().answer().complete(Optional.empty());
        readings.expectNone();
        time.timePasses(SHORTEST);
        readings.expectNone();
        time.timePasses(LONGEST.minus(SHORTEST));
        readings.next();
    }

    @Test
    void readsOnceAtATime() {
        readings.next();
        time.timePasses(Duration.ofMinutes(1));
        readings.expectNone();
    }

    @Test
    void reportsThatReadingsFailOncePerReasonAndAgainAfterAFewMinutes() {
        fail("it is gone", REPORTED);
        // The last of these fails after 297 seconds.
        for (int i = 0; i < 27; i++) {
            fail("it is gone", SILENT);
        }
        fail("it is gone", REPORTED);
        fail("it answers 503", REPORTED);
    }

    @Test
    void reportsTheNoticeWhenReadingsRecover() {
        read(Optional.empty(), REPORTED);
        fail("it is gone", REPORTED);
        read(Optional.empty(), REPORTED);
        time.timePasses(Duration.ofMinutes(6));
        read(Optional.empty(), SILENT);
    }
}
