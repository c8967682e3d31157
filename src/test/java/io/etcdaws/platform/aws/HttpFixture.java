package io.etcdaws.platform.aws;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;

/** For tests of code that sends real requests to a scripted server. */
abstract class HttpFixture {
    static final ActorTestKit KIT = ActorTestKit.create();

    /** Only for requests that must time out. */
    static final Duration SHORT = Duration.ofMillis(300);

    final ScriptedServer server = ScriptedServer.start();
    final TestSettings settings = new TestSettings();
    private final List<String> properties = new ArrayList<>();

    @AfterEach
    void close() {
        server.close();
        properties.forEach(System::clearProperty);
    }

    /** Configures the AWS SDK until the test ends. */
    void setProperty(String name, Object value) {
        properties.add(name);
        System.setProperty(name, value.toString());
    }

    static <T> T get(CompletionStage<T> call) {
        return call.toCompletableFuture().join();
    }

    static <F extends Throwable> F assertFails(CompletionStage<?> call, Class<F> type, String... words) {
        Throwable wrapped = assertThrows(CompletionException.class, () -> get(call));
        F failure = assertInstanceOf(type, wrapped.getCause());
        assertSays(failure, words);
        return failure;
    }

    static void assertSays(Throwable failure, String... words) {
        for (String part : words) {
            assertTrue(String.valueOf(failure.getMessage()).contains(part), part + " is missing in: " + failure);
        }
    }
}
