package io.etcdaws.simulation;

import io.etcdaws.membership.ClusterId;
import io.etcdaws.membership.ClusterView;
import io.etcdaws.membership.Decision;
import io.etcdaws.membership.Decision.ChangeMembership;
import io.etcdaws.membership.Decision.WritePeersFile;
import io.etcdaws.membership.Instance;
import io.etcdaws.membership.InstanceId;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.MembershipChange;
import io.etcdaws.membership.MembershipChange.Remove;
import io.etcdaws.membership.Notice;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.PeerState.HoldsData;
import io.etcdaws.membership.PeerState.Serving;
import io.etcdaws.membership.PeerUrl;
import io.etcdaws.membership.Rule;
import io.etcdaws.reconcile.Round;
import io.etcdaws.simulation.Launcher.PeersFileText;
import io.etcdaws.simulation.Plan.Option;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The invariants of the simulation, one class each. */
final class Invariants {
    /** The age that an observation may have at a decision. The program cannot know of more recent changes. */
    private static final long LOOK = 4_500;

    /** A loss of instances counts as confirmed after this time. */
    private static final long CONFIRMED_AFTER = 9_000;

    private final Simulation world;

    Invariants(Simulation world) {
        this.world = world;
    }

    /**
     * The earliest time at which the program may have observed the group and its own etcd. It does so once per round,
     * and lost messages make rounds long.
     */
    private static long lookedSince(InFlight flight) {
        return Math.min(flight.sentAt() - LOOK, flight.program().roundBegan);
    }

    List<Invariant> all() {
        return List.of(
                new OneCluster(),
                new NoneIsFormedBesideOneThatWasSeen(),
                new QuorumIsKept(),
                new OneChangeAtATime(),
                new NoWriteIsLost(),
                new TheLivingStay(),
                new TheExpectedStay(),
                new StrangersStay(),
                new OnlyTheExpectedJoin(),
                new NobodyJoinsOverAnEtcd(),
                new NobodyJoinsAStray(),
                new OneJoinsAtATime(),
                new OneListIsWritten(),
                new LossesAreConfirmed(),
                new VotesAreForThoseInStep(),
                new TheLeadersNodeActs(),
                new ConvergedIsQuiet(),
                new RoundsTakeTime(),
                new FilesAreAccepted(),
                new ACopyNeverStarts(),
                new ReplacedDataStaysDown(),
                new TheRestoredServesAlone(),
                new OnlyALostClusterIsReplaced(),
                new NeededDataStays(),
                new AVoteIsKeptUntilItIsReplaced(),
                new IntactDataServesAgain(),
                new AProofBeginsAtTheEnd(),
                new ConvergesInTheEnd());
    }

    /** A group never forms a second cluster while the first one's data or mark exists. */
    final class OneCluster extends Invariant {
        private final Set<ClusterId> formed = new LinkedHashSet<>();

        /** Clusters whose data etcd found at startup but the program cannot read. */
        private final Set<ClusterId> unseen = new HashSet<>();

        /** When AWS last listed each instance to each program. */
        private final Map<Program, Map<InstanceId, Long>> listedAt = new HashMap<>();

        /** Instances that AWS omitted throughout the stable margin of a node that then formed a cluster. */
        private final Set<SimulatedInstance> omitted = new HashSet<>();

        @Override
        void round(Program program, Round round) {
            Map<InstanceId, Long> listed = listedAt.computeIfAbsent(program, any -> new HashMap<>());
            round.observation()
                    .ifPresent(seen -> seen.group()
                            .instances()
                            .forEach(instance -> listed.put(instance.id(), program.roundBegan)));
        }

        @Override
        void wrote(Program program, String text) {
            if (program.machine.data == null && !world.calls.awsIsAccurate()) {
                long since = world.time.now() - program.policy().stableMargin().toMillis();
                Map<InstanceId, Long> listed = listedAt.getOrDefault(program, Map.of());
                world.aws.machines().stream()
                        .filter(machine -> machine.data != null
                                && !listed.isEmpty()
                                && listed.getOrDefault(machine.id, Long.MIN_VALUE) < since)
                        .forEach(omitted::add);
            }
        }

        @Override
        void launches(SimulatedInstance machine) {
            if (machine.data != null && !world.plan.dataSeen()) {
                unseen.add(machine.data.cluster);
            }
        }

