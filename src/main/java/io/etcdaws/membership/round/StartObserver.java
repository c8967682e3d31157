package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.round.ports.LocalFiles.Contents;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.StartGate;
import io.etcdaws.membership.rules.start.StartFacts.Stage;
import io.etcdaws.membership.rules.start.StartVerdict.Need;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Collects the facts of a start of etcd before the first round, in stages: the disk, the members in the peers file, and the group's tag. It replies
 * as soon as the {@link StartGate} can answer, or needs a whole round. The reply comes in time, whoever stays silent.
 *
 * <p>Each stage is a behavior, whose state is the draft of the facts so far.
 */
final class StartObserver {
    /** A start normally waits this long for the metadata and AWS, which answers within half a second. Without a network, etcd starts this much later. */
    private static final Duration FOR_TAG = Duration.ofSeconds(3);

    /** A long wait for the tag ends this long before the run times out, so that the peers file can still be written. */
    private static final Duration RESERVE = Duration.ofSeconds(3);

    sealed interface Command {}

    sealed interface Reply {}

    record Found(StartFactsDraft draft) implements Reply {}

    /** The local files cannot be used. */
    record Failed(RunResult result) implements Reply {}

    /** {@code groups} gets AWS's answer about the group, even if that answer comes after the reply. */
    record Subscribers(ActorRef<Reply> replyTo, Consumer<ScalingGroup> groups) {}

    private record Inspected(Contents files) implements Command {}

    private record FilesFailed(Throwable failure) implements Command {}

    private record ListedProbed(PeerProber.Result result) implements Command {}

    private record NodeRead(MetadataReader.Reply reply) implements Command {}

    private record Glanced(GroupScanner.ScanReply reply) implements Command {}

    private record TagOverdue() implements Command {}

    private final ActorContext<Command> context;
    private final TimerScheduler<Command> timers;
    private final ReconcilerPorts ports;
    private final ActorRef<MetadataReader.Command> metadata;
    private final ActorRef<GroupScanner.Command> scanner;
    private final RunProgress progress;
    private final Subscribers subscribers;
    private final MonotonicTime endOfRun;

    private StartObserver(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            ReconcilerPorts ports,
            ActorRef<MetadataReader.Command> metadata,
            ActorRef<GroupScanner.Command> scanner,
            RunProgress progress,
            Subscribers subscribers) {
        this.context = context;
        this.timers = timers;
        this.ports = ports;
        this.metadata = metadata;
        this.scanner = scanner;
        this.progress = progress;
        this.subscribers = subscribers;
        this.endOfRun = ports.now().plus(ports.settings().timeout());
    }

