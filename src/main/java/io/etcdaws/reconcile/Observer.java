package io.etcdaws.reconcile;

import io.etcdaws.aws.AwsFailure;
import io.etcdaws.aws.GroupScanner;
import io.etcdaws.etcd.EtcdClient;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.ClusterView;
import io.etcdaws.membership.Continuity;
import io.etcdaws.membership.Endpoint;
import io.etcdaws.membership.Group;
import io.etcdaws.membership.Node;
import io.etcdaws.membership.Observation;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.PeerState.Silent;
import io.etcdaws.membership.Recheck;
import io.etcdaws.reconcile.ObservationDraft.LookUps;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes one round's observation: reads the group, probes all peers at once, looks up missing instances in EC2, and
 * reads this machine's files.
 */
public final class Observer extends AbstractBehavior<Observer.Command> {
    private static final Logger log = LoggerFactory.getLogger(Observer.class);

    public sealed interface Command {}

    private record ScanAnswered(GroupScanner.ScanReply reply) implements Command {}

    private record LookUpAnswered(GroupScanner.LookUpReply reply) implements Command {}

    private record PeerProbed(Address peer, PeerState state) implements Command {}

    private record FilesRead(LocalFiles.Found found) implements Command {}

    private record FilesBroke(Throwable failure) implements Command {}

    sealed interface Reply {}

    /**
     * The observation of a round.
     *
     * @param asked the probed peers
     * @param memory for the next round
     */
    record Observed(Observation observation, Map<Address, Endpoint> asked, Memory memory) implements Reply {
        Observed with(Continuity known) {
            return new Observed(observation.with(known), asked, memory);
        }

        /** The client URLs of the healthy voters, the leader first. */
        List<Endpoint> healthyVoters(ClusterView view) {
            return view.voters().stream()
                    .filter(view::healthy)
                    .sorted(Comparator.comparing(voter -> !view.leader().equals(Optional.of(voter.id()))))
                    .flatMap(voter -> observation.addressOf(voter, view.id()).stream())
                    .flatMap(address -> Optional.ofNullable(asked.get(address)).stream())
                    .toList();
        }
    }

    record ObservationFailed(AwsFailure failure) implements Reply {}

    record FilesUnusable(Throwable failure) implements Reply {}

    public record Sources(ActorRef<GroupScanner.Command> groupScanner, EtcdClient etcd, Duration probeTimeout) {}

    private final TimerScheduler<Command> timers;
    private final Sources sources;
    private final Node self;
    private final ObservationDraft draft;
    private final Recheck recheck;
    private final Supplier<CompletableFuture<LocalFiles.Found>> files;
    private final InstantSource clock;
    private final ActorRef<Reply> replyTo;
    private boolean lookingUp;

    private Observer(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            Sources sources,
            Node self,
            ObservationDraft draft,
            Recheck recheck,
            Supplier<CompletableFuture<LocalFiles.Found>> files,
            InstantSource clock,
            ActorRef<Reply> replyTo) {
        super(context);
        this.timers = timers;
        this.sources = sources;
        this.self = self;
        this.draft = draft;
        this.recheck = recheck;
        this.files = files;
        this.clock = clock;
        this.replyTo = replyTo;
    }

