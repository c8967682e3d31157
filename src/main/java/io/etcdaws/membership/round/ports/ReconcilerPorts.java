package io.etcdaws.membership.round.ports;

import io.etcdaws.membership.observe.EarlierBackupSource;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.config.ReconcileSettings;
import io.etcdaws.platform.jobs.OpenConditions;
import io.etcdaws.platform.os.MonotonicClock;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/**
 * Holds the settings of a run, and its ways to look at the world and to report. The simulator replaces them. To change the group or the cluster, a
 * run also needs {@link Actuators}.
 *
 * @param jitter makes a pause a little longer or shorter
 * @param blocking runs the reads and writes of files
 * @param agreement gives the latest verdict on this member's data. Only periodic mode asks for it
 */
public record ReconcilerPorts(
        DecisionPolicy policy,
        ReconcileSettings settings,
        MonotonicClock clock,
        UnaryOperator<Duration> jitter,
        LocalFiles files,
        Executor blocking,
        Supplier<OwnDataAgreement> agreement,
        Sources sources,
        Reports reports) {
    public record Reports(OpenConditions conditions, RoundListener listener) {}

    /** Holds the behaviors of the actors that look at the world. {@code endpoints} says where the etcd at an address of the group is asked. */
    public record Sources(
            Behavior<MetadataReader.Command> metadataReader,
            Function<ActorRef<TerminationNoticeWatcher.Event>, Behavior<TerminationNoticeWatcher.Command>>
                    noticeWatcher,
            Behavior<GroupScanner.Command> groupScanner,
            Function<EtcdEndpoint, Behavior<PeerProber.Command>> prober,
            Function<HostAddress, EtcdEndpoint> endpoints,
            EarlierBackupSource backup) {}

    public boolean isPeriodic() {
        return settings.mode() == ReconcileSettings.Mode.PERIODIC;
    }

    public boolean isPlan() {
        return settings.mode() == ReconcileSettings.Mode.PLAN;
    }

    public MonotonicTime now() {
        return clock.now();
    }

    public EtcdEndpoint endpointOf(HostAddress host) {
        return sources.endpoints().apply(host);
    }

    /** Runs work that blocks on the disk, on another thread. */
    public <T> CompletionStage<T> onDisk(Callable<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        blocking.execute(() -> {
            try {
                done.complete(work.call());
            } catch (Exception | Error e) {
                done.completeExceptionally(e);
            }
        });
        return done;
    }
}
