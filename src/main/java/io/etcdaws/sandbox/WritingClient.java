package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.machine.SandboxException.require;

import com.google.gson.Gson;
import io.etcdaws.sandbox.machine.BackgroundIo;
import io.etcdaws.sandbox.machine.SandboxException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;

/** A client of etcd that writes all the time, to one node after another if it must. It measures how often it can. */
final class WritingClient {
    private static final long PAUSE_MILLIS = 40;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int SECONDS_KEPT = 180;

    private static final Duration TIME_TO_READ = Duration.ofSeconds(10);
    private static final String KEY = "client";
    private static final Gson GSON = new Gson();

    private final ActorSystem<?> system;
    private final Supplier<List<String>> urls;
    private final Deque<Write> writes = new ArrayDeque<>();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private volatile boolean writesNewKeys;
    private long attempts;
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

    record ReadBack(long acknowledged, long found) {}

    private record Range(@Nullable List<Map<String, String>> kvs) {}

    /**
     * Creates a client.
     *
     * @param urls the client URLs of the nodes that run
     * @param writesNewKeys whether each write has its own key, until {@link #readBack}. Otherwise all have one key, so
     *     that they do not fill the database
     */
    WritingClient(ActorSystem<?> system, Supplier<List<String>> urls, boolean writesNewKeys) {
        this.writesNewKeys = writesNewKeys;
        this.system = system;
        this.urls = urls;
    }

    /** Writes until the program exits. It blocks, so it must stay out of the common pool, which may have only one thread. */
    void start() {
        var _ = Executors.newSingleThreadScheduledExecutor(BackgroundIo::newThread)
                .scheduleWithFixedDelay(() -> note(write()), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Stays with a node as long as it answers. */
    private boolean write() {
        List<String> known = urls.get();
        if (known.isEmpty()) {
            return false;
        }
        url = known.contains(url) ? url : known.getFirst();
        boolean isNew = writesNewKeys;
        String key = encoded(isNew ? KEY + "/" + ++attempts : KEY);
        boolean written = ask(url + "/v3/kv/put", Map.of("key", key), TIMEOUT).isPresent();
        if (!written) {
            url = known.get((known.indexOf(url) + 1) % known.size());
        } else if (isNew) {
            acknowledged.add(key);
        }
        return written;
    }

    /** Reads the keys of all acknowledged writes through a quorum. */
    ReadBack readBack() {
        require(writesNewKeys, "this command only works in scripts, and only once");
        writesNewKeys = false;
        Set<String> expected = Set.copyOf(acknowledged);
        Map<String, String> all = Map.of("key", encoded(KEY + "/"), "range_end", encoded(KEY + "0"));
        Range range = urls.get().stream()
                .flatMap(node -> ask(node + "/v3/kv/range", all, TIME_TO_READ).stream()
                        .map(body -> GSON.fromJson(body, Range.class)))
                .findFirst()
                .orElseThrow(() -> new SandboxException("no etcd has answered the read of the client's keys"));
        long found = Optional.ofNullable(range.kvs()).stream()
                .flatMap(List::stream)
                .filter(pair -> expected.contains(pair.getOrDefault("key", "")))
                .count();
        return new ReadBack(expected.size(), found);
    }

    private Optional<String> ask(String url, Map<String, String> request, Duration limit) {
        HttpRequest post = HttpRequest.POST(url).withEntity(ContentTypes.APPLICATION_JSON, GSON.toJson(request));
        return BackgroundIo.send(system, post, limit).join();
    }

    /** As etcd's JSON API takes a key. */
    private static String encoded(String key) {
        return Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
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
                .collect(Collectors.toMap(Write::second, _ -> 1, Integer::sum));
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
