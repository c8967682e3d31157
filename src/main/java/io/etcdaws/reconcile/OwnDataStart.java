package io.etcdaws.reconcile;

import io.etcdaws.aws.GroupScanner;
import io.etcdaws.aws.GroupScanner.Depth;
import io.etcdaws.aws.MetadataReader;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Group;
import io.etcdaws.model.Node;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.reconcile.Mailbox.Handler;
import io.etcdaws.reconcile.Reconciler.Command;
import io.etcdaws.rules.membership.Decision;
import io.etcdaws.rules.membership.OwnData;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Lets etcd start with this node's own data, without asking any peer. It asks AWS briefly, and starts even without an
 * answer; only the group's tag could forbid it.
 *
 * @param otherwise the next step if such a start is not known to be safe
 */
record OwnDataStart(Run run, Enactor enactor, LocalFiles.Contents files, Supplier<Behavior<Command>> otherwise) {
    /** AWS answers within half a second. Without a network, this delays the start of etcd. */
    private static final Duration LIMIT = Duration.ofSeconds(3);

    Behavior<Command> askAwsFirst() {
        Instant deadline = run.now().plus(LIMIT);
        Supplier<Behavior<Command>> unidentified = () -> decide(Optional.empty(), files.etcdEndedEarly());
        Handler<MetadataReader.Reply> answered =
                reply -> reply.fold(self -> askForGroup(self.node(), deadline), failed -> unidentified.get());
        var replyTo = run.mailbox().replyWithin(LIMIT, answered, unidentified);
        run.services().metadata().tell(new MetadataReader.Read(replyTo));
        return Behaviors.same();
    }

    private Behavior<Command> askForGroup(Node self, Instant deadline) {
        Supplier<Behavior<Command>> decide = () -> decide(Optional.of(self), files.etcdEndedEarly());
        Handler<GroupScanner.ScanReply> answered = reply -> {
            run.situation().group = reply.fold(scanned -> Optional.of(scanned.group()), failed -> Optional.empty());
            return decide.get();
        };
        var replyTo = run.mailbox().replyWithin(Duration.between(run.now(), deadline), answered, decide);
        run.services().observing().groupScanner().tell(new GroupScanner.Scan(self, Depth.BRIEF, replyTo));
        return Behaviors.same();
    }

    Behavior<Command> decide(Optional<Node> self, boolean etcdEndedEarly) {
        Situation situation = run.situation();
        situation.instance = self.map(Node::id).or(files::machine);
        Optional<Decision> decided = situation.instance.flatMap(instance -> {
            PeersFileState peersFile = self.map(files::peersFileOf).orElseGet(() -> files.peersFileOf(instance));
            Optional<ClusterTag> tag = situation.group.flatMap(Group::clusterTag);
            var known = new OwnData.Known(instance, self, files.dataDirectory(), peersFile, tag, etcdEndedEarly);
            return OwnData.decideWithoutPeers(known, run.policy());
        });
        if (decided.isEmpty()) {
            return otherwise.get();
        }
        run.narrator().logDecision(decided.get(), run.now(), Optional.empty());
        return enactor.carryOut(decided.get(), Map.of());
    }
}
