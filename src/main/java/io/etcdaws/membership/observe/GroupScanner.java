package io.etcdaws.membership.observe;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.aws.GroupSource;
import io.etcdaws.platform.os.MonotonicClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Reads the group and looks up instances, with retries. Equal scans share one call. A light scan needs only one call
 * if the instances have not changed.
 */
public final class GroupScanner extends RetryingAwsActor<GroupScanner.Command> {
    public sealed interface Command {}

    public sealed interface ScanReply {}

    public sealed interface LookUpReply {}

    /** Says how much a scan reads, and how fresh its answer must be. */
    public enum Depth {
        /** Reads the group from Auto Scaling, and its instances from EC2. */
        FULL,
        /** Reads the group from Auto Scaling. The addresses and states from EC2 may be from an earlier scan. */
        LIGHT,
        /** Reads the group without its instances and without retries, for a node that can start without an answer. */
        BRIEF,
        /** Reads the group without its instances but with retries, for a node that should not start without the group's tag. */
        TAG
    }

    /** Reads the group. A recent answer may be reused. */
    public record Scan(LocalNode node, Depth depth, ActorRef<ScanReply> replyTo) implements Command {}

    /** {@code at} is when AWS was asked. This machine may have been paused since then. */
    public record Scanned(ScalingGroup group, MonotonicTime at) implements ScanReply {}

    /** The group is missing or wrong, or AWS failed. */
    public record CallFailed(AwsCallException failure) implements ScanReply, LookUpReply {}

    /** Looks up instances in EC2, also outside the group. */
    public record LookUp(LocalNode node, Set<InstanceId> ids, Set<HostAddress> addresses, ActorRef<LookUpReply> replyTo)
            implements Command {
        public LookUp {
            ids = Set.copyOf(ids);
            addresses = Set.copyOf(addresses);
        }
    }

    public record LookedUp(GroupSource.Instances found, MonotonicTime at) implements LookUpReply {}

    private record ScanAnswered(Request request, Optional<Scanned> scanned) implements Command {}

    private record ScanGivenUp(Request request, AwsCallException failure) implements Command {}

    private record LookUpEnded(LookUp request, LookUpReply reply) implements Command {}

    private record Retrying(Step<Command> step) implements Command {}

    private record Request(LocalNode node, Depth depth) {}

    private record Cached(ScanReply reply, MonotonicTime at) {}

    private final GroupSource source;
    private final Duration maxAge;
    private final MonotonicClock clock;
    private final Map<Request, List<ActorRef<ScanReply>>> waiting = new HashMap<>();
    private final Map<LocalNode, Cached> last = new HashMap<>();
    private final Map<LocalNode, Cached> lastFull = new HashMap<>();

    private GroupScanner(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            GroupSource source,
            AwsSettings settings,
            Duration maxAge,
            MonotonicClock clock,
            RandomGenerator random) {
        super(context, timers, settings, random, Retrying::new);
        this.source = source;
        this.maxAge = maxAge;
        this.clock = clock;
    }

    public static Behavior<Command> create(
            GroupSource source, AwsSettings settings, Duration maxAge, MonotonicClock clock, RandomGenerator random) {
        return Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new GroupScanner(context, timers, source, settings, maxAge, clock, random)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Scan.class, this::onScan)
                .onMessage(ScanAnswered.class, this::onScanAnswered)
                .onMessage(ScanGivenUp.class, this::onScanGivenUp)
                .onMessage(LookUp.class, this::onLookUp)
                .onMessage(LookUpEnded.class, this::onLookUpEnded)
                .onMessage(Retrying.class, retrying -> take(retrying.step()))
                .build();
    }

    private Behavior<Command> onLookUp(LookUp request) {
        return begin(new Call<>(
                () -> source.lookUp(request.node(), request.ids(), request.addresses())
                        .thenApply(found -> new LookUpEnded(request, new LookedUp(found, clock.now()))),
                failure -> new LookUpEnded(request, new CallFailed(failure)),
                true));
    }

    private Behavior<Command> onLookUpEnded(LookUpEnded ended) {
        ended.request().replyTo().tell(ended.reply());
        return this;
    }

    private Behavior<Command> onScan(Scan scan) {
        Cached cached = (scan.depth() == Depth.LIGHT ? last : lastFull).get(scan.node());
        if (cached != null && isRecent(cached)) {
            scan.replyTo().tell(cached.reply());
        } else {
            // A full scan that is under way answers every request.
            Request full = new Request(scan.node(), Depth.FULL);
            enqueue(waiting.containsKey(full) ? full : new Request(scan.node(), scan.depth()), scan.replyTo());
        }
        return this;
    }

    private boolean isRecent(Cached cached) {
        return clock.now().isBefore(cached.at().plus(maxAge));
    }

    private void enqueue(Request request, ActorRef<ScanReply> replyTo) {
        List<ActorRef<ScanReply>> askers = waiting.computeIfAbsent(request, _ -> new ArrayList<>());
        askers.add(replyTo);
        if (askers.size() == 1) {
            begin(new Call<>(
                    () -> read(request).thenApply(scanned -> new ScanAnswered(request, scanned)),
                    failure -> new ScanGivenUp(request, failure),
                    request.depth() != Depth.BRIEF));
        }
    }

    /** Reads the group, or gives empty if a full scan is needed. A light scan builds on the last full scan, however old that is. */
    private CompletionStage<Optional<Scanned>> read(Request request) {
        MonotonicTime askedAt = clock.now();
        LocalNode node = request.node();
        Cached full = lastFull.get(node);
        CompletionStage<Optional<ScalingGroup>> call = switch (request.depth()) {
            case BRIEF, TAG -> source.glance(node).thenApply(Optional::of);
            case FULL -> source.scan(node).thenApply(Optional::of);
            case LIGHT ->
                full != null && full.reply() instanceof Scanned known
                        ? source.rescan(node, known.group())
                        : completedFuture(Optional.empty());
        };
        return call.thenApply(found -> found.map(group -> new Scanned(group, askedAt)));
    }

    private Behavior<Command> onScanAnswered(ScanAnswered answered) {
        Request request = answered.request();
        if (answered.scanned().isPresent()) {
            cache(request, answered.scanned().get());
            dequeue(request).forEach(replyTo -> replyTo.tell(answered.scanned().get()));
        } else {
            dequeue(request).forEach(replyTo -> enqueue(new Request(request.node(), Depth.FULL), replyTo));
        }
        return this;
    }

    private Behavior<Command> onScanGivenUp(ScanGivenUp failed) {
        Request request = failed.request();
        AwsCallException failure = failed.failure();
        if (failure.kind().isAboutGroup()) {
            cache(request, new CallFailed(failure));
        }
        dequeue(request).forEach(replyTo -> replyTo.tell(new CallFailed(failure)));
        return this;
    }

    private List<ActorRef<ScanReply>> dequeue(Request request) {
        return Objects.requireNonNull(waiting.remove(request));
    }

    private void cache(Request request, ScanReply reply) {
        Cached cached = new Cached(reply, clock.now());
        if (request.depth() == Depth.FULL || request.depth() == Depth.LIGHT) {
            last.put(request.node(), cached);
        }
        if (request.depth() == Depth.FULL) {
            lastFull.put(request.node(), cached);
        }
    }
}
