package io.etcdaws.backup.record;

import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.os.MonotonicClock;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the time to live of each lease, which a watch does not tell. Only one thread may use it.
 *
 * <p>A client can grant an id again after its lease has ended, which deletes all its keys. So an answer is valid as long as one key, its anchor,
 * keeps the lease.
 */
final class LeaseTtlRecorder {
    private static final Logger log = LoggerFactory.getLogger(LeaseTtlRecorder.class);
    private static final int MOST_KNOWN = 10_000;
    /** The parallel requests are limited, because each needs a connection of its own. */
    static final int MOST_ASKED_AHEAD = 32;
    /** After a failure, no lease is requested for this long. Only a leader answers, so without one the changes would wait for each of their leases. */
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);
    /** Repeated requests are limited, because the changes wait for each one, and the lease of a lock loses its only key at each unlock. */
    private static final int MOST_REPEATED_IN_A_SECOND = 20;

    /** {@code seconds} is empty if the lease had ended. {@code anchor} is the hash code of a key. */
    private record Answer(OptionalLong seconds, int anchor) {}

    private final ChangeSource member;
    private final MonotonicClock clock;
    private final Map<Long, Answer> known = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Integer, Long> anchors = new HashMap<>();
    private final Set<Long> unanswered = new LinkedHashSet<>();
    private final Map<Long, CompletableFuture<OptionalLong>> askedAhead = new HashMap<>();
    private Optional<MonotonicTime> failedAt = Optional.empty();
    /** A change after this revision shows that the cluster has a leader again. */
    private long leaderlessUpTo;

    private long second;
    private int repeated;

    LeaseTtlRecorder(ChangeSource member, MonotonicClock clock) {
        this.member = member;
        this.clock = clock;
    }

    /** Sends the request for a new lease, whose change has arrived and is recorded later. Does not block. */
    void askAhead(long lease) {
        if (lease != 0 && mayAskAhead() && !known.containsKey(lease)) {
            askedAhead.computeIfAbsent(
                    lease, id -> member.timeToLiveWithoutLogin(id).toCompletableFuture());
        }
    }

    boolean mayAskAhead() {
        return failedAt.isEmpty() && askedAhead.size() < MOST_ASKED_AHEAD;
    }

    boolean awaitsAnswer(long lease) {
        CompletableFuture<OptionalLong> answer = askedAhead.get(lease);
        return answer != null && !answer.isDone();
    }

    /** Adds the lease of the next change to its batch, together with the answers that earlier changes still lack. */
    void record(KeyChange change, ChangeBatch batch) throws IOException {
        while (!unanswered.isEmpty() && mayAsk(change)) {
            unanswered.stream().limit(MOST_ASKED_AHEAD).forEach(this::askAhead);
            ask(unanswered.iterator().next(), batch);
        }
        long lease = change.lease();
        if (lease == 0 && anchors.isEmpty()) {
            return;
        }
        int key = Arrays.hashCode(change.key().toArrayUnsafe());
        anchors.computeIfPresent(key, (_, before) -> before == lease ? before : null);
        if (lease == 0) {
            return;
        }
        Answer answer = known.get(lease);
        if (answer != null && (anchors.getOrDefault(answer.anchor(), 0L) == lease || !mayRepeat())) {
            batch.add(lease, answer.seconds());
        } else if (mayAsk(change)) {
            remember(lease, new Answer(ask(lease, batch), key));
        } else {
            postpone(lease, batch);
        }
    }

    private boolean mayAsk(KeyChange change) {
        return failedAt.isEmpty()
                || change.revision() > leaderlessUpTo
                || clock.now().isAfter(failedAt.get().plus(AFTER_FAILURE));
    }

    private boolean mayRepeat() {
        long now = clock.now().sinceOrigin().toSeconds();
        repeated = now == second ? repeated + 1 : 1;
        second = now;
        return repeated <= MOST_REPEATED_IN_A_SECOND;
    }

    private OptionalLong ask(long lease, ChangeBatch batch) throws IOException {
        try {
            OptionalLong seconds = awaitAnswer(lease);
            failedAt = Optional.empty();
            unanswered.remove(lease);
            batch.add(lease, seconds);
            return seconds;
        } catch (EtcdException e) {
            log.info("etcd does not tell the time to live of a lease, so it is recorded later: {}", e.getMessage());
            // The other requests fail for the same reason, which must not count as a second failure.
            askedAhead.clear();
            leaderlessUpTo = failedAt.isEmpty() ? presentRevision() : Long.MAX_VALUE;
            failedAt = Optional.of(clock.now());
            postpone(lease, batch);
            return OptionalLong.empty();
        }
    }

    /** If etcd has refused the token, this one thread repeats the request, so only one login follows. */
    private OptionalLong awaitAnswer(long lease) {
        CompletableFuture<OptionalLong> answer = askedAhead.remove(lease);
        if (answer != null) {
            try {
                return EtcdException.await(answer);
            } catch (EtcdException e) {
                if (e.kind() != EtcdException.Kind.DENIED) {
                    throw e;
                }
            }
        }
        return member.timeToLive(lease);
    }

    private long presentRevision() {
        try {
            return member.position().revision();
        } catch (EtcdException _) {
            return Long.MAX_VALUE;
        }
    }

    private void postpone(long lease, ChangeBatch batch) throws IOException {
        known.remove(lease);
        if (unanswered.size() < MOST_KNOWN) {
            unanswered.add(lease);
        }
        batch.addUnanswered(lease);
    }

    /** A lease that has ended gets no anchor, because a new leader that is behind also reports a live lease as ended. */
    private void remember(long lease, Answer answer) {
        if (failedAt.isPresent()) {
            return;
        }
        known.put(lease, answer);
        if (answer.seconds().isPresent()) {
            anchors.put(answer.anchor(), lease);
        }
        if (known.size() > MOST_KNOWN) {
            Map.Entry<Long, Answer> oldest = known.entrySet().iterator().next();
            anchors.remove(oldest.getValue().anchor(), oldest.getKey());
            known.remove(oldest.getKey());
        }
    }
}