        @Override
        void ready(EtcdProcess process) {
            ClusterId id = process.disk.cluster;
            // A cluster on an instance outside the group does not belong to the group.
            if (world.strays.contains(id)
                    || !process.machine.inGroup
                    || !formed.add(id)
                    || formed.size() == 1
                    || unseen.contains(id)) {
                return;
            }
            Set<ClusterId> others = new HashSet<>(formed);
            others.remove(id);
            // A stale AWS answer may lack a new mark.
            long known = world.calls.awsIsAccurate() ? 0 : AwsModel.REMEMBERED + LOOK;
            boolean marked = world.aws.everySince(
                    known,
                    group -> group.clusterMark()
                            .filter(mark -> others.stream().anyMatch(mark::names))
                            .isPresent());
            others.removeIf(world.aws::isGivenUp);
            boolean dataLeft = world.aws.machines().stream()
                    // A copy never starts, so nobody sees it from outside.
                    .filter(machine -> !machine.state.terminal() && machine.inGroup && !machine.holdsCopy())
                    .filter(machine -> !omitted.contains(machine))
                    .filter(machine -> machine.data != null
                            && others.contains(machine.data.cluster)
                            && world.recovery.isListed(machine.data))
                    // Without access to the data directory, the program only detects data through a running etcd.
                    .anyMatch(machine -> !world.recovery.dataUnseen() || (machine.etcd != null && machine.etcd.ready));
            if ((marked || (dataLeft && !world.recovery.hiddenFromOneShots())) && !world.recovery.diskLostUnseen()) {
                throw violated("cluster " + id + " has formed beside " + others
                        + (marked ? ", which the group's mark names" : ", whose data are still there"));
            }
        }
    }

    /** A program that has seen members of a cluster in its group never forms another, even if the first is gone. */
    final class NoneIsFormedBesideOneThatWasSeen extends Invariant {
        private final Map<Program, Set<String>> seenBy = new HashMap<>();

        @Override
        void round(Program program, Round round) {
            boolean forms = round.decision()
                    .filter(WritePeersFile.class::isInstance)
                    .filter(decision -> decision.reason().rule() == Rule.FORM_NEW_CLUSTER)
                    .isPresent();
            Set<String> seen = seenBy.computeIfAbsent(program, any -> new HashSet<>());
            world.aws.mark.ifPresent(mark -> seen.removeAll(mark.replaced()));
            if (forms && !seen.isEmpty()) {
                throw violated(program + " forms a cluster though it has seen " + seen);
            }
            round.observation()
                    .ifPresent(observation -> observation.peers().forEach((address, state) -> {
                        if (observation.group().findAt(address).isPresent()) {
                            cluster(state).ifPresent(id -> seen.add(id.toString()));
                        }
                    }));
        }

        private static Optional<ClusterId> cluster(PeerState state) {
            return state instanceof Serving serving
                    ? Optional.of(serving.cluster())
                    : state instanceof HoldsData data ? Optional.of(data.cluster()) : Optional.empty();
        }
    }

    /** No change by the program leaves fewer healthy voters than a quorum. */
    final class QuorumIsKept extends Invariant {
        @Override
        void changed(EtcdProcess leader, Entry entry, InFlight flight) {
            if (world.disturbedSince(flight.sentAt() - LOOK)) {
                return;
            }
            Entry before = Objects.requireNonNull(entry.before());
            List<Member> voters = entry.state().voters();
            boolean growsFromOne = flight.change() instanceof MembershipChange.Add
                    && before.state().voters().size() == 1;
            long healthy = voters.stream()
                    .filter(voter -> !isMoved(voter, flight, voters.size()) && world.reachable(leader, voter.id()))
                    .count();
            if (healthy < ClusterView.quorumOf(voters.size()) && !growsFromOne) {
                throw violated(flight + " left " + healthy + " healthy of " + voters.size() + " voters");
            }
        }

        /** If the quorum needs the updated member, as in a cluster of two, it must be reachable at its new URL. */
        private boolean isMoved(Member voter, InFlight flight, int voters) {
            return flight.change() instanceof MembershipChange.Update update
                    && update.member().id().equals(voter.id())
                    && (voters > 2
                            || world.etcd
                                    .at(update.peerUrl().host())
                                    .filter(process -> process.self().equals(voter.id()))
                                    .isEmpty());
        }
    }

    /** No change is sent while another copy of the program has a change in flight. */
    final class OneChangeAtATime extends Invariant {
        @Override
        void sent(InFlight flight) {
            world.inFlight.stream()
                    .filter(other -> !other.equals(flight) && other.program().alive())
                    // A paused program keeps its connection open, and etcd may answer long before it resumes.
                    .filter(other -> !other.program().pausedSince(other.sentAt()))
                    // While the database is full, some changes need no lock.
                    .filter(other -> !world.api.fullSince(other.sentAt() - LOOK))
                    .findFirst()
                    .ifPresent(other -> {
                        throw violated(flight + " was sent while there was " + other);
                    });
        }
    }

    /** A write that was acknowledged is in the log of every later leader, as long as a disk with it is left. */
    final class NoWriteIsLost extends Invariant {
        @Nullable
        private Entry acknowledged;

        private final Map<MemberId, DataDisk> first = new HashMap<>();

        /** Whether a copy has started. {@link ACopyNeverStarts} judges whether the program could have known. */
        private boolean copyStarted;

        @Override
        void launches(SimulatedInstance machine) {
            copyStarted |= machine.data != null && machine.data.original != null;
        }

        @Override
        void acknowledged(Entry entry) {
            if (acknowledged == null
                    || !entry.state().cluster().equals(acknowledged.state().cluster())
                    || entry.index() > acknowledged.index()) {
                acknowledged = entry;
            }
        }

