package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.change.StalledMemberRules;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.platform.etcd.EtcdException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds an entry to etcd's log for the members that {@link StalledMemberRules} finds. The entry changes nothing, so it needs no decision, turn or lock. */
final class StalledMemberWaker {
    private static final Logger log = LoggerFactory.getLogger(StalledMemberWaker.class);

    private final ReconcilerPorts ports;
    private final Function<EtcdEndpoint, CompletionStage<Void>> appendToLog;
    private CompletableFuture<Void> appended = CompletableFuture.completedFuture(null);
    private List<Member> logged = List.of();

    StalledMemberWaker(ReconcilerPorts ports, Function<EtcdEndpoint, CompletionStage<Void>> appendToLog) {
        this.ports = ports;
        this.appendToLog = appendToLog;
    }

    void observed(Observation seen) {
        if (ports.policy().role() != DecisionPolicy.Role.PROXY && appended.isDone()) {
            seen.clusters().withQuorum().ifPresent(view -> wake(view, seen));
        }
    }

    /** Completes when etcd has answered, or the call has timed out. It never fails. */
    CompletionStage<Void> finished() {
        return appended;
    }

    private void wake(ClusterView view, Observation seen) {
        List<Member> stalled = StalledMemberRules.find(view);
        boolean isNews = !stalled.equals(logged);
        logged = stalled;
        Optional<EtcdEndpoint> via = StalledMemberRules.voterToAsk(view)
                .flatMap(voter -> seen.addressOf(voter, view.id()))
                .map(ports::endpointOf);
        if (stalled.isEmpty() || via.isEmpty()) {
            return;
        }
        if (isNews) {
            log.info(
                    "{} has data and does not serve yet; adding an entry to etcd's log, because etcd may wait for one",
                    stalled.getFirst());
        }
        appended = appendToLog
                .apply(via.get())
                .exceptionally(failure -> {
                    if (isNews) {
                        log.warn(
                                "cannot add an entry to etcd's log: {}; trying again in the next round",
                                EtcdException.of(failure).detail());
                    }
                    return null;
                })
                .toCompletableFuture();
    }
}
