package io.etcdaws.membership.launch;

import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.rules.lifecycle.LaunchHookHeartbeatRules;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.GroupActions;
import io.etcdaws.platform.os.MonotonicClock;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the heartbeats of the launch hook, if {@link LaunchHookHeartbeatRules} says so.
 *
 * <p>It has no timer: each heartbeat needs new evidence, so that a node whose rounds fail or hang is replaced.
 */
public final class LaunchHookExtender extends AbstractBehavior<LaunchHookExtender.Command> {
    private static final Logger log = LoggerFactory.getLogger(LaunchHookExtender.class);

    /** Two heartbeats, or two scans, are at least this far apart. The rounds of a new node follow each other much faster. */
    private static final Duration BETWEEN_CALLS = Duration.ofSeconds(10);

    public sealed interface Command {}

    public record Observed(Observation seen) implements Command {}

    /** A round has ended without an observation, because another process has the local lock. */
    public record LockedOut(LocalNode self) implements Command {}

    private record Scanned(LocalNode self, GroupScanner.ScanReply reply) implements Command {}

    private record Extended(String why, String done) implements Command {}

    private record NotExtended(Throwable failure) implements Command {}

    private final DecisionPolicy policy;
    private final MonotonicClock clock;
    private final ActorRef<GroupScanner.Command> scanner;
    private final GroupActions actions;

    /** This is false if the last answer about the group showed that the launch hook does not hold this instance. */
    private boolean mayBeHeld = true;

    private MonotonicTime nextScanAt;
    private MonotonicTime nextHeartbeatAt = MonotonicTime.LONG_AGO;
    private String lastLine = "";

    private LaunchHookExtender(
            ActorContext<Command> context,
            DecisionPolicy policy,
            MonotonicClock clock,
            ActorRef<GroupScanner.Command> scanner,
            GroupActions actions) {
        super(context);
        this.policy = policy;
        this.clock = clock;
        this.scanner = scanner;
        this.actions = actions;
        this.nextScanAt = clock.now().plus(BETWEEN_CALLS);
    }

    public static Behavior<Command> create(
            DecisionPolicy policy, MonotonicClock clock, ActorRef<GroupScanner.Command> scanner, GroupActions actions) {
        return Behaviors.setup(context -> new LaunchHookExtender(context, policy, clock, scanner, actions));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Observed.class, this::onObserved)
                .onMessage(LockedOut.class, this::onLockedOut)
                .onMessage(Scanned.class, this::onScanned)
                .onMessage(Extended.class, this::onExtended)
                .onMessage(NotExtended.class, this::onNotExtended)
                .build();
    }

    private Behavior<Command> onObserved(Observed observed) {
        Observation seen = observed.seen();
        return extendIfDue(seen.self(), seen.group(), LaunchHookHeartbeatRules.whyExtended(seen, policy));
    }

    private Behavior<Command> onLockedOut(LockedOut locked) {
        if (mayBeHeld && !clock.now().isBefore(nextScanAt)) {
            nextScanAt = clock.now().plus(BETWEEN_CALLS);
            var replyTo = getContext()
                    .messageAdapter(GroupScanner.ScanReply.class, reply -> new Scanned(locked.self(), reply));
            scanner.tell(new GroupScanner.Scan(locked.self(), GroupScanner.Depth.LIGHT, replyTo));
        }
        return this;
    }

    private Behavior<Command> onScanned(Scanned scanned) {
        LocalNode self = scanned.self();
        return switch (scanned.reply()) {
            case GroupScanner.Scanned(var group, var _) ->
                extendIfDue(self, group, LaunchHookHeartbeatRules.whyExtended(group, self.id()));
            case GroupScanner.CallFailed(var failure) ->
                logIfNew(
                        log::warn, "cannot find out whether the launch hook must be extended: " + failure.getMessage());
        };
    }

    private Behavior<Command> extendIfDue(LocalNode self, ScalingGroup group, Optional<String> why) {
        MonotonicTime now = clock.now();
        mayBeHeld = LaunchHookHeartbeatRules.holds(group, self.id());
        nextScanAt = now.plus(BETWEEN_CALLS);
        if (why.isPresent() && !now.isBefore(nextHeartbeatAt)) {
            nextHeartbeatAt = now.plus(BETWEEN_CALLS);
            getContext()
                    .pipeToSelf(
                            actions.hold(self, group.name(), LifecycleTransition.LAUNCHING),
                            (done, failure) ->
                                    failure == null ? new Extended(why.get(), done) : new NotExtended(failure));
        }
        return this;
    }

    private Behavior<Command> onExtended(Extended extended) {
        return logIfNew(log::info, extended.why() + "; " + extended.done());
    }

    private Behavior<Command> onNotExtended(NotExtended failed) {
        String why = AwsCallException.unwrap(failed.failure()).getMessage();
        return logIfNew(log::warn, "cannot extend the launch hook, so the group may replace this instance: " + why);
    }

    private Behavior<Command> logIfNew(Consumer<String> level, String line) {
        if (!line.equals(lastLine)) {
            level.accept(line);
        }
        lastLine = line;
        return this;
    }
}
