package io.etcdaws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Calls to a fake, which stay pending until the test answers them. Not thread-safe.
 *
 * @param <Q> the request
 * @param <A> the answer
 */
public final class Calls<Q, A> {
    public record Call<Q, A>(Q question, CompletableFuture<A> answer) {}

    private final Queue<Call<Q, A>> open = new ArrayDeque<>();

    public CompletionStage<A> ask(Q question) {
        CompletableFuture<A> answer = new CompletableFuture<>();
        open.add(new Call<>(question, answer));
        return answer;
    }

    public Call<Q, A> next() {
        return open.remove();
    }

    public void expectNone() {
        assertEquals(0, open.size());
    }
}
