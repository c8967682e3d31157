package io.etcdaws.aws;

import io.etcdaws.membership.Address;
import io.etcdaws.membership.Group;
import io.etcdaws.membership.Instance;
import io.etcdaws.membership.InstanceId;
import io.etcdaws.membership.Node;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Reads the group and looks up instances, with retries. Equal requests share one call. A light scan needs only one call
 * if the instances have not changed.
 */
public final class GroupScanner extends AbstractBehavior<GroupScanner.Command> {
    public sealed interface Command {}

    public sealed interface ScanReply {}

    public sealed interface LookUpReply {}

    /** How fresh the answer must be. */
    public enum Depth {
        /** Everything. */
        FULL,
        /** The answer of Auto Scaling. The addresses and states from EC2 may be older. */
        LIGHT,
        /** The group without its instances, asked for only once: for a node that can start without an answer. */
        BRIEF
    }

    /** Reads the group. A recent answer may be reused. */
    public record Scan(Node node, Depth depth, ActorRef<ScanReply> replyTo) implements Command {}

    /**
     * The group.
     *
     * @param at when it was asked for; this machine may have been paused since
     */
    public record Scanned(Group group, Instant at) implements ScanReply {}

    /** The group is missing or wrong, or AWS failed. */
    public record ScanFailed(AwsFailure failure) implements ScanReply {}

    /** Looks up instances in EC2, also outside the group. */
    public record LookUp(Node node, Set<InstanceId> ids, Set<Address> addresses, ActorRef<LookUpReply> replyTo)
            implements Command {
        public LookUp {
            ids = Set.copyOf(ids);
            addresses = Set.copyOf(addresses);
        }
    }

    public record LookedUp(Map<InstanceId, Instance> byId, Map<Address, Instance> byAddress, Instant at)
            implements LookUpReply {}

    public record LookUpFailed(AwsFailure failure) implements LookUpReply {}

    /** A call or a pause has ended. The next step runs on this actor's thread. */
    private record Then(Runnable action) implements Command {}

    private record ScanQuestion(Node node, Depth depth) {
        ScanQuestion inFull() {
            return new ScanQuestion(node, Depth.FULL);
        }
    }

    private record InstancesQuestion(Node node, Set<InstanceId> ids, Set<Address> addresses) {}

    private final GroupSource source;
    private final InstantSource clock;
    private final Duration maxAge;
    private final TimerScheduler<Command> timers;
    private final Inquiries<ScanQuestion, ScanReply> scans;
    private final Inquiries<InstancesQuestion, LookUpReply> lookUps;
    private Optional<Answer> last = Optional.empty();
    private Optional<Answer> lastFull = Optional.empty();

    /** The last answer about the group. */
    private record Answer(Node node, ScanReply reply, Instant at) {}

    private GroupScanner(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            GroupSource source,
            AwsSettings settings,
            InstantSource clock,
            RandomGenerator random) {
        super(context);
        this.source = source;
        this.clock = clock;
        this.maxAge = settings.scanMaxAge();
        this.timers = timers;
        this.scans = new Inquiries<>(settings, random);
        this.lookUps = new Inquiries<>(settings, random);
    }

