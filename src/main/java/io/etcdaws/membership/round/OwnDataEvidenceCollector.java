package io.etcdaws.membership.round;

import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.MetadataReader;
import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.round.ports.LocalFiles.Contents;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.StartWithOwnDataRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.settings.ForcedStartRules;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Collects the evidence for a start with this node's own data: the disk, the metadata and the group's tag. It reports in time even if
 * neither the metadata nor AWS answers. It asks the peers only if etcd would start with {@code --force-new-cluster}, which evicts them.
 */
final class OwnDataEvidenceCollector extends AbstractBehavior<OwnDataEvidenceCollector.Command> {
    /** A start normally waits this long for the metadata and AWS, which answers within half a second. Without a network, etcd starts this much later. */
    private static final Duration LIMIT = Duration.ofSeconds(3);

    /** A long wait for the tag ends this long before the run times out, so that the peers file can still be written. */
    private static final Duration RESERVE = Duration.ofSeconds(3);

    sealed interface Command {}

    /** The actor sends one report, which only a {@link LateGroup} can follow. */
    sealed interface Report {}

    record Collected(OwnDataEvidence evidence, Optional<LocalNode> self) implements Report {}

    record Refused(Decision.Refuse refusal) implements Report {}

    record FilesFailed(Throwable failure) implements Report {}

    /** AWS has described the group after the evidence was reported. The group's tag can still forbid the start if AWS fails afterwards. */
    record LateGroup(ScalingGroup group) implements Report {}

    private record DiskInspected(Contents files) implements Command {}

    private record DiskFailed(Throwable failure) implements Command {}

    private record PeerProbed(Contents files, InitialCluster listed, PeerProber.Result result) implements Command {}

    private record MetadataRead(Contents files, MonotonicTime deadline, MetadataReader.Reply reply)
            implements Command {}

    private record GroupScanned(Contents files, LocalNode self, GroupScanner.ScanReply reply) implements Command {}

    /** The metadata or AWS has not answered in time. */
    private record Expired(Contents files, Optional<LocalNode> self) implements Command {}

    private final TimerScheduler<Command> timers;
    private final ReconcilerPorts ports;
    private final ActorRef<MetadataReader.Command> metadata;
    private final ActorRef<GroupScanner.Command> scanner;
    private final RunProgress progress;
    private final ActorRef<Report> replyTo;
    private final MonotonicTime endOfRun;
    private final Map<HostAddress, PeerState> answers = new HashMap<>();
    private boolean reported;

    private OwnDataEvidenceCollector(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            ReconcilerPorts ports,
            ActorRef<MetadataReader.Command> metadata,
            ActorRef<GroupScanner.Command> scanner,
            RunProgress progress,
            ActorRef<Report> replyTo) {
        super(context);
        this.timers = timers;
        this.ports = ports;
        this.metadata = metadata;
        this.scanner = scanner;
        this.progress = progress;
        this.replyTo = replyTo;
        this.endOfRun = ports.now().plus(ports.settings().timeout());
        context.pipeToSelf(
                ports.onDisk(new LocalFilesReader(ports)::inspect),
                (files, failure) -> failure == null ? new DiskInspected(files) : new DiskFailed(failure));
    }

    static Behavior<Command> create(
            ReconcilerPorts ports,
            ActorRef<MetadataReader.Command> metadata,
            ActorRef<GroupScanner.Command> scanner,
            RunProgress progress,
            ActorRef<Report> replyTo) {
        return Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new OwnDataEvidenceCollector(context, timers, ports, metadata, scanner, progress, replyTo)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(DiskInspected.class, disk -> onInspected(disk.files()))
                .onMessage(DiskFailed.class, failed -> report(new FilesFailed(failed.failure())))
                .onMessage(PeerProbed.class, probed -> onPeerProbed(probed.files(), probed.listed(), probed.result()))
                .onMessage(MetadataRead.class, read -> reported ? this : onMetadataRead(read))
                .onMessage(GroupScanned.class, this::onGroupScanned)
                .onMessage(Expired.class, expired -> reportWithoutGroup(expired.files(), expired.self()))
                .build();
    }

