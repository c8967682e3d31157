package io.etcdaws.sandbox;

import io.etcdaws.sandbox.machine.BackgroundIo;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** A client of etcd that writes all the time, to one node after another if it must. It measures how often it can. */
final class WritingClient {
    private static final long PAUSE_MILLIS = 40;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int SECONDS_KEPT = 180;

    /** The key {@code client}, as etcd's JSON API takes it. */
    private static final String PUT = "{\"key\": \"Y2xpZW50\"}";

    private final ActorSystem<?> system;
    private final Supplier<List<String>> urls;
    private final Deque<Write> writes = new ArrayDeque<>();
    private String url = "";
    private long lastSuccess;

    /** The pause is the time since the success before it, in milliseconds. */
    private record Write(long second, boolean succeeded, long pause) {}

    /**
     * The last minutes.
     *
     * @param until the last second, in seconds since 1970
     * @param writes successful writes in each second
     * @param failed failed writes in each second
     * @param pause the longest time without a success, in milliseconds
     */
    record Recent(long until, List<Integer> writes, List<Integer> failed, long pause) {}

    /** Uses the client URLs of the nodes that run. */
    WritingClient(ActorSystem<?> system, Supplier<List<String>> urls) {
        this.system = system;
        this.urls = urls;
    }

    /** Writes until the program exits. It blocks, so it must stay out of the common pool, which may have only one thread. */
    void start() {
        var unused = Executors.newSingleThreadScheduledExecutor(BackgroundIo::newThread)
                .scheduleWithFixedDelay(() -> note(write()), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Stays with a node as long as it answers. */
    private boolean write() {
        List<String> known = urls.get();
        if (known.isEmpty()) {
            return false;
        }
        url = known.contains(url) ? url : known.get(0);
        HttpRequest put = HttpRequest.POST(url + "/v3/kv/put").withEntity(ContentTypes.APPLICATION_JSON, PUT);
        boolean written = BackgroundIo.send(system, put, TIMEOUT).join().isPresent();
        if (!written) {
            url = known.get((known.indexOf(url) + 1) % known.size());
        }
        return written;
    }

    private synchronized void note(boolean success) {
        long now = System.currentTimeMillis();
        // Failures only count once there is a cluster.
        if (success || lastSuccess > 0) {
            writes.add(new Write(now / 1000, success, pauseAt(now)));
        }
        lastSuccess = success ? now : lastSuccess;
        writes.removeIf(write -> write.second() <= now / 1000 - SECONDS_KEPT);
    }

    private long pauseAt(long now) {
        return lastSuccess == 0 ? 0 : now - lastSuccess;
    }

    synchronized Recent recent() {
        long now = System.currentTimeMillis();
        long pause = writes.stream().mapToLong(Write::pause).reduce(pauseAt(now), Math::max);
        return new Recent(now / 1000, countBySecond(true, now / 1000), countBySecond(false, now / 1000), pause);
    }

    private List<Integer> countBySecond(boolean succeeded, long until) {
        Map<Long, Integer> counts = writes.stream()
                .filter(write -> write.succeeded() == succeeded)
                .collect(Collectors.toMap(Write::second, write -> 1, Integer::sum));
        return LongStream.rangeClosed(until - SECONDS_KEPT + 1, until)
                .mapToObj(second -> counts.getOrDefault(second, 0))
                .toList();
    }

    String summary() {
        Recent now = recent();
        int failed = now.failed().stream().reduce(0, Integer::sum);
        String pause = String.format(Locale.ROOT, "%.1f s", now.pause() / 1000.0);
        return "a client: " + failed + " failed writes in the last 3 minutes, longest pause " + pause;
    }
}
