package io.etcdaws.aws;

import io.etcdaws.aws.AwsFailure.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open requests of an actor, who waits for each, and how often it has failed. Not thread-safe.
 *
 * @param <Q> the request, compared by equality
 * @param <R> the reply
 */
final class Inquiries<Q, R> {
    private static final Logger log = LoggerFactory.getLogger(Inquiries.class);

    private final int maxAttempts;
    private final Backoff backoff;
    private final RandomGenerator random;
    private final Map<Q, Inquiry<R>> open = new HashMap<>();

    private static final class Inquiry<R> {
        private final List<ActorRef<R>> waiting = new ArrayList<>();
        private int failures;
    }

    Inquiries(AwsSettings settings, RandomGenerator random) {
        this.maxAttempts = settings.maxAttempts();
        this.backoff = new Backoff(settings.backoffBase(), settings.backoffMax());
        this.random = random;
    }

    /** Returns whether the request is new and must be sent. */
    boolean join(Q question, ActorRef<R> replyTo) {
        boolean isNew = !open.containsKey(question);
        open.computeIfAbsent(question, q -> new Inquiry<>()).waiting.add(replyTo);
        return isNew;
    }

    boolean isOpen(Q question) {
        return open.containsKey(question);
    }

    /** Moves all waiting actors to another request. Returns whether that is new and must be sent. */
    boolean move(Q from, Q to) {
        boolean isNew = !open.containsKey(to);
        Inquiry<R> inquiry = open.remove(from);
        if (inquiry != null) {
            open.computeIfAbsent(to, q -> new Inquiry<>()).waiting.addAll(inquiry.waiting);
        }
        return isNew;
    }

    /** Retries a request after a pause, or fails it if a retry would not help. */
    void failed(Q question, AwsFailure failure, Consumer<Duration> sendAgainAfter, R otherwise) {
        Inquiry<R> inquiry = open.get(question);
        if (inquiry == null || !failure.retryable() || ++inquiry.failures >= maxAttempts) {
            close(question, otherwise);
            return;
        }
        Duration wait = backoff.after(inquiry.failures, failure.kind() == Kind.THROTTLED, random);
        log.info("{}", Backoff.describe(failure, wait));
        sendAgainAfter.accept(wait);
    }

    void close(Q question, R reply) {
        Inquiry<R> inquiry = open.remove(question);
        if (inquiry != null) {
            inquiry.waiting.forEach(replyTo -> replyTo.tell(reply));
        }
    }
}
