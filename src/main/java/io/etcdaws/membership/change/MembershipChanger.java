package io.etcdaws.membership.change;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.platform.etcd.EtcdClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** Makes membership changes and leadership transfers, one at a time and with a timeout. Replies once to each request. */
public final class MembershipChanger extends AbstractBehavior<MembershipChanger.Command> {
    public sealed interface Command {}

    /**
     * Makes a change. All voters must have been probed in the same round.
     *
     * @param basis the cluster that the decision was based on
     * @param via the healthy voters, the leader first
     */
    public record Apply(
            MembershipChange change, ClusterView basis, List<EtcdEndpoint> via, ActorRef<ChangeOutcome> replyTo)
            implements Command {
        public Apply {
            via = List.copyOf(via);
        }
    }

    /** Transfers the leadership. The v2 API cannot do this. */
    public record TransferLeadership(Member to, ClusterView basis, EtcdEndpoint leader, ActorRef<ChangeOutcome> replyTo)
            implements Command {}

    private record Ended(ChangeAttempt attempt, ChangeOutcome outcome) implements Command {}

    private record DeadlinePassed(ChangeAttempt attempt) implements Command {}

    private record Running(ChangeAttempt attempt, ActorRef<ChangeOutcome> replyTo) {}

    /** The highest number of calls that one change makes. Each of them may time out. */
    private static final int CALLS = 10;

    private static final Duration LONGEST_PROBE = Duration.ofSeconds(2);

    private final TimerScheduler<Command> timers;
    private final ChangeAttempt.Context shared;
    private final Duration deadline;
    private Optional<Running> running = Optional.empty();

    private MembershipChanger(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            EtcdClient client,
            String holder,
            Duration changeTimeout) {
        super(context);
        Duration probe = changeTimeout.compareTo(LONGEST_PROBE) < 0 ? changeTimeout : LONGEST_PROBE;
        this.timers = timers;
        this.shared = new ChangeAttempt.Context(client, this::pause, probe, holder, ConcurrentHashMap.newKeySet());
        this.deadline = changeTimeout.multipliedBy(CALLS).plus(ChangeAttempt.LONGER_THAN_AN_ELECTION);
    }

    /** Creates the actor. {@code changeTimeout} applies to each call, so a whole change may take several times longer. */
    public static Behavior<Command> create(EtcdClient client, String holder, Duration changeTimeout) {
        return Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new MembershipChanger(context, timers, client, holder, changeTimeout)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Apply.class, this::onApply)
                .onMessage(TransferLeadership.class, this::onTransfer)
                .onMessage(Ended.class, ended -> finish(ended.attempt(), ended.outcome()))
                .onMessage(DeadlinePassed.class, this::onDeadlinePassed)
                .onSignal(PostStop.class, this::onPostStop)
                .build();
    }

    private Behavior<Command> onApply(Apply apply) {
        return begin(new LockedMembershipChange(shared, apply.change(), apply.basis(), apply.via()), apply.replyTo());
    }

    private Behavior<Command> onTransfer(TransferLeadership asked) {
        return begin(new LeadershipTransfer(shared, asked.to(), asked.basis(), asked.leader()), asked.replyTo());
    }

    /** Returns a stage that completes after this duration. Any thread may call this method. */
    private CompletionStage<Void> pause(Duration duration) {
        ActorSystem<?> system = getContext().getSystem();
        CompletableFuture<Void> passed = new CompletableFuture<>();
        system.scheduler().scheduleOnce(duration, () -> passed.complete(null), system.executionContext());
        return passed;
    }

    private Behavior<Command> begin(ChangeAttempt attempt, ActorRef<ChangeOutcome> replyTo) {
        if (running.isPresent()) {
            replyTo.tell(new ChangeOutcome.Refused("this node is already making another change", false));
            return this;
        }
        running = Optional.of(new Running(attempt, replyTo));
        timers.startSingleTimer(new DeadlinePassed(attempt), deadline);
        getContext().pipeToSelf(attempt.run(), (outcome, _) -> new Ended(attempt, outcome));
        return this;
    }

    private Behavior<Command> onDeadlinePassed(DeadlinePassed message) {
        String tooLong = "not finished within " + deadline.toSeconds() + " s";
        return finish(
                message.attempt(),
                message.attempt().abandon()
                        ? new ChangeOutcome.Refused(tooLong + "; it was not sent", false)
                        : new ChangeOutcome.Uncertain(tooLong + "; it was sent"));
    }

    @SuppressWarnings("ReferenceEquality")
    private Behavior<Command> finish(ChangeAttempt attempt, ChangeOutcome outcome) {
        // An attempt that timed out still ends later.
        running.filter(it -> it.attempt() == attempt).ifPresent(it -> {
            timers.cancelAll();
            running = Optional.empty();
            it.replyTo().tell(outcome);
        });
        return this;
    }

    private Behavior<Command> onPostStop(PostStop signal) {
        running.ifPresent(it -> it.attempt().abandon());
        return this;
    }
}
