package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.GroupScanner.Scanned;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.MetadataReader.Identified;
import io.etcdaws.membership.round.Reconciler.BriefMetadataRead;
import io.etcdaws.membership.round.Reconciler.BriefScanEnded;
import io.etcdaws.membership.round.Reconciler.Command;
import io.etcdaws.membership.rules.OwnData;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Group;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.aws.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Lets etcd start with this node's own data, without asking any peer. It asks AWS briefly, and usually starts even without an
 * answer. If the start is in doubt, the {@link Reconciler} tries a round first, and returns here if AWS fails.
 */
record OwnDataStart(Run run) {
    /** AWS answers within half a second. Without a network, this delays the start of etcd. */
    private static final Duration LIMIT = Duration.ofSeconds(3);

    /** The time for a reply is over. */
    private record Expired() {}

    Behavior<Command> askForIdentity() {
        Instant deadline = run.now().plus(LIMIT);
        ActorRef<MetadataReader.Reply> replyTo = replyWithin(
                LIMIT, Identified.class, self -> new BriefMetadataRead(self.map(Identified::node), deadline));
        run.services().metadata().tell(new MetadataReader.Read(replyTo));
        return Behaviors.same();
    }

    Behavior<Command> askForGroup(Node self, Instant deadline) {
        Duration left = Duration.between(run.now(), deadline);
        ActorRef<GroupScanner.ScanReply> replyTo =
                replyWithin(left, Scanned.class, scan -> new BriefScanEnded(self, scan.map(Scanned::group)));
        run.services().observing().groupScanner().tell(new GroupScanner.Scan(self, Depth.BRIEF, replyTo));
        return Behaviors.same();
    }

    /**
     * An address for one reply; a failure and silence are both empty. A late reply is dropped, so that no round takes it for the reply to
     * its own request. Pekko's {@code ask} would answer on the common pool, which the simulator does not control.
     */
    private <R, T extends R> ActorRef<R> replyWithin(
            Duration limit, Class<T> success, Function<Optional<T>, Command> message) {
        ActorRef<Command> reconciler = run.context().getSelf();
        Behavior<Object> waiting = Behaviors.withTimers(timers -> {
            timers.startSingleTimer(new Expired(), limit);
            return Behaviors.receiveMessage(first -> {
                reconciler.tell(message.apply(
                        Optional.of(first).filter(success::isInstance).map(success::cast)));
                return Behaviors.stopped();
            });
        });
        return run.context().spawnAnonymous(waiting).narrow();
    }

    /** Empty if such a start is not known to be safe. */
    Optional<Decision> decide(Optional<Node> self, LocalFiles.Contents files, boolean asksPeers) {
        Situation situation = run.situation();
        situation.instance = self.map(Node::id).or(files::machine);
        Optional<Decision> decided = situation.instance.flatMap(instance -> {
            PeersFileState peersFile = self.map(files::peersFileOf).orElseGet(() -> files.peersFileOf(instance));
            Optional<ClusterTag> tag = situation.group.flatMap(Group::clusterTag);
            var known = new OwnData.Known(
                    instance, self, files.dataDirectory(), peersFile, files.storedCluster(), tag, asksPeers);
            return OwnData.decideWithoutPeers(known, run.policy());
        });
        if (decided.isPresent() && situation.group.isEmpty()) {
            run.narrator()
                    .logObstacle("AWS has not described the group, so this node decides from its own files", run.now());
        }
        decided.ifPresent(decision -> run.narrator().logDecision(decision, run.now(), Optional.empty()));
        return decided;
    }
}
