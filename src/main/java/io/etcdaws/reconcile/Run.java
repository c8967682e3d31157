package io.etcdaws.reconcile;

import io.etcdaws.etcd.ChangeOutcome;
import io.etcdaws.membership.Condition;
import io.etcdaws.membership.Conditions;
import io.etcdaws.membership.Decision;
import io.etcdaws.membership.Decision.ChangeMembership;
import io.etcdaws.membership.InstanceId;
import io.etcdaws.membership.Node;
import io.etcdaws.membership.Observation;
import io.etcdaws.membership.Policy;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import io.etcdaws.reconcile.Reconciler.Services;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the parts of a run share: what it has seen, decided and done. It notifies the listeners. Only used on the reconciler's thread.
 */
final class Run {
    private static final Logger AUDIT = LoggerFactory.getLogger("io.etcdaws.audit");

    private record Seen(Observation observation, Decision decision) {}

    private final Services services;
    private final Policy policy;
    private final ReconcileSettings settings;
    private final Narrator narrator;
    private final Pacing pacing;
    private Situation situation = Situation.blank();
    private long round;
    private Instant startedAt;
    private Optional<Seen> ofThisRound = Optional.empty();
    private Optional<Seen> last = Optional.empty();
    private List<Condition> conditions = List.of();
    private Optional<InstanceId> instance = Optional.empty();
    private String doing = "reading the instance metadata";

    Run(Services services, Policy policy, ReconcileSettings settings) {
        this.services = services;
        this.policy = policy;
        this.settings = settings;
        this.narrator = new Narrator(settings.mode());
        this.startedAt = now();
        this.pacing = new Pacing(settings, services.jitter(), now());
    }

    Services services() {
        return services;
    }

    Policy policy() {
        return policy;
    }

    ReconcileSettings settings() {
        return settings;
    }

    boolean isPeriodic() {
        return settings.mode() == Mode.PERIODIC;
    }

    Narrator narrator() {
        return narrator;
    }

    Pacing pacing() {
        return pacing;
    }

    Instant now() {
        return services.clock().instant();
    }

    long round() {
        return round;
    }

    void beginRound() {
        round++;
        startedAt = now();
        ofThisRound = Optional.empty();
        services.listener().began(startedAt);
    }

    /** Also reports the conditions that need attention, including those from this node's files. */
    void decided(Observation seen, Decision made, Optional<Condition> ofFiles) {
        ofThisRound = Optional.of(new Seen(seen, made));
        last = ofThisRound;
        conditions = Stream.concat(Conditions.of(seen, policy).stream(), ofFiles.stream())
                .toList();
        narrator.conditions(conditions);
    }

    /** Records a membership change that this node has tried. */
    void changed(ChangeMembership change, ChangeOutcome outcome, Node self) {
        Audit audit = new Audit(services.clock().toWallClock(now()), self, change, outcome);
        AUDIT.info("audit {}", audit.toJson());
        services.listener().changed(audit);
    }

    void endRound(String result, boolean failed, boolean converged, Duration nextIn) {
        services.listener()
                .ended(new Round(
                        round,
                        startedAt,
                        Duration.between(startedAt, now()),
                        ofThisRound.map(Seen::observation),
                        ofThisRound.map(Seen::decision),
                        conditions,
                        result,
                        failed,
                        situation.settled(),
                        converged,
                        nextIn));
    }

    /** The last observation that was complete. */
    Optional<Observation> observation() {
        return last.map(Seen::observation);
    }

    Optional<Decision> decision() {
        return last.map(Seen::decision);
    }

    Situation situation() {
        return situation;
    }

    void change(UnaryOperator<Situation> change) {
        situation = change.apply(situation);
    }

    /** This instance, as soon as it is known. */
    Optional<InstanceId> instance() {
        return instance;
    }

    void identify(Optional<InstanceId> known) {
        instance = known;
    }

    /** What it is doing, for the message if it times out. */
    String doing() {
        return doing;
    }

    void does(String what) {
        doing = what;
    }

    /** Works on the disk, on another thread. */
    <T> CompletableFuture<T> onDisk(Callable<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        services.blocking().execute(() -> {
            try {
                done.complete(work.call());
            } catch (Exception | Error e) {
                done.completeExceptionally(e);
            }
        });
        return done;
    }
}
