package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.GroupScanner.Scanned;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.MetadataReader.Identified;
import io.etcdaws.membership.round.Reconciler.BriefMetadataRead;
import io.etcdaws.membership.round.Reconciler.BriefScanEnded;
import io.etcdaws.membership.round.Reconciler.Command;
import io.etcdaws.membership.round.Reconciler.LateTag;
import io.etcdaws.membership.round.Reconciler.TagRead;
import io.etcdaws.membership.rules.OwnData;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets etcd start with this node's own data, without asking any peer. It asks AWS for the group's tag, and starts even without an
 * answer. If the start is in doubt, the {@link Reconciler} tries a round first, and returns here if AWS fails.
 */
record OwnDataStart(Run run) {
    private static final Logger log = LoggerFactory.getLogger(OwnDataStart.class);

    /** AWS answers within half a second. Without a network, this delays the start of etcd. */
    private static final Duration LIMIT = Duration.ofSeconds(3);

    /** A long wait for the tag leaves this much of the run, to write the peers file. */
    private static final Duration RESERVE = Duration.ofSeconds(3);

    /** The time for a reply is over. */
    private record Expired() {}

    Behavior<Command> askForIdentity(Instant endOfRun) {
        Duration longest = Duration.between(run.now(), endOfRun).minus(RESERVE);
        Duration limit = waitsForTag() && longest.compareTo(LIMIT) > 0 ? longest : LIMIT;
        Instant deadline = run.now().plus(limit);
        // Without an id from the hardware, late metadata leads to a round, which is safer than a shorter wait for the
        // tag.
        Duration forIdentity = files().machine().isPresent() ? limit : LIMIT;
        run.situation().awaited = Awaited.METADATA;
        ActorRef<MetadataReader.Reply> replyTo = replyWithin(
                forIdentity,
                Identified.class,
                self -> new BriefMetadataRead(self.map(Identified::node), deadline),
                late -> Optional.empty());
        run.services().metadata().tell(new MetadataReader.Read(replyTo));
        return Behaviors.same();
    }

    Behavior<Command> askForGroup(Node self, Instant deadline) {
        Duration left = Duration.between(run.now(), deadline);
        run.situation().awaited = Awaited.AWS;
        ActorRef<GroupScanner.ScanReply> replyTo = replyWithin(
                left,
                Scanned.class,
                scan -> new BriefScanEnded(self, scan.map(Scanned::group)),
                late -> Optional.of(new LateTag(late.group())));
        Depth depth = waitsForTag() ? Depth.TAG : Depth.BRIEF;
        run.services().observing().groupScanner().tell(new GroupScanner.Scan(self, depth, replyTo));
        return Behaviors.same();
    }

    /** Precedes a round if no tag has arrived yet. A round also needs EC2. If only that fails, the tag can still forbid the start. */
    Behavior<Command> askForTag(Node self) {
        run.situation().awaited = Awaited.AWS;
        var replyTo = run.context().messageAdapter(GroupScanner.ScanReply.class, TagRead::new);
        run.services().observing().groupScanner().tell(new GroupScanner.Scan(self, Depth.TAG, replyTo));
        return Behaviors.same();
    }

    private boolean waitsForTag() {
        LocalFiles.Contents files = files();
        return OwnData.waitsForTag(files.dataDirectory(), files.storedCluster(), files.etcdEndedEarly());
    }

    private LocalFiles.Contents files() {
        return run.situation().files.orElseThrow();
    }

    /**
     * An address for one reply; a failure and silence are both empty. A late reply never gets the same message, so that no round takes it for
     * the reply to its own request. Pekko's {@code ask} would answer on the common pool, which the simulator does not control.
     */
    private <R, T extends R> ActorRef<R> replyWithin(
            Duration limit,
            Class<T> success,
            Function<Optional<T>, Command> message,
            Function<T, Optional<Command>> ifLate) {
        ActorRef<Command> reconciler = run.context().getSelf();
        Behavior<Object> expired = Behaviors.receiveMessage(late -> {
            Optional.of(late)
                    .filter(success::isInstance)
                    .map(success::cast)
                    .flatMap(ifLate)
                    .ifPresent(reconciler::tell);
            return Behaviors.stopped();
        });
        Behavior<Object> waiting = Behaviors.withTimers(timers -> {
            timers.startSingleTimer(new Expired(), limit);
            return Behaviors.receiveMessage(first -> {
                reconciler.tell(message.apply(
                        Optional.of(first).filter(success::isInstance).map(success::cast)));
                return first instanceof Expired ? expired : Behaviors.stopped();
            });
        });
        return run.context().spawnAnonymous(waiting).narrow();
    }

    /** Empty if the peers must be asked first. */
    Optional<Decision> decideWithoutPeers(Optional<Node> self) {
        LocalFiles.Contents files = files();
        Optional<OwnData.Known> known = known(
                self,
                OwnData.findDoubt(
                        files.dataDirectory(), files.storedCluster(), files.etcdEndedEarly(), run.situation().group));
        Optional<Decision> decided = known.flatMap(it -> OwnData.decideWithoutPeers(it, run.policy()));
        // Periodic mode usually finds etcd running.
        if (decided.isEmpty() && !run.isPeriodic()) {
            known.flatMap(OwnData::whyPeersAreAsked)
                    .ifPresent(why -> log.info(
                            "this node needs AWS to ask its peers before etcd starts: {} (rule {})",
                            why,
                            Rule.START_WITH_OWN_DATA));
        }
        return announce(decided);
    }

    /** Once AWS has failed, a doubt alone no longer keeps etcd down. Empty if the start is still not known to be safe. */
    Optional<Decision> decideAfter(RunResult failure, Optional<Node> self) {
        Optional<Decision> decided =
                known(self, Optional.empty()).flatMap(it -> OwnData.decideWithoutPeers(it, run.policy()));
        if (decided.isPresent()) {
            log.warn("this node cannot ask its peers: {}", failure.message());
        }
        return announce(decided);
    }

    /** Empty without an instance id. */
    private Optional<OwnData.Known> known(Optional<Node> self, Optional<String> doubt) {
        LocalFiles.Contents files = files();
        Situation situation = run.situation();
        situation.instance = self.map(Node::id).or(files::machine);
        return situation.instance.map(instance -> {
            PeersFileState peersFile = self.map(files::peersFileOf).orElseGet(() -> files.peersFileOf(instance));
            Optional<ClusterTag> tag = situation.group.flatMap(Group::clusterTag);
            return new OwnData.Known(
                    instance, self, files.dataDirectory(), peersFile, files.storedCluster(), tag, doubt);
        });
    }

    private Optional<Decision> announce(Optional<Decision> decided) {
        if (decided.isPresent() && run.situation().group.isEmpty()) {
            run.narrator()
                    .logObstacle("AWS has not described the group, so this node decides from its own files", run.now());
        }
        decided.ifPresent(decision -> run.narrator().logDecision(decision, run.now(), Optional.empty()));
        run.situation().ownStart = decided;
        return decided;
    }
}
