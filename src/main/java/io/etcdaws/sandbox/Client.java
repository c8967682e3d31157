package io.etcdaws.sandbox;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** A client of etcd that writes all the time, to one node after another if it must. It measures how often it can. */
final class Client {
    private static final Duration PAUSE = Duration.ofMillis(40);
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final int SECONDS_KEPT = 180;

    /** The key {@code client}, as etcd's JSON API takes it. */
    private static final String PUT = "{\"key\": \"Y2xpZW50\"}";

    private final ActorSystem<?> system;
    private final Supplier<List<String>> urls;
    private final Deque<Second> seconds = new ArrayDeque<>();
    private String url = "";
    private long lastSuccess;

    /** What happened within one second; the pause is the longest time without a success, in milliseconds. */
    private static final class Second {
        private final long number;
        private int writes;
        private int failed;
        private long pause;

        private Second(long number) {
            this.number = number;
        }
    }

    /**
     * The last minutes.
     *
     * @param until the last second, in seconds since 1970
     * @param writes successful writes in each second
     * @param failed failed writes in each second
     * @param pause the longest time without a success, in milliseconds
     */
    record Recent(long until, List<Integer> writes, List<Integer> failed, long pause) {}

    /**
     * Creates a client.
     *
     * @param urls the client URLs of the nodes that run
     */
    Client(ActorSystem<?> system, Supplier<List<String>> urls) {
        this.system = system;
        this.urls = urls;
    }

    /** Writes until the program exits. */
    void start() {
        Thread thread = new Thread(this::run, "client");
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            while (true) {
                note(write());
                Thread.sleep(PAUSE.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stays with a node as long as it answers. */
    private boolean write() {
        List<String> known = urls.get();
        if (known.isEmpty()) {
            return false;
        }
        url = known.contains(url) ? url : known.get(0);
        boolean written = Http.get(system)
                .singleRequest(HttpRequest.POST(url + "/v3/kv/put").withEntity(ContentTypes.APPLICATION_JSON, PUT))
                .thenCompose(answer -> answer.entity()
                        .toStrict(PATIENCE.toMillis(), system)
                        .thenApply(text -> answer.status().isSuccess()))
                .toCompletableFuture()
                .completeOnTimeout(false, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> false)
                .join();
        if (!written) {
            url = known.get((known.indexOf(url) + 1) % known.size());
        }
        return written;
    }

    private synchronized void note(boolean success) {
        long now = System.currentTimeMillis();
        Second second = second(now);
        if (success) {
            second.pause = Math.max(second.pause, lastSuccess == 0 ? 0 : now - lastSuccess);
            second.writes++;
            lastSuccess = now;
        } else if (lastSuccess > 0) {
            second.failed++;
        }
    }

    /** Also fills the seconds in which nothing ended. */
    private Second second(long now) {
        long number = now / 1000;
        if (seconds.isEmpty()) {
            seconds.add(new Second(number));
        }
        while (seconds.getLast().number < number) {
            seconds.addLast(new Second(seconds.getLast().number + 1));
            if (seconds.size() > SECONDS_KEPT) {
                seconds.removeFirst();
            }
        }
        return seconds.getLast();
    }

    synchronized Recent recent() {
        long now = System.currentTimeMillis();
        long open = lastSuccess == 0 ? 0 : now - lastSuccess;
        second(now);
        return new Recent(
                seconds.getLast().number,
                seconds.stream().map(second -> second.writes).toList(),
                seconds.stream().map(second -> second.failed).toList(),
                Math.max(
                        open,
                        seconds.stream().mapToLong(second -> second.pause).max().orElse(0)));
    }

    String summary() {
        Recent now = recent();
        return String.format(
                Locale.ROOT,
                "a client: %d failed writes in the last 3 minutes, longest pause %.1f s",
                now.failed().stream().mapToInt(Integer::intValue).sum(),
                now.pause() / 1000.0);
    }
}
