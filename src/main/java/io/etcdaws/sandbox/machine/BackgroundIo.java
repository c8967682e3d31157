package io.etcdaws.sandbox.machine;

import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** Input and output that does not hold up the sandbox's loop. */
public final class BackgroundIo {
    private static final int MAX_BODY_BYTES = 4 * 1024 * 1024;

    private BackgroundIo() {}

    /** Completes at the end of the input. */
    public static CompletionStage<Void> readLines(InputStream input, Consumer<String> each) {
        BufferedReader reader = new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8));
        return CompletableFuture.runAsync(
                () -> reader.lines().forEach(each), task -> newThread(task).start());
    }

    public static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "background");
        thread.setDaemon(true);
        return thread;
    }

    /** The body of the response; empty if the request fails or takes too long. */
    public static CompletableFuture<Optional<String>> send(ActorSystem<?> system, HttpRequest request, Duration limit) {
        return Http.get(system)
                .singleRequest(request)
                .thenCompose(response -> response.entity()
                        .toStrict(limit.toMillis(), MAX_BODY_BYTES, system)
                        .thenApply(body -> Optional.of(body.getData().utf8String()))
                        .thenApply(body -> response.status().isSuccess() ? body : Optional.<String>empty()))
                .toCompletableFuture()
                .exceptionally(_ -> Optional.empty())
                .completeOnTimeout(Optional.empty(), limit.toMillis(), TimeUnit.MILLISECONDS);
    }
}
