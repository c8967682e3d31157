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
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Collects the evidence for a start with this node's own data: the disk, the metadata and the group's tag. It reports
 * in time even if neither the metadata nor AWS answers. It asks peers only if etcd's settings would evict them.
 */
record OwnDataEvidenceCollector(
        ActorContext<Command> context,
        TimerScheduler<Command> timers,
        ReconcilerPorts ports,
        ActorRef<MetadataReader.Command> metadata,
        ActorRef<GroupScanner.Command> scanner,
        ActorRef<FirstDecisionBlocker> progress,
        ActorRef<Reconciler.Command> reconciler) {
    /** How long a start normally waits for the metadata and AWS, which answers within half a second. Without a network, etcd starts this much later. */
    private static final Duration LIMIT = Duration.ofSeconds(3);

    /** The time at the end of a run that a long wait for the tag leaves for writing the peers file. */
    private static final Duration RESERVE = Duration.ofSeconds(3);

    sealed interface Command {}

    private record DiskInspected(Contents files) implements Command {}

    private record DiskFailed(Throwable failure) implements Command {}

    private record PeerProbed(PeerProber.Result result) implements Command {}

    private record MetadataRead(MetadataReader.Reply reply) implements Command {}

    private record GroupScanned(GroupScanner.ScanReply reply) implements Command {}

    /** The wait for a reply has timed out. */
    private record Expired() implements Command {}

    static Behavior<Command> create(
            ReconcilerPorts ports,
            ActorRef<MetadataReader.Command> metadata,
            ActorRef<GroupScanner.Command> scanner,
            ActorRef<FirstDecisionBlocker> progress,
            ActorRef<Reconciler.Command> reconciler) {
        return Behaviors.setup(context -> Behaviors.withTimers(
                timers -> new OwnDataEvidenceCollector(context, timers, ports, metadata, scanner, progress, reconciler)
                        .inspecting()));
    }

    private Behavior<Command> inspecting() {
        Instant endOfRun = ports.now().plus(ports.settings().timeout());
        context.pipeToSelf(
                ports.onDisk(new LocalFilesReader(ports)::inspect),
                (files, failure) -> failure == null ? new DiskInspected(files) : new DiskFailed(failure));
        return Behaviors.receive(Command.class)
                .onMessage(DiskInspected.class, disk -> onInspected(disk.files(), endOfRun))
                .onMessage(DiskFailed.class, failed -> {
                    reconciler.tell(new Reconciler.FilesFailed(failed.failure()));
                    return Behaviors.ignore();
                })
                .build();
    }

    private Behavior<Command> onInspected(Contents files, Instant endOfRun) {
        Optional<InitialCluster> listed = files.storedCluster().filter(InitialCluster::listsOthers);
        if (listed.isPresent() && new LocalFilesReader(ports).asksListedMembers(files)) {
            return probeListed(files, listed.get(), endOfRun);
        }
        return files.dataDirectory().holdsData() ? identifying(files, endOfRun) : reportOnly(files);
    }

    private Behavior<Command> probeListed(Contents files, InitialCluster listed, Instant endOfRun) {
        progress.tell(FirstDecisionBlocker.PEERS);
        var replyTo = context.messageAdapter(PeerProber.Result.class, PeerProbed::new);
        for (HostAddress host : listed.hosts()) {
            context.spawnAnonymous(ports.sources()
                            .prober()
                            .apply(ports.sources().endpoints().apply(host)))
                    .tell(new PeerProber.Probe(0, PeerProber.Depth.FULL, replyTo));
        }
        return probing(files, listed, Map.of(), endOfRun);
    }

    private Behavior<Command> probing(
            Contents files, InitialCluster listed, Map<HostAddress, PeerState> answers, Instant endOfRun) {
        if (answers.size() < listed.hosts().size()) {
            return Behaviors.receive(Command.class)
                    .onMessage(PeerProbed.class, probed -> {
                        Map<HostAddress, PeerState> more = new HashMap<>(answers);
                        more.put(
                                probed.result().peer().address(),
                                probed.result().state());
                        return probing(files, listed, more, endOfRun);
                    })
                    .build();
        }
        Optional<Decision.Refuse> refusal =
                ForcedStartRules.refuseBeside(answers, listed, files.nextStart(), files.dataDirectory());
        if (refusal.isEmpty()) {
            return identifying(files, endOfRun);
        }
        // The refusal ends the process, so the note must be on the disk first.
        new LocalDataActions(ports)
                .noteForcedStart(ForcedStartRules.toNote(answers, listed, files.nextStart(), files.dataDirectory()))
                .whenComplete((done, failure) -> reconciler.tell(new Reconciler.StartRefused(refusal.get())));
        return Behaviors.ignore();
    }

    private Behavior<Command> identifying(Contents files, Instant endOfRun) {
        Duration longest = Duration.between(ports.now(), endOfRun).minus(RESERVE);
        Duration limit = waitsForTag(files) && longest.compareTo(LIMIT) > 0 ? longest : LIMIT;
        Instant deadline = ports.now().plus(limit);
        // Without an id from the hardware, late metadata leads to a round. That is safer than less time for the tag.
        timers.startSingleTimer(new Expired(), files.machine().isPresent() ? limit : LIMIT);
        progress.tell(FirstDecisionBlocker.METADATA);
        metadata.tell(new MetadataReader.Read(context.messageAdapter(MetadataReader.Reply.class, MetadataRead::new)));
        return Behaviors.receive(Command.class)
                .onMessage(MetadataRead.class, read -> onMetadataRead(files, read.reply(), deadline))
                .onMessage(Expired.class, expired -> reportOnly(files))
                .build();
    }

    private Behavior<Command> onMetadataRead(Contents files, MetadataReader.Reply reply, Instant deadline) {
        return reply.fold(identified -> scanning(files, identified.node(), deadline), failed -> reportOnly(files));
    }

    private Behavior<Command> scanning(Contents files, LocalNode self, Instant deadline) {
        timers.startSingleTimer(new Expired(), Duration.between(ports.now(), deadline));
        progress.tell(FirstDecisionBlocker.AWS);
        var replyTo = context.messageAdapter(GroupScanner.ScanReply.class, GroupScanned::new);
        scanner.tell(new GroupScanner.Scan(self, waitsForTag(files) ? Depth.TAG : Depth.BRIEF, replyTo));
        return Behaviors.receive(Command.class)
                .onMessage(GroupScanned.class, scan -> report(files, Optional.of(self), groupIn(scan)))
                .onMessage(Expired.class, expired -> report(files, Optional.of(self), Optional.empty()))
                .build();
    }

    private Behavior<Command> reportOnly(Contents files) {
        return report(files, Optional.empty(), Optional.empty());
    }

    /**
     * Reports the evidence to the reconciler. A late answer about the group is passed on, too, because its tag can still forbid the
     * start if AWS fails afterwards.
     */
    private Behavior<Command> report(Contents files, Optional<LocalNode> self, Optional<ScalingGroup> group) {
        timers.cancelAll();
        reconciler.tell(new Reconciler.OwnDataRead(new OwnDataEvidence(files, group), self));
        return Behaviors.receive(Command.class)
                .onMessage(GroupScanned.class, late -> {
                    groupIn(late).map(Reconciler.LateGroup::new).ifPresent(reconciler::tell);
                    return Behaviors.same();
                })
                .onMessage(MetadataRead.class, late -> Behaviors.same())
                .build();
    }

    private static Optional<ScalingGroup> groupIn(GroupScanned scan) {
        return scan.reply().fold(scanned -> Optional.of(scanned.group()), failed -> Optional.empty());
    }

    private static boolean waitsForTag(Contents files) {
        return StartWithOwnDataRules.waitsForTag(files.dataDirectory(), files.storedCluster(), files.etcdEndedEarly());
    }
}