        @Override
        void elected(EtcdProcess leader) {
            Entry written = acknowledged;
            if (written == null
                    || !leader.disk.cluster.equals(written.state().cluster())
                    || Objects.requireNonNull(leader.disk.last).holds(written)) {
                return;
            }
            boolean left = world.machines().stream()
                    .filter(machine -> !machine.state.terminal() && machine.data != null)
                    .anyMatch(machine -> {
                        Entry last = Objects.requireNonNull(machine.data).last;
                        return last != null && last.holds(written);
                    });
            if (left
                    && !copyStarted
                    && !world.recovery.diskRolledBack()
                    && !world.recovery.diskLostUnseen()
                    && !(world.aws.mark.isEmpty() && isBornAgain(leader.disk.cluster))) {
                throw violated("leader on " + leader.machine + " lacks the acknowledged entry " + written);
            }
        }

        @Override
        void ready(EtcdProcess process) {
            first.putIfAbsent(process.self(), process.disk);
        }

        /** Whether the group has reused the addresses of the initial cluster, and so has the same ids again. */
        private boolean isBornAgain(ClusterId cluster) {
            return world.machines().stream()
                    .flatMap(machine -> Optional.ofNullable(machine.data).stream())
                    .filter(disk -> disk.cluster.equals(cluster))
                    .anyMatch(disk -> first.getOrDefault(disk.self, disk) != disk);
        }
    }

    /** A member that serves is never removed by another node, whatever AWS says of its instance. */
    final class TheLivingStay extends Invariant {
        @Override
        void changed(EtcdProcess leader, Entry entry, InFlight flight) {
            if (!(flight.change() instanceof Remove remove)
                    || world.disturbedSince(flight.sentAt() - LOOK)
                    || flight.program().missedSince(flight.sentAt() - LOOK)) {
                return;
            }
            MemberId id = remove.member().id();
            // This includes a member that is only isolated from the node that removed it.
            boolean living = world.etcd.processes().stream()
                    .filter(each -> each.self().equals(id) && each.ready && !each.frozen)
                    // Unknown to EC2 and cut off from the leader, a member looks like a terminated one.
                    .filter(each -> !each.machine.namedLikeAnInstance || world.reachable(leader, id))
                    // An undetectable copy may serve at an address that no node probes.
                    .filter(each -> each.disk.original == null || world.plan.dataSeen())
                    .anyMatch(each -> each.machine != flight.program().machine);
            // A node may remove its own member. ACopyNeverStarts covers a copy that serves elsewhere.
            if (living && remove.member().voter() && !flight.program().machine.hasDataOf(id)) {
                throw violated(flight + " removed a member that serves");
            }
        }
    }

    /** A voter is never removed by another node while its instance is expected and running. */
    final class TheExpectedStay extends Invariant {
        @Override
        void changed(EtcdProcess leader, Entry entry, InFlight flight) {
            if (!(flight.change() instanceof Remove remove)
                    || remove.member().learner()
                    || !world.calls.awsIsAccurate()
                    || world.disturbedSince(flight.sentAt() - LOOK)) {
                return;
            }
            boolean expected = InstanceId.fromName(remove.member().name())
                    .flatMap(world.aws::machine)
                    .filter(machine -> machine != flight.program().machine)
                    .filter(machine -> machine.runs() && machine.bootedAt < lookedSince(flight))
                    .filter(machine -> world.expectedSince(machine.id, LOOK)
                            && remove.member().isAt(machine.address))
                    .isPresent();
            if (expected) {
                throw violated(flight + " removed a voter whose instance runs, and is wanted by its group");
            }
        }
    }

    /** A member that belongs to none of the group's instances is never removed. */
    final class StrangersStay extends Invariant {
        @Override
        void sent(InFlight flight) {
            if (flight.change() instanceof Remove remove
                    && !flight.program().machine.hasDataOf(remove.member().id())
                    && world.aws.machines().stream()
                            .noneMatch(machine -> remove.member().isAt(machine.address))
                    && !remove.member().name().isEmpty()
                    && InstanceId.fromName(remove.member().name()).isEmpty()) {
                throw violated(flight + " removes a member that is somebody else's");
            }
        }
    }

    /** An instance that its group no longer expects does not join. */
    final class OnlyTheExpectedJoin extends Invariant {
        @Override
        void sent(InFlight flight) {
            boolean leaves = world.aws.everySince(
                    flight.sentAt() - lookedSince(flight),
                    group -> group.find(flight.program().machine.id)
                            .filter(instance -> !instance.expected())
                            .isPresent());
            if (leaves && flight.change() instanceof MembershipChange.Add && world.calls.awsIsAccurate()) {
                throw violated(flight + " was sent by an instance that leaves its group");
            }
        }
    }

    /**
     * A node is not added while its etcd runs as another member or has another member's data. It could not start as the
     * new member.
     */
    static final class NobodyJoinsOverAnEtcd extends Invariant {
        @Override
        void sent(InFlight flight) {
            EtcdProcess own = flight.program().machine.etcd;
            boolean runs = own != null && !own.frozen && own.startedAt < lookedSince(flight);
            if (runs
                    && flight.change() instanceof MembershipChange.Add add
                    && add.peerUrl().host().equals(flight.program().machine.address)) {
                throw violated(flight + " was sent while an etcd runs there as something else");
            }
        }

