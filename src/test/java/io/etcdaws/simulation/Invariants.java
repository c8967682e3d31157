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
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import io.etcdaws.reconcile.Round;
import io.etcdaws.simulation.Launcher.PeersFileText;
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

/** What must always hold, one class each. */
final class Invariants {
    /** Whoever decides has looked so shortly before; what changes within that time could not be known. */
    private static final long LOOK = 4_500;

    /** What is seen of lost instances for so long may be believed. */
    private static final long CONFIRMED_AFTER = 9_000;

    private final Simulation world;

    Invariants(Simulation world) {
        this.world = world;
    }

    /** Since when the group and the node's own etcd may have been looked at: once a round, which takes long where messages are lost. */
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

    /** Never are two clusters formed from one group while there are data of the first, or its mark. */
    final class OneCluster extends Invariant {
        private final Set<ClusterId> formed = new LinkedHashSet<>();

        /** Clusters with data that etcd has found at its start, but that the program may not look at. */
        private final Set<ClusterId> unseen = new HashSet<>();

        /** When AWS has last listed each instance to each program. */
        private final Map<Program, Map<InstanceId, Long>> listedAt = new HashMap<>();

        /** Instances that all answers of AWS have lacked during the stable margin of a node that then formed a cluster. */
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
            if (program.machine.data == null && !world.weather.awsIsHonest()) {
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
            // What serves on an instance that the group has let go is no cluster of the group.
            if (world.strays.contains(id)
                    || !process.machine.inGroup
                    || !formed.add(id)
                    || formed.size() == 1
                    || unseen.contains(id)) {
                return;
            }
            Set<ClusterId> others = new HashSet<>(formed);
            others.remove(id);
            // An old answer of AWS may lack a new mark.
            long known = world.weather.awsIsHonest() ? 0 : AwsModel.REMEMBERED + LOOK;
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
                    // Who may not look at the data directory sees data only by the etcd that runs with them.
                    .anyMatch(machine -> !world.recovery.dataUnseen() || (machine.etcd != null && machine.etcd.ready));
            if ((marked || (dataLeft && !world.recovery.hiddenFromOneShots())) && !world.recovery.diskLostUnseen()) {
                throw violated("cluster " + id + " has formed beside " + others
                        + (marked ? ", which the group's mark names" : ", whose data are still there"));
            }
        }
    }

    /** Whoever has seen members of a cluster in its group forms no other, however little is left of the first. */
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

        /** Where the others are no quorum without it, as in a cluster of two, its new URL must lead to it. */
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

    /** Never is a change sent to a cluster while another copy of the program waits for the answer to its own. */
    final class OneChangeAtATime extends Invariant {
        @Override
        void sent(InFlight flight) {
            world.inFlight.stream()
                    .filter(other -> !other.equals(flight) && other.program().alive())
                    // Whoever is paused does not close its connection, and etcd may answer long before it goes on.
                    .filter(other -> !other.program().pausedSince(other.sentAt()))
                    // Then some changes need no lock.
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

        /** Whether the group got the very addresses of the cluster's first list again, and thereby its ids. */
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
            // Also one that is merely cut off from whoever removed it.
            boolean living = world.etcd.processes().stream()
                    .filter(each -> each.self().equals(id) && each.ready && !each.frozen)
                    // Unknown to EC2 and cut off from the leader, a member looks like a terminated one.
                    .filter(each -> !each.machine.namedLikeAnInstance || world.reachable(leader, id))
                    // A copy that nobody could see may serve at an address that nobody asks.
                    .filter(each -> each.disk.original == null || world.plan.dataSeen())
                    .anyMatch(each -> each.machine != flight.program().machine);
            // If it removes itself, that a copy of it serves elsewhere is the business of ACopyNeverStarts.
            if (living && remove.member().voter() && !flight.program().machine.hasDataOf(id)) {
                throw violated(flight + " removed a member that serves");
            }
        }
    }

