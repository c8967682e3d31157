package io.etcdaws.reconcile;

import io.etcdaws.aws.AwsFailure;
import io.etcdaws.aws.GroupScanner;
import io.etcdaws.aws.GroupScanner.Depth;
import io.etcdaws.aws.GroupScanner.LookUp;
import io.etcdaws.aws.GroupScanner.LookUpReply;
import io.etcdaws.aws.GroupScanner.Scan;
import io.etcdaws.aws.GroupScanner.ScanReply;
import io.etcdaws.etcd.EtcdClient;
import io.etcdaws.model.Endpoint;
import io.etcdaws.model.Group;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.reconcile.Mailbox.Handler;
import io.etcdaws.reconcile.ObservationDraft.LookUps;
import io.etcdaws.reconcile.Reconciler.Command;
import io.etcdaws.rules.membership.Recheck;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fills one round's draft: reads the group, probes all peers at once, and looks up missing instances in EC2. */
public final class Observer {
    private static final Logger log = LoggerFactory.getLogger(Observer.class);

    public record Inputs(ActorRef<GroupScanner.Command> groupScanner, EtcdClient etcd, Duration probeTimeout) {}

    private final Run run;
    private final Mailbox mailbox;
    private final Inputs sources;
    private final ObservationDraft draft;
    private final Recheck recheck;
    private final Supplier<Behavior<Command>> done;
    private final Handler<AwsFailure> failed;

    Observer(
            Run run,
            ObservationDraft draft,
            Recheck recheck,
            Supplier<Behavior<Command>> done,
            Handler<AwsFailure> failed) {
        this.run = run;
        this.mailbox = run.mailbox();
        this.sources = run.services().observing();
        this.draft = draft;
        this.recheck = recheck;
        this.done = done;
        this.failed = failed;
    }

    Behavior<Command> start(Depth depth) {
        Handler<ScanReply> answered = reply -> reply.fold(
                scanned -> probe(draft.scanned(scanned.group(), scanned.at())), scan -> failed.apply(scan.failure()));
        sources.groupScanner().tell(new Scan(draft.self(), depth, mailbox.replyTo(ScanReply.class, answered)));
        return Behaviors.same();
    }

    Behavior<Command> startWithoutAws(Group last) {
        return probe(draft.remembered(last));
    }

    private Behavior<Command> probe(List<Endpoint> peers) {
        Duration timeout = sources.probeTimeout();
        for (Endpoint peer : peers) {
            CompletionStage<PeerState> asked =
                    CompletableFuture.completedStage(peer).thenCompose(this::ask);
            mailbox.await(asked, state -> onProbed(peer, state), failure -> onProbeFailed(peer, failure));
            // Starts after the client's own timeout, which gives a better answer, and ends the round if that one fails.
            Silent silent = new Silent("no answer within " + timeout.toMillis() + " ms");
            mailbox.schedule(peer, timeout, () -> onProbed(peer, silent));
        }
        return draft.allProbed() ? lookUp() : Behaviors.same();
    }

    private CompletionStage<PeerState> ask(Endpoint peer) {
        return recheck.lastStateOf(peer.address(), draft.self(), draft.group())
                .map(before -> sources.etcd().recheck(peer, before, sources.probeTimeout()))
                .orElseGet(() -> sources.etcd().probe(peer, sources.probeTimeout()));
    }

    private Behavior<Command> onProbed(Endpoint peer, PeerState state) {
        if (draft.isProbed(peer.address())) {
            return Behaviors.same(); // It has answered too late.
        }
        mailbox.cancel(peer);
        return probe(draft.probed(peer.address(), state));
    }

    /** A bug. The peer must not count as absent. */
    private Behavior<Command> onProbeFailed(Endpoint peer, Throwable failure) {
        log.error("unexpected error while probing {}", peer, failure);
        return onProbed(peer, new Silent("unexpected error: " + failure));
    }

    private Behavior<Command> lookUp() {
        LookUps needed = draft.lookUpsNeeded(run.now());
        if (needed.isEmpty()) {
            return done.get();
        }
        var replyTo = mailbox.replyTo(
                LookUpReply.class, reply -> reply.fold(this::onLookedUp, lookUp -> failed.apply(lookUp.failure())));
        sources.groupScanner().tell(new LookUp(draft.self(), needed.ids(), needed.addresses(), replyTo));
        return Behaviors.same();
    }

    private Behavior<Command> onLookedUp(GroupScanner.LookedUp reply) {
        draft.lookedUp(reply.found(), reply.at());
        return done.get();
    }
}