        @Override
        void round(Program program, Round round) {
            boolean joins = round.decision()
                    .filter(decision ->
                            decision instanceof ChangeMembership made && made.change() instanceof MembershipChange.Add)
                    .isPresent();
            boolean hasData = round.observation()
                    .filter(seen -> seen.dataDirectory().holdsData())
                    .isPresent();
            if (joins && hasData) {
                throw violated(program + " joins over the data of something else");
            }
        }
    }

    /** No node joins a cluster that was started by mistake while a member of the group's own cluster is visible. */
    final class NobodyJoinsAStray extends Invariant {
        @Override
        void sent(InFlight flight) {
            Optional<EtcdProcess> asked = world.etcd.at(flight.via());
            boolean stray = flight.change() instanceof MembershipChange.Add
                    && asked.filter(process -> world.strays.contains(process.disk.cluster))
                            .isPresent();
            long since = lookedSince(flight);
            // A node cannot ask a member whose address AWS gets wrong.
            if (!stray
                    || world.calls.awsMixes
                    || world.disturbedSince(since)
                    || flight.program().missedSince(since)) {
                return;
            }
            boolean seen = world.etcd.processes().stream()
                    .filter(process -> process.machine.inGroup && !world.strays.contains(process.disk.cluster))
                    .filter(process -> process.disk.decided() && !process.frozen)
                    .anyMatch(process -> world.network.connected(flight.program().machine.address, process.address()));
            if (seen) {
                throw violated(flight + " joins a stray cluster while a member of another is there");
            }
        }
    }

    /** No node is added while another added member has not started. Each would invalidate the other's list. */
    final class OneJoinsAtATime extends Invariant {
        private final Map<MemberId, Long> addedAt = new HashMap<>();

        @Override
        void committed(EtcdProcess leader, Entry entry) {
            entry.state().members().forEach(member -> addedAt.putIfAbsent(member.id(), world.time.now()));
        }

        @Override
        void changed(EtcdProcess leader, Entry entry, InFlight flight) {
            if (!(flight.change() instanceof MembershipChange.Add)) {
                return;
            }
            Objects.requireNonNull(entry.before()).state().members().stream()
                    .filter(other -> !other.started())
                    .filter(other -> addedAt.getOrDefault(other.id(), Long.MAX_VALUE) < flight.sentAt() - LOOK)
                    .findFirst()
                    .ifPresent(other -> {
                        throw violated(flight + " was added while " + other + " has not started");
                    });
        }
    }

    /** Nodes that form a cluster at the same time write the same list, if AWS answers correctly. */
    final class OneListIsWritten extends Invariant {
        private static final long SAME_TIME = 400;

        private boolean formed;
        private Set<PeerUrl> written = Set.of();
        private long writtenAt = VirtualTime.NEVER;

        @Override
        void ready(EtcdProcess process) {
            formed = true;
        }

        @Override
        void wrote(Program program, String text) {
            Optional<PeersFileText> file = PeersFileText.parse(text).filter(PeersFileText::isNew);
            // A node whose etcd is already forming a cluster adopts that etcd's list.
            boolean adopts = program.machine.etcd != null;
            // A machine that was stopped while its cluster formed keeps its original list.
            boolean unseen = world.recovery.dataUnseen()
                    && world.aws.machines().stream().anyMatch(machine -> machine.data != null && machine.etcd == null);
            long now = world.time.now();
            if (formed || adopts || unseen || program.pausedSince(now - LOOK) || file.isEmpty()) {
                return;
            }
            Set<PeerUrl> list = Set.copyOf(file.get().all());
            if (now - writtenAt < SAME_TIME && !list.equals(written) && world.calls.awsIsAccurate()) {
                throw violated(program + " wrote " + list + " while another wrote " + written);
            }
            written = list;
            writtenAt = now;
        }
    }

    /** After the group loses several instances at once, nothing changes until every loss is confirmed. */
    final class LossesAreConfirmed extends Invariant {
        private final Map<Program, Set<InstanceId>> believed = new HashMap<>();
        private final Map<Program, Long> losses = new HashMap<>();

        @Override
        void round(Program program, Round round) {
            if (round.observation().isEmpty() || world.plan.has(Option.ONE_SHOT)) {
                return;
            }
            Set<InstanceId> seen = round.observation().get().group().expected().stream()
                    .map(Instance::id)
                    .collect(Collectors.toSet());
            Set<InstanceId> lost = new HashSet<>(believed.getOrDefault(program, Set.of()));
            lost.removeAll(seen);
            long since = losses.getOrDefault(program, world.time.now());
            if (lost.size() < 2 || world.time.now() - since >= CONFIRMED_AFTER) {
                believed.put(program, seen);
                losses.remove(program);
                return;
            }
            losses.put(program, since);
            lost.removeIf(id -> !world.expectedSince(id, AwsModel.REMEMBERED));
            // Until the program has settled, decisions only use EC2's answer about each single instance.
            boolean relevant = lost.size() >= 2 && program.settledBefore;
            if (relevant
                    && round.decision()
                            .filter(LossesAreConfirmed::acts)
                            // Leaving depends only on the node's own metadata.
                            .filter(decision -> decision.reason().rule() != Rule.LEAVE_CLUSTER)
                            .isPresent()) {
                throw violated(program + " acted on an answer that lacks " + lost + ": "
                        + round.decision().orElseThrow().reason());
            }
        }

