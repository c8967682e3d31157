package io.etcdaws;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;

/**
 * A deterministic actor system: messages are handled on the sender's thread, and only the test advances time. Nothing
 * runs in the background. All tests share it, because starting one takes longer than most tests.
 */
public final class OneThread {
    public static final ActorTestKit KIT = ActorTestKit.create(config());

    private OneThread() {}

    private static Config config() {
        return ConfigFactory.parseString(
                        "pekko.actor.default-dispatcher.type = org.apache.pekko.testkit.CallingThreadDispatcherConfigurator")
                .withFallback(ManualTime.config());
    }
}
