package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.GroupScanner.LookUp;
import io.etcdaws.membership.observe.GroupScanner.LookUpReply;
import io.etcdaws.membership.observe.GroupScanner.Scan;
import io.etcdaws.membership.observe.GroupScanner.ScanReply;
import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.round.ObservationDraft.LookUps;
import io.etcdaws.membership.round.Reconciler.Command;
import io.etcdaws.membership.round.Reconciler.FilesRead;
import io.etcdaws.membership.round.Reconciler.GroupScanned;
import io.etcdaws.membership.round.Reconciler.InstancesLookedUp;
import io.etcdaws.membership.rules.Recheck;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Group;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.RevisionLimit;
import io.etcdaws.model.etcd.Endpoint;
import io.etcdaws.platform.aws.AwsFailure;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes one observation: reads the group, probes all peers at once, looks up missing instances in EC2, and reads the files. */
public final class Observer {
    private static final Logger log = LoggerFactory.getLogger(Observer.class);

    /**
     * The actors that observe.
     *
     * @param prober makes the actor that probes a peer
     */
    public record Inputs(
            ActorRef<GroupScanner.Command> groupScanner, Function<Endpoint, Behavior<PeerProber.Command>> prober) {}

    private final Run run;
    private final Probers probers;
    private final long id;
    private final ObservationDraft draft;
    private final Recheck recheck;
    private Optional<AwsFailure> withoutAws = Optional.empty();

    /** The id tells the probes of this observation from those of earlier ones. */
    Observer(Run run, Probers probers, long id, ObservationDraft draft, Recheck recheck) {
        this.run = run;
        this.probers = probers;
        this.id = id;
        this.draft = draft;
        this.recheck = recheck;
    }

    ObservationDraft draft() {
        return draft;
    }

    /** Why this observation uses the group as it was seen last, if it does. */
    Optional<AwsFailure> withoutAws() {
        return withoutAws;
    }

    Behavior<Command> start(Depth depth) {
        run.situation().awaited = Awaited.AWS;
        var replyTo = run.context().messageAdapter(ScanReply.class, GroupScanned::new);
        run.services().observing().groupScanner().tell(new Scan(draft.self(), depth, replyTo));
        return Behaviors.same();
    }

    Behavior<Command> startWithoutAws(Group last, AwsFailure failure) {
        withoutAws = Optional.of(failure);
        return probe(draft.remembered(last));
    }

    Behavior<Command> onScanned(GroupScanner.Scanned scanned) {
        return probe(draft.scanned(scanned.group(), scanned.at()));
    }

    private Behavior<Command> probe(List<Endpoint> peers) {
        run.situation().awaited = Awaited.PEERS;
        for (Endpoint peer : peers) {
            boolean brief = recheck.isStatusEnough(peer.address(), draft.self(), draft.group());
            probers.probe(peer, id, brief ? PeerProber.Depth.STATUS : PeerProber.Depth.FULL);
        }
        if (!draft.allProbed()) {
            return Behaviors.same();
        }
        probers.stopAllExcept(draft.asked().values());
        return lookUp();
    }

    Behavior<Command> onProbed(PeerProber.Result result) {
        return result.id() == id ? record(result.peer(), result.state()) : Behaviors.same();
    }

    /** A bug. The peer must not count as absent. */
    Behavior<Command> onProberStopped(Endpoint peer) {
        log.error("the prober of {} stopped unexpectedly; the next round starts a new one", peer);
        probers.forget(peer);
        return record(peer, new Silent("unexpected error: its prober stopped"));
    }

    /** Also probes the members that only this peer's list names. */
    private Behavior<Command> record(Endpoint peer, PeerState state) {
        return draft.awaits(peer) ? probe(draft.probed(peer.address(), state)) : Behaviors.same();
    }

    private Behavior<Command> lookUp() {
        LookUps needed = draft.lookUpsNeeded(run.now());
        if (needed.isEmpty()) {
            return readFiles();
        }
        run.situation().awaited = Awaited.AWS;
        var replyTo = run.context().messageAdapter(LookUpReply.class, InstancesLookedUp::new);
        run.services()
                .observing()
                .groupScanner()
                .tell(new LookUp(draft.self(), needed.ids(), needed.addresses(), replyTo));
        return Behaviors.same();
    }

    Behavior<Command> onLookedUp(GroupScanner.LookedUp reply) {
        draft.lookedUp(reply.found(), reply.at());
        return readFiles();
    }

    /** Comes last: an empty data directory only counts as lost if it was empty after the members listed this node as started. */
    private Behavior<Command> readFiles() {
        run.situation().awaited = Awaited.DISK;
        LocalFiles files = run.services().files();
        Optional<RevisionLimit> limit = draft.group().clusterTag().flatMap(ClusterTag::limit);
        return run.await(
                run.onDisk(() -> limit.isPresent()
                        ? files.read()
                                .atRevision(files.stoppedRevision(limit.get().cluster()))
                        : files.read()),
                FilesRead::new);
    }
}