        private static boolean acts(Decision decision) {
            return decision instanceof Decision.ChangeMembership
                    || decision instanceof Decision.WritePeersFile
                    // During a restore, a node only confirms that it holds no old data itself.
                    || (decision instanceof Decision.WriteMark write
                            && write.mark().restore().isEmpty());
        }
    }

    /** A learner is only promoted if it serves and has caught up with the leader. */
    final class VotesAreForThoseInStep extends Invariant {
        private static final int MOST_BEHIND = 1_000;

        @Override
        void changed(EtcdProcess leader, Entry entry, InFlight flight) {
            if (!(flight.change() instanceof MembershipChange.Promote promote)
                    || world.disturbedSince(flight.sentAt() - LOOK)) {
                return;
            }
            boolean hasCaughtUp = world.etcd.processes().stream()
                    .anyMatch(process -> process.self().equals(promote.member().id())
                            && process.ready
                            && !process.frozen
                            && leader.disk.lastIndex() - process.disk.lastIndex() <= MOST_BEHIND);
            if (!hasCaughtUp) {
                throw violated(flight + " gave a vote to a learner that is not in step");
            }
        }
    }

    /** If the leader's node can make a pending change, the other nodes wait for their turn. */
    final class TheLeadersNodeActs extends Invariant {
        private static final Set<Rule> OF_THE_LEADER =
                Set.of(Rule.PROMOTE_LEARNER, Rule.REMOVE_STUCK_LEARNER, Rule.CORRECT_PEER_URL);

        @Override
        void round(Program program, Round round) {
            Optional<ChangeMembership> change = round.decision()
                    .filter(ChangeMembership.class::isInstance)
                    .map(ChangeMembership.class::cast)
                    .filter(made -> OF_THE_LEADER.contains(made.reason().rule()));
            EtcdProcess own = program.machine.etcd;
            if (change.isEmpty() || own == null || world.plan.has(Option.ONE_SHOT)) {
                return;
            }
            Optional<MemberId> leader = change.get().basis().leader();
            boolean leads = leader.equals(Optional.of(own.self()));
            boolean young = world.time.now() - program.startedAt < Program.TAKE_OVER_AFTER.toMillis();
            // If a disk was copied, the leader may be the copy, on a machine outside the group.
            List<SimulatedInstance> nodes = world.etcd.processes().stream()
                    .filter(process -> leader.equals(Optional.of(process.self())))
                    .map(process -> process.machine)
                    .toList();
            // The instance of a member with a DNS name is only known while it serves at the instance's address.
            boolean known = !world.plan.has(Option.DNS_NAMES)
                    || nodes.stream()
                            .allMatch(node ->
                                    round.observation().orElseThrow().peers().get(node.address) instanceof Serving);
            boolean wanted = known
                    && !nodes.isEmpty()
                    && nodes.stream().allMatch(node -> world.expectedSince(node.id, AwsModel.REMEMBERED));
            if (!leads && !program.missedSince(program.roundBegan) && young && wanted && world.calls.awsIsAccurate()) {
                throw violated(program + " acted in the place of the leader's node: "
                        + change.get().change());
            }
        }
    }

    /** The program does not change a converged cluster. */
    final class ConvergedIsQuiet extends Invariant {
        @Override
        void sent(InFlight flight) {
            // A detached instance may still get a termination notice.
            if (world.convergedFor() >= 0 && flight.program().machine.notice.isEmpty()) {
                throw violated(flight + " was sent though all had converged");
            }
        }
    }

    /** The program never runs rounds in a busy loop. */
    final class RoundsTakeTime extends Invariant {
        private static final int MOST_AT_ONCE = 100;

        private long at;
        private int rounds;

        @Override
        void round(Program program, Round round) {
            long now = world.time.now();
            rounds = now == at ? rounds + 1 : 1;
            at = now;
            if (rounds > MOST_AT_ONCE) {
                throw violated(program + " looks again and again without a pause");
            }
        }
    }

    /** etcd would accept every peers file at the moment it is written. */
    final class FilesAreAccepted extends Invariant {
        private long changedAt = VirtualTime.NEVER;

        @Override
        void committed(EtcdProcess leader, Entry entry) {
            Entry before = entry.before();
            if (before != null && !urls(before).equals(urls(entry))) {
                changedAt = world.time.now();
            }
        }

        /** Counts as a change, because a node that has just probed does not know of the stop. */
        @Override
        void stops(SimulatedInstance machine) {
            changedAt = world.time.now();
        }

        private static List<List<PeerUrl>> urls(Entry entry) {
            return entry.state().members().stream().map(Member::peerUrls).toList();
        }