    /**
     * Starts to observe.
     *
     * @param last the group as it was seen last, to observe without AWS
     */
    static Behavior<Command> create(
            Sources sources,
            Node self,
            ObservationDraft draft,
            Recheck recheck,
            Supplier<CompletableFuture<LocalFiles.Found>> files,
            GroupScanner.Depth depth,
            Optional<Group> last,
            InstantSource clock,
            ActorRef<Reply> replyTo) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            Observer observer = new Observer(context, timers, sources, self, draft, recheck, files, clock, replyTo);
            if (last.isPresent()) {
                observer.probe(draft.remembered(last.get()));
            } else {
                sources.groupScanner()
                        .tell(new GroupScanner.Scan(
                                self, depth, context.messageAdapter(GroupScanner.ScanReply.class, ScanAnswered::new)));
            }
            return observer;
        }));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(ScanAnswered.class, this::onScanAnswered)
                .onMessage(LookUpAnswered.class, this::onLookUpAnswered)
                .onMessage(PeerProbed.class, this::onPeerProbed)
                .onMessage(FilesRead.class, this::onFilesRead)
                .onMessage(FilesBroke.class, broke -> end(new FilesUnusable(broke.failure())))
                .build();
    }

    private Behavior<Command> onScanAnswered(ScanAnswered answered) {
        if (answered.reply() instanceof GroupScanner.ScanFailed failed) {
            return end(new ObservationFailed(failed.failure()));
        }
        GroupScanner.Scanned scanned = (GroupScanner.Scanned) answered.reply();
        probe(draft.scanned(scanned.group(), scanned.at()));
        return proceed();
    }

    private Behavior<Command> onLookUpAnswered(LookUpAnswered answered) {
        if (answered.reply() instanceof GroupScanner.LookUpFailed failed) {
            return end(new ObservationFailed(failed.failure()));
        }
        GroupScanner.LookedUp found = (GroupScanner.LookedUp) answered.reply();
        draft.lookedUp(found.byId(), found.byAddress(), found.at());
        return finish();
    }

    private Behavior<Command> onPeerProbed(PeerProbed probed) {
        if (draft.isProbed(probed.peer())) {
            return this; // It has answered too late.
        }
        probe(draft.probed(probed.peer(), probed.state()));
        return proceed();
    }

    private void probe(List<Endpoint> endpoints) {
        Duration timeout = sources.probeTimeout();
        for (Endpoint endpoint : endpoints) {
            getContext()
                    .pipeToSelf(
                            CompletableFuture.completedStage(endpoint).thenCompose(this::ask),
                            (state, failure) -> new PeerProbed(
                                    endpoint.address(), failure == null ? state : broken(endpoint, failure)));
            // Starts after the client's own timeout, which gives a better answer, and ends the round if that one fails.
            Silent silent = new Silent("no answer within " + timeout.toMillis() + " ms");
            timers.startSingleTimer(endpoint, new PeerProbed(endpoint.address(), silent), timeout);
        }
    }

    private CompletionStage<PeerState> ask(Endpoint peer) {
        return recheck.lastStateOf(peer.address(), self, draft.group())
                .map(before -> sources.etcd().recheck(peer, before, sources.probeTimeout()))
                .orElseGet(() -> sources.etcd().probe(peer, sources.probeTimeout()));
    }

    /** A bug. The peer must not count as absent. */
    private static PeerState broken(Endpoint peer, Throwable failure) {
        log.error("unexpected error while probing {}", peer, failure);
        return new Silent("unexpected error: " + failure);
    }

    private Behavior<Command> proceed() {
        if (!draft.allProbed() || lookingUp) {
            return this;
        }
        LookUps needed = draft.lookUpsNeeded(clock.instant());
        if (needed.isEmpty()) {
            return finish();
        }
        lookingUp = true;
        sources.groupScanner()
                .tell(new GroupScanner.LookUp(
                        self,
                        needed.ids(),
                        needed.addresses(),
                        getContext().messageAdapter(GroupScanner.LookUpReply.class, LookUpAnswered::new)));
        return this;
    }

    /**
     * Reads the files last: an empty data directory only counts as lost if it was empty after the members listed this
     * node as started.
     */
    private Behavior<Command> finish() {
        getContext()
                .pipeToSelf(
                        files.get(),
                        (found, failure) -> failure == null ? new FilesRead(found) : new FilesBroke(failure));
        return this;
    }

    private Behavior<Command> onFilesRead(FilesRead read) {
        Observation observation = draft.finish(clock.instant(), read.found());
        return end(new Observed(observation, draft.asked(), draft.memory()));
    }

    private Behavior<Command> end(Reply reply) {
        replyTo.tell(reply);
        return Behaviors.stopped();
    }
}