    private Behavior<Command> onInspected(Contents files) {
        Optional<InitialCluster> listed = files.storedCluster().filter(InitialCluster::listsOthers);
        if (listed.isPresent() && new LocalFilesReader(ports).asksListedMembers(files)) {
            return probeListed(files, listed.get());
        }
        return files.dataDirectory().holdsData() ? identify(files) : reportWithoutGroup(files, Optional.empty());
    }

    private Behavior<Command> probeListed(Contents files, InitialCluster listed) {
        progress.waitingFor(FirstDecisionBlocker.PEERS);
        var results =
                getContext().messageAdapter(PeerProber.Result.class, result -> new PeerProbed(files, listed, result));
        for (HostAddress host : listed.hosts()) {
            var prober =
                    ports.sources().prober().apply(ports.sources().endpoints().apply(host));
            getContext().spawnAnonymous(prober).tell(new PeerProber.Probe(0, PeerProber.Depth.FULL, results));
        }
        return this;
    }

    private Behavior<Command> onPeerProbed(Contents files, InitialCluster listed, PeerProber.Result result) {
        answers.put(result.peer().address(), result.state());
        if (answers.size() < listed.hosts().size()) {
            return this;
        }
        Optional<Decision.Refuse> refusal =
                ForcedStartRules.refuseBeside(answers, listed, files.nextStart(), files.dataDirectory());
        if (refusal.isEmpty()) {
            return identify(files);
        }
        // The refusal ends the process, so the note that the peers still work must be on the disk first.
        new LocalDataActions(ports)
                .noteForcedStart(ForcedStartRules.toNote(answers, listed, files.nextStart(), files.dataDirectory()))
                .whenComplete((done, failure) -> replyTo.tell(new Refused(refusal.get())));
        return this;
    }

    private Behavior<Command> identify(Contents files) {
        Duration longest = ports.now().until(endOfRun).minus(RESERVE);
        Duration limit = waitsForTag(files) && longest.compareTo(LIMIT) > 0 ? longest : LIMIT;
        MonotonicTime deadline = ports.now().plus(limit);
        // If the hardware does not name this instance, no start is possible without the metadata. A normal round then
        // follows soon.
        timers.startSingleTimer(
                Expired.class,
                new Expired(files, Optional.empty()),
                files.machine().isPresent() ? limit : LIMIT);
        progress.waitingFor(FirstDecisionBlocker.METADATA);
        metadata.tell(new MetadataReader.Read(getContext()
                .messageAdapter(MetadataReader.Reply.class, reply -> new MetadataRead(files, deadline, reply))));
        return this;
    }

    private Behavior<Command> onMetadataRead(MetadataRead read) {
        return read.reply()
                .fold(
                        identified -> scan(read.files(), identified.node(), read.deadline()),
                        failed -> reportWithoutGroup(read.files(), Optional.empty()));
    }

    private Behavior<Command> scan(Contents files, LocalNode self, MonotonicTime deadline) {
        timers.startSingleTimer(
                Expired.class,
                new Expired(files, Optional.of(self)),
                ports.now().until(deadline));
        progress.waitingFor(FirstDecisionBlocker.AWS);
        var scans = getContext()
                .messageAdapter(GroupScanner.ScanReply.class, reply -> new GroupScanned(files, self, reply));
        scanner.tell(new GroupScanner.Scan(self, waitsForTag(files) ? Depth.TAG : Depth.BRIEF, scans));
        return this;
    }

    private Behavior<Command> onGroupScanned(GroupScanned scan) {
        if (reported) {
            groupIn(scan).map(LateGroup::new).ifPresent(replyTo::tell);
            return this;
        }
        return report(new Collected(new OwnDataEvidence(scan.files(), groupIn(scan)), Optional.of(scan.self())));
    }

    private Behavior<Command> reportWithoutGroup(Contents files, Optional<LocalNode> self) {
        return report(new Collected(new OwnDataEvidence(files, Optional.empty()), self));
    }

    private Behavior<Command> report(Report report) {
        reported = true;
        timers.cancelAll();
        replyTo.tell(report);
        return this;
    }

    private static Optional<ScalingGroup> groupIn(GroupScanned scan) {
        return scan.reply().fold(scanned -> Optional.of(scanned.group()), failed -> Optional.empty());
    }

    private static boolean waitsForTag(Contents files) {
        return StartWithOwnDataRules.waitsForTag(files.dataDirectory(), files.storedCluster(), files.etcdEndedEarly());
    }
}