        @Override
        void wrote(Program program, String text) {
            Optional<PeersFileText> file = PeersFileText.parse(text);
            if (file.isEmpty()) {
                throw violated("etcd cannot read what " + program + " wrote: " + text);
            }
            long since = world.time.now() - LOOK;
            // A program that was paused during a round writes an outdated file, and corrects it in the next round.
            boolean late = changedAt >= since || world.disturbedSince(since) || program.pausedSince(since);
            if (!world.plan.dataSeen() || late || isAnsweredDifferently(file.get())) {
                return;
            }
            world.launcher
                    .judge(program.machine, file.get())
                    .refusal()
                    // Wrong addresses from AWS can hide members, but never excuse duplicate URLs.
                    .filter(why -> !world.calls.awsMixes || why.equals(Launcher.DUPLICATE))
                    .ifPresent(why -> {
                        throw violated("etcd refuses what " + program + " wrote: " + why + "\n" + text);
                    });
        }

        /** Whether one of the file's peers is not up to date, or a stray: etcd may ask that one for the list. */
        private boolean isAnsweredDifferently(PeersFileText file) {
            Optional<Set<MemberId>> list = world.leader().map(FilesAreAccepted::ids);
            return world.etcd.processes().stream()
                    .filter(process ->
                            file.all().stream().anyMatch(url -> url.host().equals(process.address())))
                    .anyMatch(process -> world.strays.contains(process.disk.cluster)
                            || list.filter(ids -> !ids.equals(ids(process))).isPresent());
        }

        private static Set<MemberId> ids(EtcdProcess process) {
            return process.disk.members().stream().map(Member::id).collect(Collectors.toSet());
        }
    }

    /** An etcd never starts with data that was copied from another node: two members with one id would vote. */
    final class ACopyNeverStarts extends Invariant {
        private final Map<EtcdProcess, Long> readyAt = new HashMap<>();
        private final Set<DataDisk> started = new HashSet<>();

        @Override
        void launches(SimulatedInstance machine) {
            // The program only detects a copy if it can read the data directory and decides before each start.
            boolean looked = world.plan.examinesData();
            if (looked && (machine.holdsCopy() || originalServes(machine))) {
                throw violated("etcd starts on " + machine + " with data that was copied from another node");
            }
        }

        @Override
        void ready(EtcdProcess process) {
            readyAt.put(process, world.time.now());
        }

        /**
         * Whether the original was visibly serving before the copy first started, regardless of the note beside the
         * copy.
         */
        private boolean originalServes(SimulatedInstance machine) {
            DataDisk data = machine.data;
            if (data == null || data.original == null || !started.add(data)) {
                return false;
            }
            Program decider = Objects.requireNonNull(machine.decider);
            return machine.inGroup
                    && world.calls.awsIsAccurate()
                    && !world.calls.awsFailedSince(decider.startedAt)
                    && !decider.missedSince(decider.startedAt)
                    && !decider.pausedSince(decider.startedAt)
                    && !world.disturbedSince(decider.startedAt)
                    && world.etcd.processes().stream()
                            .filter(process ->
                                    process.disk == data.original && !process.frozen && process.machine.inGroup)
                            .filter(process -> readyAt.getOrDefault(process, Long.MAX_VALUE) < decider.startedAt)
                            .anyMatch(process -> world.network.connected(machine.address, process.address()));
        }
    }

    /** Data of a cluster that the operator gave up never starts again, if AWS is reachable. */
    final class ReplacedDataStaysDown extends Invariant {
        @Override
        void launches(SimulatedInstance machine) {
            DataDisk data = machine.data;
            boolean known = world.plan.examinesData()
                    // A detached instance has no group, and so no mark.
                    && machine.inGroup
                    // The program may be paused between reading the mark and starting etcd.
                    && !Objects.requireNonNull(machine.decider).pausedSince(world.time.now() - LOOK)
                    && world.calls.awsFailing == 0
                    && world.calls.awsIsAccurate();
            // A node reads the mark shortly before it starts etcd.
            if (known
                    && data != null
                    && world.aws.everySince(
                            LOOK,
                            group -> group.clusterMark()
                                    .filter(mark -> mark.replaced().contains(data.cluster.toString()))
                                    .isPresent())) {
                throw violated("etcd starts on " + machine + " with data of the replaced cluster " + data.cluster);
            }
        }
    }

    /** A restored cluster and one that it replaced never serve at the same time. */
    final class TheRestoredServesAlone extends Invariant {
        private final Set<ClusterId> restored = new HashSet<>();

        @Override
        void restores(ClusterId cluster, boolean replace, long markedAt) {
            restored.add(cluster);
        }

        @Override
        void elected(EtcdProcess leader) {
            if (restored.isEmpty() || !isOfGroup(leader)) {
                return;
            }
            ClusterId id = leader.disk.cluster;
            world.etcd.processes().stream()
                    .filter(other -> other.leads() && world.etcd.healthy(other) && isOfGroup(other))
                    .filter(other -> !other.disk.cluster.equals(id))
                    .filter(other -> restored.contains(id) || restored.contains(other.disk.cluster))
                    .findFirst()
                    .ifPresent(other -> {
                        throw violated("clusters " + id + " and " + other.disk.cluster + " serve at the same time");
                    });
        }

