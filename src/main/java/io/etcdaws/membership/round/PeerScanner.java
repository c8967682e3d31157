package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/** Probes all peers of an observation at once, and then asks some of them for details. It keeps one {@link PeerProber} for each peer of the last scan. */
final class PeerScanner extends AbstractBehavior<PeerScanner.Command> {
    /**
     * While a cluster may form, a probe in the other IP family gets only this much time. A firewall may drop that family, and an observation that takes
     * too long forms no cluster.
     */
    private static final Duration FOR_OTHER_FAMILY = Duration.ofSeconds(2);

    sealed interface Command {}

    /** Asks for the draft with the answers of the peers. The next request may follow after the reply. */
    record Scan(
            ObservationDraft draft,
            LastHealthyPeers lastHealthy,
            Set<InstanceId> terminated,
            ActorRef<ObservationDraft> replyTo)
            implements Command {}

    private record Probed(PeerProber.Result result) implements Command {}

    private record Detailed(PeerProber.Details result) implements Command {}

    private final ReconcilerPorts ports;
    private final Map<EtcdEndpoint, ActorRef<PeerProber.Command>> probers = new LinkedHashMap<>();

    /** Counts the scans. The number tells the answers of a scan from the late ones of an earlier scan. */
    private long id;

    private PeerScanner(ActorContext<Command> context, ReconcilerPorts ports) {
        super(context);
        this.ports = ports;
    }

    static Behavior<Command> create(ReconcilerPorts ports) {
        return Behaviors.setup(context -> new PeerScanner(context, ports));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Scan.class, this::onScan)
                .onSignal(Terminated.class, ReconcilerSupervisor::escalate)
                .build();
    }

    private Behavior<Command> onScan(Scan scan) {
        id++;
        ObservationDraft draft = scan.draft();
        return probing(
                scan,
                PeerProbeSet.of(draft.group(), draft.self(), ports.policy().role(), ports::endpointOf));
    }

    /** Probes the peers. A member that only a peer's member list names is probed as soon as that peer has answered. */
    private Behavior<Command> probing(Scan scan, PeerProbeSet probes) {
        ObservationDraft draft = scan.draft();
        boolean mayForm = draft.group().clusterTag().stream().allMatch(ClusterTag::forming);
        var replyTo = getContext().messageAdapter(PeerProber.Result.class, Probed::new);
        for (EtcdEndpoint peer : probes.added()) {
            boolean brief = scan.lastHealthy().isStatusEnough(peer.address(), draft.self(), draft.group());
            PeerProber.Depth depth = brief ? PeerProber.Depth.STATUS : PeerProber.Depth.FULL;
            proberOf(peer).tell(new PeerProber.Probe(id, depth, replyTo));
            if (mayForm && probes.searchesOtherFamilyAt(peer)) {
                var silence = new PeerProber.Result(id, peer, PeerState.Silent.NOT_ASKED);
                getContext().scheduleOnce(FOR_OTHER_FAMILY, getContext().getSelf(), new Probed(silence));
            }
        }
        if (probes.areAnswered()) {
            stopProbersExcept(probes.asked().values());
            return askDetails(scan, draft.probed(probes.asked(), probes.states()));
        }
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(Probed.class, probed -> onProbed(scan, probes, probed.result()))
                .build();
    }

    private Behavior<Command> onProbed(Scan scan, PeerProbeSet probes, PeerProber.Result it) {
        return it.id() == id && probes.awaits(it.peer())
                ? probing(scan, probes.with(it.peer().address(), it.state(), scan.terminated(), ports::endpointOf))
                : Behaviors.same();
    }

    private Behavior<Command> askDetails(Scan scan, ObservationDraft draft) {
        var replyTo = getContext().messageAdapter(PeerProber.Details.class, Detailed::new);
        for (HostAddress address : draft.detailsNeeded()) {
            EtcdEndpoint peer = Objects.requireNonNull(draft.probed().get(address));
            proberOf(peer).tell(new PeerProber.AskDetails(id, replyTo));
        }
        return awaitingDetails(scan, draft);
    }

    private Behavior<Command> awaitingDetails(Scan scan, ObservationDraft draft) {
        if (draft.detailsNeeded().isEmpty()) {
            scan.replyTo().tell(draft);
            return this;
        }
        return ReconcilerSupervisor.escalating(Command.class)
                .onMessage(Detailed.class, detailed -> onDetailed(scan, draft, detailed.result()))
                .build();
    }

    private Behavior<Command> onDetailed(Scan scan, ObservationDraft draft, PeerProber.Details it) {
        return it.id() == id
                ? awaitingDetails(scan, draft.detailed(it.peer().address(), it.details()))
                : Behaviors.same();
    }

    private ActorRef<PeerProber.Command> proberOf(EtcdEndpoint peer) {
        return probers.computeIfAbsent(peer, _ -> {
            var prober = getContext().spawnAnonymous(ports.sources().prober().apply(peer));
            getContext().watch(prober);
            return prober;
        });
    }

    private void stopProbersExcept(Collection<EtcdEndpoint> peers) {
        for (EtcdEndpoint peer : List.copyOf(probers.keySet())) {
            if (!peers.contains(peer)) {
                ActorRef<PeerProber.Command> prober = probers.remove(peer);
                getContext().unwatch(prober);
                getContext().stop(prober);
            }
        }
    }
}
