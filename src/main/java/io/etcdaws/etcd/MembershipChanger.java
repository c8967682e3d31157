package io.etcdaws.etcd;

import io.etcdaws.membership.ClusterView;
import io.etcdaws.membership.Endpoint;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MembershipChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/** Makes membership changes and leadership transfers, one at a time and with a timeout. Replies once to each request. */
public final class MembershipChanger extends AbstractBehavior<MembershipChanger.Command> {
    public sealed interface Command {}

    /**
     * Makes a change. All voters must have been probed in the same round.
     *
     * @param basis the cluster that the decision was based on
     * @param via the healthy voters, the leader first
     */
    public record Apply(MembershipChange change, ClusterView basis, List<Endpoint> via, ActorRef<ChangeOutcome> replyTo)
            implements Command {
        public Apply {
            via = List.copyOf(via);
        }
    }

    /**
     * Transfers the leadership. The v2 API cannot do this.
     *
     * @param to the next leader
     * @param leader the present leader
     */
    public record TransferLeadership(Member to, ClusterView basis, Endpoint leader, ActorRef<ChangeOutcome> replyTo)
            implements Command {}

    private record Ended(Work work, ChangeOutcome outcome) implements Command {}

    private record DeadlinePassed(Work work) implements Command {}

    private record Running(Work work, ActorRef<ChangeOutcome> replyTo) {}

    /** The most calls of a change that may each time out. */
    private static final int CALLS = 10;

    private static final Duration LONGEST_LAST_LOOK = Duration.ofSeconds(2);

    private final TimerScheduler<Command> timers;
    private final EtcdClient client;
    private final String holder;
    private final Duration lastLook;
    private final Duration deadline;
    private final Pause pause;
    private final Set<EtcdClient.Lock> unreleased = ConcurrentHashMap.newKeySet();
    private Optional<Running> running = Optional.empty();

    private MembershipChanger(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            EtcdClient client,
            String holder,
            Duration changeTimeout,
            ElapsedTime elapsedTime) {
        super(context);
        this.timers = timers;
        this.client = client;
        this.holder = holder;
        this.lastLook = changeTimeout.compareTo(LONGEST_LAST_LOOK) < 0 ? changeTimeout : LONGEST_LAST_LOOK;
        this.deadline = changeTimeout.multipliedBy(CALLS).plus(LockedChange.LONGER_THAN_AN_ELECTION);
        this.pause = Pause.on(context.getSystem(), elapsedTime);
    }

    /** The timeout is that of each call; a whole change may take several times longer. */
    public static Behavior<Command> create(
            EtcdClient client, String holder, Duration changeTimeout, ElapsedTime elapsedTime) {
        return Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new MembershipChanger(context, timers, client, holder, changeTimeout, elapsedTime)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Apply.class, this::onApply)
                .onMessage(TransferLeadership.class, this::onTransfer)
                .onMessage(Ended.class, ended -> finish(ended.work(), ended.outcome()))
                .onMessage(DeadlinePassed.class, this::onDeadlinePassed)
                .onSignal(PostStop.class, this::onPostStop)
                .build();
    }

    private Behavior<Command> onApply(Apply message) {
        return begin(
                new LockedChange(
                        client, pause, holder, message.change(), message.basis(), message.via(), lastLook, unreleased),
                message.replyTo());
    }

    private Behavior<Command> onTransfer(TransferLeadership message) {
        return begin(
                new LeadershipTransfer(client, pause, message.to(), message.basis(), message.leader(), lastLook),
                message.replyTo());
    }

    private Behavior<Command> begin(Work work, ActorRef<ChangeOutcome> replyTo) {
        if (running.isPresent()) {
            replyTo.tell(new ChangeOutcome.Refused("this node is already making another change", false));
            return this;
        }
        running = Optional.of(new Running(work, replyTo));
        timers.startSingleTimer(new DeadlinePassed(work), deadline);
        getContext().pipeToSelf(work.run(), (outcome, failure) -> new Ended(work, outcome(outcome, failure)));
        return this;
    }

    private static ChangeOutcome outcome(@Nullable ChangeOutcome outcome, @Nullable Throwable failure) {
        return outcome != null ? outcome : new ChangeOutcome.Uncertain("unexpected: " + failure);
    }

    private Behavior<Command> onDeadlinePassed(DeadlinePassed message) {
        String tooLong = "not finished within " + deadline.toSeconds() + " s";
        return finish(
                message.work(),
                message.work().abandon()
                        ? new ChangeOutcome.Refused(tooLong + "; it was not sent", false)
                        : new ChangeOutcome.Uncertain(tooLong + "; it was sent"));
    }

    private Behavior<Command> finish(Work work, ChangeOutcome outcome) {
        // Work that timed out still ends later.
        running.filter(it -> it.work() == work).ifPresent(it -> {
            timers.cancelAll();
            running = Optional.empty();
            it.replyTo().tell(outcome);
        });
        return this;
    }

    private Behavior<Command> onPostStop(PostStop signal) {
        running.ifPresent(it -> it.work().abandon());
        return this;
    }
}
