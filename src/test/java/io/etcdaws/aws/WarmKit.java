package io.etcdaws.aws;

import io.etcdaws.ScriptedServer;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** An actor system that has sent its first request. That request loads classes, so it would time out in a test. */
final class WarmKit {
    static final ActorTestKit KIT = ActorTestKit.create();

    static {
        try (ScriptedServer server = ScriptedServer.start()) {
            new PooledHttp(KIT.system(), Duration.ofSeconds(30))
                    .send(HttpRequest.GET(server.url() + "/"), 1000)
                    .toCompletableFuture()
                    .join();
        }
    }

    private WarmKit() {}
}
