package io.etcdaws.assembly;

import io.etcdaws.config.Settings;
import io.etcdaws.etcd.ChangeOutcome;
import io.etcdaws.etcd.HttpEtcdClient;
import io.etcdaws.files.FileErrors;
import io.etcdaws.maintenance.Comparer;
import io.etcdaws.maintenance.ComparisonKeeper;
import io.etcdaws.maintenance.DiskKeeper;
import io.etcdaws.maintenance.DiskSpace;
import io.etcdaws.maintenance.LeadershipKeeper;
import io.etcdaws.management.Status;
import io.etcdaws.model.Agreement;
import io.etcdaws.model.Condition;
import io.etcdaws.model.Observation;
import io.etcdaws.model.Witnesses;
import io.etcdaws.peersfile.WitnessFile;
import io.etcdaws.reconcile.InterventionAudit;
import io.etcdaws.reconcile.MonotonicClock;
import io.etcdaws.reconcile.RoundListener;
import io.etcdaws.rules.comparison.ComparisonSchedule;
import io.etcdaws.rules.comparison.Findings;
import io.etcdaws.rules.maintenance.Intervention;
import io.etcdaws.rules.membership.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the actors that watch this node's member beside the rounds, and holds what they have found. Thread-safe. */
final class MemberHealth {
    private static final Logger log = LoggerFactory.getLogger(MemberHealth.class);
    private static final Logger AUDIT = LoggerFactory.getLogger("io.etcdaws.audit");

    private final MonotonicClock clock;
    private final Status status;
    private final AtomicReference<Findings> findings = new AtomicReference<>(Findings.NONE);
    private volatile Optional<Condition> ofDisk = Optional.empty();
    private List<Condition> logged = List.of();

    MemberHealth(MonotonicClock clock, Status status) {
        this.clock = clock;
        this.status = status;
    }

    /** The latest verdict about this node's member. */
    Agreement agreement() {
        return findings.get().agreement();
    }

    /** Logs those that are new or resolved. */
    synchronized List<Condition> conditions() {
        List<Condition> found = Stream.concat(findings.get().condition().stream(), ofDisk.stream())
                .toList();
        found.stream().filter(it -> !logged.contains(it)).forEach(it -> log.warn("{}", it));
        logged.stream().filter(it -> !found.contains(it)).forEach(it -> log.info("resolved: {}", it.message()));
        logged = found;
        return found;
    }

    RoundListener start(ActorContext<?> context, Settings settings, HttpEtcdClient client) {
        WitnessFile file = new WitnessFile(settings.peersFile().path());
        file.read().map(Findings::beginningWith).ifPresent(stored -> findings.compareAndSet(Findings.NONE, stored));
        Duration round = settings.reconcile().interval();
        var comparisons = context.spawn(
                ComparisonKeeper.create(
                        new ComparisonKeeper.Parts(
                                new Comparer(client, settings.etcd()::endpoint),
                                findings,
                                it -> store(it, file),
                                this::audit),
                        ComparisonSchedule.of(round, settings.compareIntervalPerGigabyte())),
                "comparison-keeper");
        var leadership = context.spawn(
                LeadershipKeeper.create(
                        // Rounds come a little earlier or later than their interval.
                        new LeadershipKeeper.Parts(
                                client,
                                settings.etcd()::endpoint,
                                round.multipliedBy(4).dividedBy(5),
                                this::audit)),
                "leadership-keeper");
        DiskSpace space = new DiskSpace(
                client, new DatabaseDirectory(settings.dataDirectory().path()));
        var disk = context.spawn(
                DiskKeeper.create(space, settings.etcd()::endpoint, found -> ofDisk = found),
                "disk-keeper",
                DispatcherSelector.blocking());
        return RoundListener.ofObservations(seen -> {
            disk.tell(new DiskKeeper.Observed(seen));
            comparisons.tell(new ComparisonKeeper.Observed(seen));
            leadership.tell(new LeadershipKeeper.Observed(seen));
        });
    }

    private static void store(Witnesses witnesses, WitnessFile file) {
        try {
            if (!file.read().equals(Optional.of(witnesses))) {
                file.write(witnesses);
            }
        } catch (IOException e) {
            log.warn("cannot note the voters of the last comparison beside the peers file: {}", FileErrors.describe(e));
        }
    }

    private void audit(Observation seen, Intervention intervention, ChangeOutcome outcome) {
        Reason reason = intervention.reason();
        log.info("decided to {}: {} (rule {})", intervention.text(), reason.why(), reason.rule());
        InterventionAudit audit =
                new InterventionAudit(clock.toWallClock(clock.instant()), seen.self(), intervention, outcome);
        AUDIT.info("audit {}", audit.toJson());
        status.intervened(audit);
    }
}
