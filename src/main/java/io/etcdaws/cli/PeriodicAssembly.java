package io.etcdaws.cli;

import io.etcdaws.management.Liveness;
import io.etcdaws.management.ManagementServer;
import io.etcdaws.management.Metrics;
import io.etcdaws.management.OwnEtcd;
import io.etcdaws.management.Readiness;
import io.etcdaws.management.Status;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.Policy.Role;
import io.etcdaws.peersfile.FilesystemPeersFile;
import io.etcdaws.peersfile.PeersFile;
import io.etcdaws.reconcile.MonotonicClock;
import io.etcdaws.reconcile.Outcome;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import io.etcdaws.reconcile.RoundListener;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Builds periodic mode and everything that watches it. */
final class PeriodicAssembly {
    /** Six attempts of two calls, and a membership change. */
    private static final Duration LONGEST_ROUND = Duration.ofMinutes(5);

    private PeriodicAssembly() {}

    /** Periodic mode, starting with these settings. */
    static Behavior<PeriodicMode.Command> behavior(
            Invocation invocation,
            Map<String, String> environment,
            Settings settings,
            CompletableFuture<Outcome> result) {
        return Behaviors.setup(context -> {
            Executor blocking = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
            MonotonicClock clock = SystemMonotonicClock.start();
            Metrics metrics = new Metrics(clock, Version.read());
            Status status = new Status(clock, Version.read(), settings.policy().role());
            Liveness liveness = new Liveness(clock, LONGEST_ROUND);
            AtomicReference<OwnEtcd> etcd = new AtomicReference<>(PeriodicAssembly::notYet);
            Readiness readiness = readiness(settings, clock, etcd, blocking);
            Assembly.Listeners listeners = new Assembly.Listeners(
                    RoundListener.all(
                            List.of(metrics, status, liveness, readiness, new ServiceManager(environment, blocking))),
                    metrics::awsCall,
                    credentials -> {
                        metrics.certificates(credentials.expiries());
                        status.certificates(address -> credentials.expiryAt(address.host()));
                    },
                    etcd::set,
                    backups -> {
                        metrics.backups(backups);
                        status.backups(backups);
                    },
                    status::quota);
            PeriodicMode.Parts parts = new PeriodicMode.Parts(
                    invocation.config(),
                    () -> Settings.load(invocation, environment),
                    (current, outcome) -> new Assembly(current, Mode.PERIODIC, clock, listeners).reconciler(outcome),
                    status::problem,
                    settings.managementAddress()
                            .map(address -> ManagementServer.start(
                                    context.getSystem(),
                                    address,
                                    ManagementServer.Pages.of(liveness, readiness, metrics, status))));
            return PeriodicMode.create(parts, settings, result);
        });
    }

    private static Readiness readiness(
            Settings settings, MonotonicClock clock, AtomicReference<OwnEtcd> etcd, Executor blocking) {
        if (settings.policy().role() == Role.MEMBER) {
            return Readiness.ofMember(clock, LONGEST_ROUND, self -> etcd.get().probe(self));
        }
        PeersFile file = FilesystemPeersFile.at(settings.peersFile().path());
        return Readiness.ofProxy(
                clock,
                LONGEST_ROUND,
                () -> CompletableFuture.supplyAsync(() -> file.content().isPresent(), blocking));
    }

    private static CompletionStage<PeerState> notYet(Address self) {
        return CompletableFuture.completedFuture(new PeerState.Silent("not probed yet"));
    }
}
