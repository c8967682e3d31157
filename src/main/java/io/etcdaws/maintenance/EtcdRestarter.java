package io.etcdaws.maintenance;

import io.etcdaws.maintenance.rules.MaintenanceStep;
import io.etcdaws.maintenance.rules.RestartStep;
import io.etcdaws.maintenance.rules.RestartStep.Phase;
import io.etcdaws.maintenance.rules.RollingRestartRules;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.membership.change.EtcdStartTimeReader;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Takes the steps of the {@link RollingRestartRules}. */
final class EtcdRestarter implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final CommandSession session;
    private final Retry retry;
    private final List<String> taken = new ArrayList<>();
    private Optional<MembershipLock> lock = Optional.empty();

    EtcdRestarter(CommandSession session, Duration timeout) {
        this.session = session;
        this.retry = Retry.within(timeout, PAUSE);
    }

    /** Returns the steps that changed something. */
    List<String> run(Observation first) throws CommandFailedException, CredentialsException, IOException {
        Observation seen = first;
        RestartStep step = RollingRestartRules.next(Phase.UNLOCKED, seen, Map.of());
        while (true) {
            switch (step) {
                case RestartStep.Done() -> {
                    return taken;
                }
                case RestartStep.Pending pending -> {
                    Phase phase = take(pending, seen);
                    try {
                        seen = ClusterAccess.of(session).observe();
                        step = RollingRestartRules.next(
                                phase, seen, phase == Phase.LOCKED ? startTimes(session, seen) : Map.of());
                    } catch (CommandFailedException e) {
                        step = RollingRestartRules.withoutObservation(phase).orElseThrow(() -> e);
                    }
                }
            }
        }
    }

    /** Only the leader's node needs them. */
    static Map<MemberId, Instant> startTimes(CommandSession session, Observation seen) throws CredentialsException {
        Optional<ClusterView> view = ObservedCluster.withQuorum(seen);
        if (view.isEmpty() || !(seen.ownEtcd() instanceof PeerState.Serving own && own.leads())) {
            return Map.of();
        }
        ClusterAccess cluster = ClusterAccess.of(session);
        return EtcdException.await(EtcdStartTimeReader.ask(
                cluster.client(),
                view.get(),
                List.of(cluster.endpoint(seen.self().address()))));
    }

    private Phase take(RestartStep.Pending step, Observation seen)
            throws CommandFailedException, CredentialsException, IOException {
        try {
            return switch (step) {
                case RestartStep.Lock() -> lock(seen.self());
                case RestartStep.Take take -> act(take, seen);
                case RestartStep.Delay(String reason, Phase then) -> pause(reason, then);
            };
        } catch (EtcdException e) {
            return pause(String.valueOf(e.getMessage()), Phase.UNLOCKED);
        }
    }

    private Phase lock(LocalNode self) throws CommandFailedException, CredentialsException {
        ClusterAccess cluster = ClusterAccess.of(session);
        lock = Optional.of(MembershipLock.tryOnce(
                cluster.client(), cluster.endpoint(self.address()), "a restart of etcd on " + self.id()));
        Optional<String> other = lock.get().otherHolder();
        return other.isPresent() ? pause("the members are locked by " + other.get(), Phase.UNLOCKED) : Phase.LOCKED;
    }

    private Phase act(RestartStep.Take step, Observation seen)
            throws CommandFailedException, CredentialsException, IOException {
        session.say(step.action().toString()); // This may block, for example if somebody has stopped the terminal.
        if (lock.orElseThrow().mayExpireSoon()) {
            return pause("the membership lock may expire before this step starts", Phase.UNLOCKED);
        }
        switch (step.action()) {
            case MaintenanceStep.RestartEtcd _ -> {
                endEtcd();
                session.say("waiting until etcd is healthy again");
            }
            case MaintenanceStep.TransferLeadership transfer ->
                DefragCommand.defragmenter(session).take(transfer, seen);
        }
        taken.add(step.action().toString());
        return step.then();
    }

    private Phase pause(String reason, Phase then) throws CommandFailedException {
        if (then == Phase.UNLOCKED) {
            close();
        }
        if (!retry.pause()) {
            Fix fix = then == Phase.RESTARTED
                    ? Fix.of("find the cause in etcd's log", ExternalCommand.LOG_OF_ETCD)
                    : Fix.NONE;
            throw new CommandFailedException(ExitCode.REFUSED, reason, fix);
        }
        return then;
    }

    /** Its service manager starts it again. */
    private void endEtcd() throws CommandFailedException, IOException {
        Settings.DataDirectoryPart directory = session.settings().local().dataDirectory();
        EtcdData data = directory.data();
        if (!data.isInUse() || !data.endEtcd()) {
            throw new CommandFailedException(
                    ExitCode.REFUSED,
                    "cannot stop the etcd that uses " + directory.path()
                            + ": run this as root or as the user of etcd, in the same PID namespace as etcd");
        }
    }

    /** Releases the lock. */
    @Override
    public void close() {
        lock.ifPresent(MembershipLock::close);
        lock = Optional.empty();
    }
}