    /** Creates the actor, which begins at once, and replies once. */
    static Behavior<Command> create(
            ReconcilerPorts ports,
            ActorRef<MetadataReader.Command> metadata,
            ActorRef<GroupScanner.Command> scanner,
            RunProgress progress,
            Subscribers subscribers) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers ->
                new StartObserver(context, timers, ports, metadata, scanner, progress, subscribers).inspectDisk()));
    }

    private Behavior<Command> inspectDisk() {
        context.pipeToSelf(
                ports.onDisk(new LocalFilesReader(ports)::inspect),
                (files, why) -> why == null ? new Inspected(files) : new FilesFailed(why));
        return Behaviors.receive(Command.class)
                .onMessage(Inspected.class, it -> nextStage(StartFactsDraft.of(it.files())))
                .onMessage(FilesFailed.class, it -> reply(new Failed(LocalFilesReader.explain(it.failure()))))
                .build();
    }

    private Behavior<Command> nextStage(StartFactsDraft draft) {
        Need need = new StartGate(draft.facts(), ports.policy()).need().orElse(Need.PEERS);
        return switch (need) {
            case LISTED_MEMBERS -> probeListed(draft);
            case TAG -> readNode(draft, Depth.BRIEF, FOR_TAG);
            case TAG_PATIENTLY -> readNode(draft, Depth.TAG, longestWaitForTag());
            case PEERS, PEERS_IF_POSSIBLE -> reply(new Found(draft));
        };
    }

    private Behavior<Command> probeListed(StartFactsDraft draft) {
        progress.waitingFor(FirstDecisionBlocker.PEERS);
        var results = context.messageAdapter(PeerProber.Result.class, ListedProbed::new);
        for (HostAddress host : draft.listedHosts()) {
            var prober = ports.sources().prober().apply(ports.endpointOf(host));
            context.spawnAnonymous(prober).tell(new PeerProber.Probe(0, PeerProber.Depth.FULL, results));
        }
        return awaitListed(draft);
    }

    private Behavior<Command> awaitListed(StartFactsDraft draft) {
        if (draft.listed().size() >= draft.listedHosts().size()) {
            return nextStage(draft.after(Stage.LISTED_MEMBERS));
        }
        return Behaviors.receive(Command.class)
                .onMessage(ListedProbed.class, it -> awaitListed(draft.with(it.result())))
                .build();
    }

    private Duration longestWaitForTag() {
        Duration longest = ports.now().until(endOfRun).minus(RESERVE);
        return longest.compareTo(FOR_TAG) > 0 ? longest : FOR_TAG;
    }

    /** {@code limit} is the time for the metadata and the tag together. */
    private Behavior<Command> readNode(StartFactsDraft draft, Depth depth, Duration limit) {
        MonotonicTime deadline = ports.now().plus(limit);
        // If the hardware does not name this instance, no start is possible without the metadata.
        timers.startSingleTimer(new TagOverdue(), draft.files().machine().isPresent() ? limit : FOR_TAG);
        progress.waitingFor(FirstDecisionBlocker.METADATA);
        metadata.tell(new MetadataReader.Read(context.messageAdapter(MetadataReader.Reply.class, NodeRead::new)));
        return Behaviors.receive(Command.class)
                .onMessage(NodeRead.class, it -> switch (it.reply()) {
                    case MetadataReader.Identified(var node) -> readTag(draft.with(node), node, depth, deadline);
                    case MetadataReader.MetadataFailed _ -> endTagStage(draft);
                })
                .onMessage(TagOverdue.class, _ -> endTagStage(draft))
                .build();
    }

    private Behavior<Command> readTag(StartFactsDraft draft, LocalNode node, Depth depth, MonotonicTime deadline) {
        timers.startSingleTimer(new TagOverdue(), ports.now().until(deadline));
        progress.waitingFor(FirstDecisionBlocker.AWS);
        scanner.tell(
                new GroupScanner.Scan(node, depth, context.messageAdapter(GroupScanner.ScanReply.class, Glanced::new)));
        return Behaviors.receive(Command.class)
                .onMessage(
                        Glanced.class,
                        it -> endTagStage(passOn(it).map(draft::with).orElse(draft)))
                .onMessage(TagOverdue.class, _ -> endTagStage(draft))
                .build();
    }

    private Behavior<Command> endTagStage(StartFactsDraft draft) {
        timers.cancelAll();
        return nextStage(draft.after(Stage.TAG));
    }

    /** A late answer about the group still counts, because its tag can forbid the start if AWS fails afterwards. */
    private Behavior<Command> reply(Reply reply) {
        subscribers.replyTo().tell(reply);
        return Behaviors.receive(Command.class)
                .onMessage(Glanced.class, late -> {
                    passOn(late);
                    return Behaviors.same();
                })
                .onAnyMessage(_ -> Behaviors.same())
                .build();
    }

    /** Tells the subscriber about the group, and returns it. */
    private Optional<ScalingGroup> passOn(Glanced glanced) {
        return switch (glanced.reply()) {
            case GroupScanner.Scanned(var group, var _) -> {
                subscribers.groups().accept(group);
                yield Optional.of(group);
            }
            case GroupScanner.CallFailed _ -> Optional.empty();
        };
    }
}