    public static Behavior<Command> create(
            GroupSource source, AwsSettings settings, InstantSource clock, RandomGenerator random) {
        return Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new GroupScanner(context, timers, source, settings, clock, random)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Scan.class, this::onScan)
                .onMessage(LookUp.class, this::onLookUp)
                .onMessage(Then.class, this::onThen)
                .build();
    }

    private Behavior<Command> onScan(Scan scan) {
        Optional<Answer> known = scan.depth() == Depth.LIGHT ? last : lastFull;
        Optional<Answer> young = known.filter(answer -> isOf(answer, scan.node(), maxAge));
        if (young.isPresent()) {
            scan.replyTo().tell(young.get().reply());
            return this;
        }
        ScanQuestion question = question(scan);
        if (scans.join(question, scan.replyTo())) {
            callForGroup(question);
        }
        return this;
    }

    /** A light scan waits for a full one that is under way. */
    private ScanQuestion question(Scan scan) {
        ScanQuestion question = new ScanQuestion(scan.node(), scan.depth());
        return scans.isOpen(question.inFull()) ? question.inFull() : question;
    }

    private boolean isOf(Answer answer, Node node, Duration age) {
        Instant now = clock.instant();
        // The age is negative if the clock was changed.
        return answer.node().equals(node)
                && !answer.at().isAfter(now)
                && answer.at().plus(age).isAfter(now);
    }

    private Behavior<Command> onThen(Then then) {
        then.action().run();
        return this;
    }

    private void callForGroup(ScanQuestion question) {
        Instant askedAt = clock.instant();
        Optional<Group> reusable = reusable(question.node());
        if (question.depth() == Depth.BRIEF) {
            pipe(question, askedAt, source.glance(question.node()).thenApply(Optional::of));
        } else if (question.depth() == Depth.FULL) {
            pipe(question, askedAt, source.scan(question.node()).thenApply(Optional::of));
        } else if (reusable.isPresent()) {
            pipe(question, askedAt, source.rescan(question.node(), reusable.get()));
        } else {
            askInFull(question);
        }
    }

    /** The last full answer, however old. */
    private Optional<Group> reusable(Node node) {
        return lastFull.filter(answer -> answer.node().equals(node))
                .flatMap(answer ->
                        answer.reply() instanceof Scanned scanned ? Optional.of(scanned.group()) : Optional.empty());
    }

    private void pipe(ScanQuestion question, Instant askedAt, CompletionStage<Optional<Group>> call) {
        await(
                call,
                group -> group.ifPresentOrElse(
                        same -> conclude(question, new Scanned(same, askedAt)), () -> askInFull(question)),
                failure -> groupCallFailed(question, failure));
    }

    private <T> void await(CompletionStage<T> call, Consumer<T> answered, Consumer<AwsFailure> failed) {
        getContext()
                .pipeToSelf(
                        call,
                        (answer, failure) -> new Then(
                                failure == null
                                        ? () -> answered.accept(answer)
                                        : () -> failed.accept(AwsFailure.unwrap(failure))));
    }

    private void askInFull(ScanQuestion question) {
        ScanQuestion full = question.inFull();
        if (scans.move(question, full)) {
            callForGroup(full);
        }
    }

    private void groupCallFailed(ScanQuestion question, AwsFailure failure) {
        if (failure.kind().isAboutGroup()) {
            conclude(question, new ScanFailed(failure));
        } else if (question.depth() == Depth.BRIEF) {
            scans.close(question, new ScanFailed(failure));
        } else {
            scans.failed(
                    question,
                    failure,
                    wait -> timers.startSingleTimer(question, new Then(() -> callForGroup(question)), wait),
                    new ScanFailed(failure));
        }
    }

    private void conclude(ScanQuestion question, ScanReply reply) {
        Optional<Answer> answer = Optional.of(new Answer(question.node(), reply, clock.instant()));
        if (question.depth() != Depth.BRIEF) {
            last = answer;
        }
        if (question.depth() == Depth.FULL) {
            lastFull = answer;
        }
        scans.close(question, reply);
    }

    private Behavior<Command> onLookUp(LookUp lookUp) {
        InstancesQuestion question = new InstancesQuestion(lookUp.node(), lookUp.ids(), lookUp.addresses());
        if (lookUps.join(question, lookUp.replyTo())) {
            callForInstances(question);
        }
        return this;
    }

    private void callForInstances(InstancesQuestion question) {
        await(
                source.lookUp(question.node(), question.ids(), question.addresses()),
                found -> lookUps.close(question, new LookedUp(found.byId(), found.byAddress(), clock.instant())),
                failure -> lookUps.failed(
                        question,
                        failure,
                        wait -> timers.startSingleTimer(question, new Then(() -> callForInstances(question)), wait),
                        new LookUpFailed(failure)));
    }
}