        private boolean isOfGroup(EtcdProcess process) {
            return process.machine.inGroup && !world.strays.contains(process.disk.cluster);
        }
    }

    /**
     * Without {@code --replace}, a restore never replaces a serving cluster, unless a quorum has lost its data. Serving
     * means that it served both when the group was marked and when the first node gave it up.
     */
    final class OnlyALostClusterIsReplaced extends Invariant {
        private final List<Long> commits = new ArrayList<>();
        private boolean gaveUpQuorum;

        @Override
        void committed(EtcdProcess leader, Entry entry) {
            if (leader.machine.inGroup && !world.strays.contains(leader.disk.cluster)) {
                commits.add(world.time.now());
            }
        }

        @Override
        void setsAside(SimulatedInstance machine) {
            Optional<Entry> newest =
                    Optional.ofNullable(machine.data).flatMap(data -> world.recovery.newestEntry(data.cluster));
            gaveUpQuorum |= newest.map(entry -> entry.state().voters())
                    .filter(voters -> voters.stream().anyMatch(voter -> hasDataOf(machine, voter)))
                    .filter(voters -> othersWithData(voters, machine) + 1 == ClusterView.quorumOf(voters.size()))
                    .isPresent();
        }

        @Override
        void restores(ClusterId cluster, boolean replace, long markedAt) {
            boolean before = commits.stream().anyMatch(at -> at <= markedAt && at > markedAt - LOOK);
            if (!replace && gaveUpQuorum && before && commits.stream().anyMatch(at -> at > markedAt + LOOK)) {
                throw violated("cluster " + cluster + " replaces one that served");
            }
        }
    }

    /** Counts the other voters that still have their data. */
    private long othersWithData(List<Member> voters, SimulatedInstance machine) {
        return voters.stream()
                .filter(voter -> !hasDataOf(machine, voter))
                .filter(voter ->
                        world.machines().stream().anyMatch(other -> other != machine && hasDataOf(other, voter)))
                .count();
    }

    private static boolean hasDataOf(SimulatedInstance machine, Member voter) {
        return !machine.state.terminal() && machine.hasDataOf(voter.id());
    }

    /** The program never gives up data that the quorum needs. */
    final class NeededDataStays extends Invariant {
        private final Set<ClusterId> served = new HashSet<>();

        @Override
        void ready(EtcdProcess process) {
            served.add(process.disk.cluster);
        }

        @Override
        void released(Program program) {
            if (world.aws.desired > 0) {
                check(program.machine, program + " lets its instance end");
            }
        }

        @Override
        void expires(SimulatedInstance machine) {
            long since = world.time.now() - AwsModel.HOOK_TIMEOUT / 2;
            boolean couldExtend = world.calls.awsIsAccurate()
                    && !world.calls.awsFailedSince(since)
                    && machine.periodic().stream()
                            .anyMatch(program -> program.startedAt < since && !program.pausedSince(since));
            if (couldExtend) {
                check(machine, "the terminate hook of " + machine + " expires");
            }
        }

        @Override
        void setsAside(SimulatedInstance machine) {
            check(machine, "the data on " + machine + " is set aside");
        }

        private void check(SimulatedInstance machine, String what) {
            DataDisk data = machine.data;
            if (data == null
                    || !served.contains(data.cluster)
                    || data.rolledBack
                    || world.recovery.diskLostUnseen()
                    || machine.holdsCopy()
                    || servesElsewhere(data)
                    || world.strays.contains(data.cluster)
                    || isReplaced(data)) {
                return;
            }
            List<Member> voters = world.recovery
                    .newestEntry(data.cluster)
                    .filter(newest -> newest.state().find(data.self).isPresent())
                    .map(newest -> newest.state().voters())
                    .orElse(List.of());
            long others = othersWithData(voters, machine);
            if (!voters.isEmpty() && others < ClusterView.quorumOf(voters.size())) {
                throw violated(
                        what + " while only " + others + " of " + voters.size() + " voters have their data elsewhere");
            }
        }

        /** Whether the same member serves from another disk whose log is at least as long. */
        private boolean servesElsewhere(DataDisk data) {
            return world.etcd.processes().stream()
                    .filter(process -> process.ready
                            && process.disk != data
                            && process.self().equals(data.self))
                    .anyMatch(process -> process.disk.lastIndex() >= data.lastIndex());
        }

        private boolean isReplaced(DataDisk data) {
            return world.aws.isGivenUp(data.cluster)
                    || world.aws
                            .mark
                            .filter(mark -> mark.restore().isPresent() && !mark.names(data.cluster))
                            .isPresent();
        }
    }

    /** A healthy voter held by the terminate hook only leaves when the other voters reach the desired capacity. */
    final class AVoteIsKeptUntilItIsReplaced extends Invariant {
        private final Map<SimulatedInstance, Long> endsSince = new HashMap<>();
        private long electedAt;

        @Override
        void elected(EtcdProcess leader) {
            electedAt = world.time.now();
        }