    /** A voter is never removed by another node while the group expects its instance, and that runs. */
    final class TheExpectedStay extends Invariant {
        @Override
        void changed(EtcdProcess leader, Entry entry, InFlight flight) {
            if (!(flight.change() instanceof Remove remove)
                    || remove.member().learner()
                    || !world.weather.awsIsHonest()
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

    /** A member that is none of the group's instances is somebody else's, and never removed. */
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

    /** An instance that its group does not want any more does not join. */
    final class OnlyTheExpectedJoin extends Invariant {
        @Override
        void sent(InFlight flight) {
            boolean leaves = world.aws.everySince(
                    flight.sentAt() - lookedSince(flight),
                    group -> group.find(flight.program().machine.id)
                            .filter(instance -> !instance.expected())
                            .isPresent());
            if (leaves && flight.change() instanceof MembershipChange.Add && world.weather.awsIsHonest()) {
                throw violated(flight + " was sent by an instance that leaves its group");
            }
        }
    }

    /** Nobody is added whose etcd runs as something else, or has data of something else: it could not start as the member. */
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

    /** Nobody joins a cluster that an operator started by mistake while a member of the group's own is seen. */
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
                    || world.weather.awsMixes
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

    /** Nobody is added while another member is added and has not started: each would spoil the other's list. */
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

    /** Nodes that form a cluster at the same time write the same list, where AWS tells all of them the truth. */
    final class OneListIsWritten extends Invariant {
        private static final long SAME_TIME = 400;

        private boolean formed;
        private Set<PeerUrl> written = Set.of();
        private long writtenAt = Long.MIN_VALUE / 2;

        @Override
        void ready(EtcdProcess process) {
            formed = true;
        }

        @Override
        void wrote(Program program, String text) {
            Optional<PeersFileText> file = PeersFileText.parse(text).filter(PeersFileText::isNew);
            // Who finds an etcd of its own that forms a cluster, adopts what that was started with.
            boolean adopts = program.machine.etcd != null;
            // A machine that was stopped while its cluster formed goes on with the list that it has started with.
            boolean unseen = world.recovery.dataUnseen()
                    && world.aws.machines().stream().anyMatch(machine -> machine.data != null && machine.etcd == null);
            long now = world.time.now();
            if (formed || adopts || unseen || program.pausedSince(now - LOOK) || file.isEmpty()) {
                return;
            }
            Set<PeerUrl> list = Set.copyOf(file.get().all());
            if (now - writtenAt < SAME_TIME && !list.equals(written) && world.weather.awsIsHonest()) {
                throw violated(program + " wrote " + list + " while another wrote " + written);
            }
            written = list;
            writtenAt = now;
        }
    }

    /** What has lost several instances at once changes nothing, until every loss is confirmed. */
    final class LossesAreConfirmed extends Invariant {
        private final Map<Program, Set<InstanceId>> believed = new HashMap<>();
        private final Map<Program, Long> losses = new HashMap<>();

        @Override
        void round(Program program, Round round) {
            if (round.observation().isEmpty() || world.plan.mode() != Mode.PERIODIC) {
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
            // Before the program has written its first file, only what EC2 says of each instance by itself bears on a
            // decision.
            boolean relevant = lost.size() >= 2 && program.settledBefore;
            if (relevant
                    && round.decision()
                            .filter(LossesAreConfirmed::acts)
                            // By its own metadata alone.
                            .filter(decision -> decision.reason().rule() != Rule.LEAVE_CLUSTER)
                            .isPresent()) {
                throw violated(program + " acted on an answer that lacks " + lost + ": "
                        + round.decision().orElseThrow().reason());
            }
        }

        private static boolean acts(Decision decision) {
            return decision instanceof Decision.ChangeMembership
                    || decision instanceof Decision.WritePeersFile
                    // Who confirms during a restore that it holds no old data speaks only of itself.
                    || (decision instanceof Decision.WriteMark write
                            && write.mark().restore().isEmpty());
        }
    }

    /** Only a learner that serves, and has what the leader has, gets its vote. */
    final class VotesAreForThoseInStep extends Invariant {
        private static final int MOST_BEHIND = 1_000;

        @Override
        void changed(EtcdProcess leader, Entry entry, InFlight flight) {
            if (!(flight.change() instanceof MembershipChange.Promote promote)
                    || world.disturbedSince(flight.sentAt() - LOOK)) {
                return;
            }
            boolean inStep = world.etcd.processes().stream()
                    .anyMatch(process -> process.self().equals(promote.member().id())
                            && process.ready
                            && !process.frozen
                            && leader.disk.lastIndex() - process.disk.lastIndex() <= MOST_BEHIND);
            if (!inStep) {
                throw violated(flight + " gave a vote to a learner that is not in step");
            }
        }
    }

    /** Where the leader's node can make a change that is due, other nodes leave it to it for a while. */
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
            if (change.isEmpty() || own == null || world.plan.mode() != Mode.PERIODIC) {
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
            boolean known = !world.plan.named()
                    || nodes.stream()
                            .allMatch(node ->
                                    round.observation().orElseThrow().peers().get(node.address) instanceof Serving);
            boolean wanted = known
                    && !nodes.isEmpty()
                    && nodes.stream().allMatch(node -> world.expectedSince(node.id, AwsModel.REMEMBERED));
            if (!leads && !program.missedSince(program.roundBegan) && young && wanted && world.weather.awsIsHonest()) {
                throw violated(program + " acted in the place of the leader's node: "
                        + change.get().change());
            }
        }
    }

    /** Where all is as the group wants it, nothing is changed. */
    final class ConvergedIsQuiet extends Invariant {
        @Override
        void sent(InFlight flight) {
            // A detached instance may still be told to end.
            if (world.convergedFor() >= 0 && flight.program().machine.notice.isEmpty()) {
                throw violated(flight + " was sent though all had converged");
            }
        }
    }

    /** The program never looks again and again without a pause. */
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

    /** Every file that is written is one with which etcd starts, as things are at that moment. */
    final class FilesAreAccepted extends Invariant {
        private long changedAt = Long.MIN_VALUE / 2;

        @Override
        void committed(EtcdProcess leader, Entry entry) {
            Entry before = entry.before();
            if (before != null && !urls(before).equals(urls(entry))) {
                changedAt = world.time.now();
            }
        }

        /** Who has just looked does not know. */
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
            // Who was paused within a round writes what was right before, and again in the next round.
            boolean late = changedAt >= since || world.disturbedSince(since) || program.pausedSince(since);
            if (!world.plan.dataSeen() || late || isAnsweredDifferently(file.get())) {
                return;
            }
            world.launcher
                    .judge(program.machine, file.get())
                    .refusal()
                    // Where AWS tells wrong addresses, members may not be asked that would have told; a list is wrong
                    // in itself or not.
                    .filter(why -> !world.weather.awsMixes || why.equals(Launcher.DUPLICATE))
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
            // Who may not see the data directory cannot know. Without a decision before each start nobody looks.
            boolean looked = world.plan.dataSeen() && world.plan.decidesStarts();
            if (looked && (machine.holdsCopy() || originalServes(machine))) {
                throw violated("etcd starts on " + machine + " with data that was copied from another node");
            }
        }

        @Override
        void ready(EtcdProcess process) {
            readyAt.put(process, world.time.now());
        }

        /** Whatever the note beside a copy says: before its first start, the original could be seen to serve. */
        private boolean originalServes(SimulatedInstance machine) {
            DataDisk data = machine.data;
            if (data == null || data.original == null || !started.add(data)) {
                return false;
            }
            Program decider = Objects.requireNonNull(machine.decider);
            return machine.inGroup
                    && world.weather.awsIsHonest()
                    && !world.weather.awsFailedSince(decider.startedAt)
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

    /** Data of a cluster that the operator gave up never starts again, where AWS could be asked. */
    final class ReplacedDataStaysDown extends Invariant {
        @Override
        void launches(SimulatedInstance machine) {
            DataDisk data = machine.data;
            boolean known = world.plan.dataSeen()
                    && world.plan.decidesStarts()
                    // A detached instance has no group, and so no mark.
                    && machine.inGroup
                    // A pause may come between any look at the mark and the start.
                    && !Objects.requireNonNull(machine.decider).pausedSince(world.time.now() - LOOK)
                    && world.weather.awsFailing == 0
                    && world.weather.awsIsHonest();
            // Whoever starts has read the mark shortly before.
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
     * Without {@code --replace}, no cluster is replaced that served when the group was marked, and still did when the first of its nodes
     * gave it up, unless it had lost the data of a quorum.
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

    /** How many other voters than that of this machine have their data. */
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

    /** The program never gives away data without which the others are no quorum. */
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
            boolean couldExtend = world.weather.awsIsHonest()
                    && !world.weather.awsFailedSince(since)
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

        /** Whether the same member serves from another disk, which has all that this one has. */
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

    /** A healthy voter whose end a hook holds up leaves only when the group has all the voters that it wants without it. */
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
                    // Before that it may have seen that its etcd had not started, or did not hear the leader.
                    && Math.max(own.startedAt, electedAt) < flight.sentAt() - LOOK
                    && !own.frozen
                    && world.reachable(leader, own.self())
                    && own.self().equals(remove.member().id());
            boolean held = world.plan.hooks()
                    // Who does not hear its own etcd in time takes it for unhealthy.
                    && !flight.program().missedSince(lookedSince(flight))
                    && world.weather.awsIsHonest()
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

    /** If a quorum of intact disks is on machines that run, and all faults have stopped, that cluster soon serves. */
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

    /** A voter whose instance EC2 does not know is not removed before that has been so for a while since it last served. */
    final class AProofBeginsAtTheEnd extends Invariant {
        /** Since when a program's questions to a host have had no answer. They may have been lost while it still served. */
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

    /** After all faults have stopped, the members are what the group wants within a bounded time. */
    final class ConvergesInTheEnd extends Invariant {
        @Override
        void over() {
            boolean excused =
                    world.plan.mode() != Mode.PERIODIC || world.convergedFor() >= 0 || world.recovery.needsOperator();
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
