package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.round.Reconciler.Command;
import io.etcdaws.membership.round.Reconciler.PeerProbed;
import io.etcdaws.membership.round.Reconciler.ProberStopped;
import io.etcdaws.model.etcd.Endpoint;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** The reconciler's children that probe: one {@link PeerProber} for each peer of the last observation. */
final class Probers {
    private final ActorContext<Command> context;
    private final Function<Endpoint, Behavior<PeerProber.Command>> behavior;
    private final ActorRef<PeerProber.Result> replyTo;
    private final Map<Endpoint, ActorRef<PeerProber.Command>> children = new LinkedHashMap<>();

    Probers(ActorContext<Command> context, Function<Endpoint, Behavior<PeerProber.Command>> behavior) {
        this.context = context;
        this.behavior = behavior;
        this.replyTo = context.messageAdapter(PeerProber.Result.class, PeerProbed::new);
    }

    void probe(Endpoint peer, long id, PeerProber.Depth depth) {
        children.computeIfAbsent(peer, this::spawn).tell(new PeerProber.Probe(id, depth, replyTo));
    }

    private ActorRef<PeerProber.Command> spawn(Endpoint peer) {
        ActorRef<PeerProber.Command> child = context.spawnAnonymous(behavior.apply(peer));
        context.watchWith(child, new ProberStopped(peer));
        return child;
    }

    /** Forgets a prober that has crashed, so that the next probe starts a new one. */
    void forget(Endpoint peer) {
        children.remove(peer);
    }

    /** Stops the probers of peers that are gone. */
    void stopAllExcept(Collection<Endpoint> peers) {
        for (Endpoint peer : List.copyOf(children.keySet())) {
            if (!peers.contains(peer)) {
                ActorRef<PeerProber.Command> child = children.remove(peer);
                context.unwatch(child);
                context.stop(child);
            }
        }
    }
}