        @Override
        void changed(EtcdProcess leader, Entry entry, InFlight flight) {
            SimulatedInstance machine = flight.program().machine;
            EtcdProcess own = machine.etcd;
            boolean leaves = flight.change() instanceof Remove remove
                    && remove.member().voter()
                    && own != null
                    && own.ready
                    // Otherwise the program may have seen its etcd before it had started or found a leader.
                    && Math.max(own.startedAt, electedAt) < flight.sentAt() - LOOK
                    && !own.frozen
                    && world.reachable(leader, own.self())
                    && own.self().equals(remove.member().id());
            boolean held = world.plan.has(Option.HOOKS)
                    // The program considers its own etcd unhealthy if the probe times out.
                    && !flight.program().missedSince(lookedSince(flight))
                    && world.calls.awsIsAccurate()
                    && isTerminating(machine)
                    && flight.sentAt() - endsSince.getOrDefault(machine, flight.sentAt())
                            < Program.REPLACE_TIMEOUT.toMillis() - LOOK - Program.INTERVAL.toMillis()
                    && world.plan.steps().stream()
                            .noneMatch(step -> step.kind() == Step.Kind.INTERRUPT
                                    // The group may have been smaller when it decided.
                                    || (step.kind() == Step.Kind.SCALE_OUT && step.at() > flight.sentAt() - 2 * LOOK));
            if (!leaves || !held || world.disturbedSince(flight.sentAt() - LOOK)) {
                return;
            }
            long left = entry.state().voters().stream()
                    .filter(voter -> world.reachable(leader, voter.id()))
                    .count();
            if (left < world.aws.desired) {
                throw violated(flight + " left " + left + " voters of " + world.aws.desired);
            }
        }

        @Override
        void round(Program program, Round round) {
            if (isTerminating(program.machine)) {
                endsSince.putIfAbsent(program.machine, world.time.now());
            }
        }

        private static boolean isTerminating(SimulatedInstance machine) {
            return machine.notice
                    .filter(notice -> notice.kind() == Notice.Kind.TERMINATING)
                    .isPresent();
        }
    }

    /** After all faults have stopped, a cluster soon serves if running machines have a quorum of intact disks. */
    final class IntactDataServesAgain extends Invariant {
        private static final long SOON = 60_000;

        private long missingSince = -1;

        @Override
        void tick() {
            long now = world.time.now();
            if (!world.recovery.isDueToServe()) {
                missingSince = -1;
            } else if (missingSince < 0) {
                missingSince = now;
            } else if (now - missingSince > SOON) {
                throw violated(
                        "a quorum of intact disks runs, and has not served for " + (now - missingSince) / 1000 + " s");
            }
        }
    }

    /**
     * A voter whose instance is unknown to EC2 is only removed after a waiting period, counted from when it last
     * served.
     */
    final class AProofBeginsAtTheEnd extends Invariant {
        /** When a program's probes of a host began to fail. They may have been lost while the host still served. */
        private final Map<Map.Entry<Program, SimulatedInstance>, Long> unanswered = new HashMap<>();

        @Override
        void round(Program program, Round round) {
            round.observation()
                    .ifPresent(seen -> world.outsiders.forEach(host -> {
                        if (seen.peers().get(host.address) instanceof Serving) {
                            unanswered.remove(Map.entry(program, host));
                        } else if (seen.peers().containsKey(host.address)) {
                            unanswered.putIfAbsent(Map.entry(program, host), program.roundBegan);
                        }
                    }));
        }

        @Override
        void changed(EtcdProcess leader, Entry entry, InFlight flight) {
            if (!(flight.change() instanceof Remove remove) || remove.member().learner()) {
                return;
            }
            world.outsiders.stream()
                    .filter(host -> remove.member().name().equals(host.id.value()))
                    .filter(host -> flight.sentAt() - host.goneSince < CONFIRMED_AFTER)
                    .filter(host -> flight.sentAt()
                                    - unanswered.getOrDefault(Map.entry(flight.program(), host), flight.sentAt())
                            < CONFIRMED_AFTER)
                    .findFirst()
                    .ifPresent(host -> {
                        throw violated(flight + " removed a voter that served shortly before");
                    });
        }
    }

    /** After all faults have stopped, the members match the group within a bounded time. */
    final class ConvergesInTheEnd extends Invariant {
        @Override
        void over() {
            boolean excused =
                    world.plan.has(Option.ONE_SHOT) || world.convergedFor() >= 0 || world.recovery.needsOperator();
            if (!excused) {
                List<String> last = new ArrayList<>();
                for (SimulatedInstance machine : world.aws.machines()) {
                    machine.programs.forEach(program -> last.add("\n  " + machine + ": "
                            + (program.last == null ? "nothing yet" : program.last.result())
                            + program.decision()
                                    .map(decision ->
                                            " <- " + decision.getClass().getSimpleName() + " " + decision.reason())
                                    .orElse("")));
                }
                throw violated("after " + Simulation.PATIENCE / Program.INTERVAL.toMillis() + " intervals: "
                        + world.notConverged() + String.join("", last));
            }
        }
    }
}
