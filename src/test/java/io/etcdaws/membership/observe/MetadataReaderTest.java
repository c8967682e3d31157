package io.etcdaws.membership.observe;

import io.etcdaws.Calls;
import io.etcdaws.OneThread;
import io.etcdaws.membership.observe.MetadataReader.Identified;
import io.etcdaws.membership.observe.MetadataReader.MetadataFailed;
import io.etcdaws.membership.observe.MetadataReader.Read;
import io.etcdaws.membership.observe.MetadataReader.Reply;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.FakeMetadata;
import io.etcdaws.platform.aws.TestSettings;
import java.time.Duration;
import java.util.SplittableRandom;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

class MetadataReaderTest {
    private final ManualTime time = ManualTime.get(OneThread.KIT.system());
    private final Calls<String, LocalNode> calls = new Calls<>();
    private final TestProbe<Reply> asker = OneThread.KIT.createTestProbe();
    private final ActorRef<MetadataReader.Command> reader = OneThread.KIT.spawn(MetadataReader.create(
            new FakeMetadata(calls, new Calls<>()), new TestSettings().build(), new SplittableRandom()));

    private static AwsCallException failure(boolean retryable) {
        return new AwsCallException(AwsCallException.Kind.OTHER, "it is gone", retryable, null);
    }

    @Test
    void readsOnceForAllWhoAskMeanwhileAndAgainForLaterRequests() {
        TestProbe<Reply> other = OneThread.KIT.createTestProbe();
        for (int i = 0; i < 2; i++) {
            reader.tell(new Read(asker.ref()));
            reader.tell(new Read(other.ref()));
            calls.next().answer().complete(TestSettings.NODE);
            calls.expectNone();
            asker.expectMessage(new Identified(TestSettings.NODE));
            other.expectMessage(new Identified(TestSettings.NODE));
        }
    }

    @Test
    void failsAfterTheLastAttempt() {
        reader.tell(new Read(asker.ref()));
        for (int i = 0; i < 3; i++) {
            calls.next().answer().completeExceptionally(failure(true));
            if (i < 2) {
                calls.expectNone();
                time.timePasses(Duration.ofMillis(2001));
            }
        }
        asker.expectMessage(new MetadataFailed("it is gone"));
        time.timePasses(Duration.ofMinutes(1));
        calls.expectNone();
    }

    @Test
    void doesNotRetryPermanentFailures() {
        reader.tell(new Read(asker.ref()));
        calls.next().answer().completeExceptionally(failure(false));
        asker.expectMessage(new MetadataFailed("it is gone"));
    }
}
