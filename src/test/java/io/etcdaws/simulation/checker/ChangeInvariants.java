package io.etcdaws.simulation.checker;

import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.aws.AwsModel;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.InFlight;
import io.etcdaws.simulation.program.Program;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Which membership changes the program may make, and when. */
public record ChangeInvariants(Simulation world) {
    /** A loss of instances counts as confirmed after this time. */
    private static final long CONFIRMED_AFTER = 9_000;

    public List<Invariant> all() {
        return List.of(
                new QuorumIsKept(),
                new OneChangeAtATime(),
                new ServingVoterStays(),
                new ExpectedVoterStays(),
                new ForeignMemberStays(),
                new OnlyExpectedInstanceJoins(),
                new NoJoinAsSecondMember(),
                new NoJoinOfStrayCluster(),
                new OneJoinsAtATime(),
                new LossesAreConfirmed(),
                new PromotedLearnerHasCaughtUp(),
                new TheLeadersNodeActs(),
                new ConvergedClusterIsNotChanged(),
                new VoterStaysUntilReplaced(),
                new UnknownInstanceGetsTime());
    }

    /** No change by the program leaves fewer healthy voters than a quorum. */
    final class QuorumIsKept extends Invariant {
        @Override
        public void changed(SimulatedEtcd leader, Entry entry, InFlight flight) {

            ClusterState state = entry.state();
            int voters = state.voters().size();

            int healthy = state.countVoters(it -> !isMoved(it, flight, voters) && world.etcd.reaches(leader, it.id()));
            if (healthy < state.quorum()
                    && !world.excusedBy.recentLossOfVoters(state.quorum(), state, flight, leader)) {

                throw violated(flight + " left " + healthy + " healthy of " + voters + " voters");
            }
        }

        /** If the quorum needs the updated member, as in a cluster of two, it must be reachable at its new URL. */
        private boolean isMoved(Member voter, InFlight flight, int voters) {
            return flight.change() instanceof MembershipChange.Update update
                    && update.member().id().equals(voter.id())
                    && (voters > 2
                            || world.etcd
                                    .processesOf(voter.id())
                                    .map(SimulatedEtcd::address)
                                    .noneMatch(update.peerUrl().host()::equals));
        }
    }

    /** No change is sent while another copy of the program has a change in flight. */
    final class OneChangeAtATime extends Invariant {
        @Override
        public void sent(InFlight flight) {
            world.inFlight.stream()
                    .filter(other -> !other.equals(flight) && other.program().alive())
                    // A paused program keeps its connection open, and etcd may answer long before it resumes.
                    .filter(other -> !world.excusedBy.pause(other.program(), other.sentAt()))
                    .filter(other -> !world.excuses(Excuse.FULL_DATABASE, world.api.fullSince(other.blindSince())))
                    .findFirst()
                    .ifPresent(other -> {
                        throw violated(flight + " was sent while there was " + other);
                    });
        }
    }

    /** A member that serves is never removed by another node, whatever AWS says of its instance. */
    final class ServingVoterStays extends Invariant {
        @Override
        public void removedVoter(SimulatedEtcd leader, Entry entry, InFlight flight, Member voter) {
            MemberId id = voter.id();
            // A node may remove its own member. ACopyNeverStarts covers a copy that serves elsewhere.
            if (flight.machine().hasDataOf(id)) {
                return;
            }
            // This includes a member that is only isolated from the node that removed it.
            boolean living = world.etcd
                    .processesOf(id)
                    .filter(SimulatedEtcd::serves)
                    .filter(each -> each.machine != flight.machine())
                    .filter(each -> !world.excuses(
                            Excuse.UNKNOWN_TO_EC2, each.machine.namedLikeAnInstance && !world.etcd.reaches(leader, id)))
                    // An undetectable copy may serve at an address that no node probes.
                    .anyMatch(each -> each.disk.original == null || !world.excusedBy.unknownDataDirectory());
            if (living
                    && !world.excusedBy.recentChangeOf(id, flight, leader)
                    && !world.excusedBy.lostProbe(flight.program(), flight.blindSince())) {
                throw violated(flight + " removed a member that serves");
            }
        }
    }

    /** A voter is never removed by another node while its instance is expected and running, unless etcd is stopped on standby. */
    final class ExpectedVoterStays extends Invariant {
        @Override
        public void removedVoter(SimulatedEtcd leader, Entry entry, InFlight flight, Member voter) {
            boolean expected = InstanceId.fromName(voter.name())
                    .flatMap(world.aws::machine)
                    .filter(machine -> machine != flight.machine() && machine.runs())
                    .filter(machine -> world.wasExpectedFor(machine.id, 0) && voter.isAt(machine.address))
                    .filter(machine -> !(machine.isOnStandby() && machine.etcd == null))
                    .filter(machine -> !world.excuses(Excuse.RECENT_CHANGE, hasJustReturned(machine, flight)))
                    .isPresent();
            if (expected && !world.excusedBy.wrongAwsAnswer()) {
                throw violated(flight + " removed a voter whose instance runs, and is wanted by its group");
            }
        }

        /** Whether AWS may have shown the instance as stopped, or as not expected. A reboot does not show there. */
        private boolean hasJustReturned(SimulatedInstance machine, InFlight flight) {
            Predicate<ScalingGroup> runs = group -> group.find(machine.id)
                    .filter(it -> it.state() == InstanceState.RUNNING)
                    .isPresent();
            boolean hasJustStarted = machine.etcd != null && machine.etcd.startedAt >= flight.observedSince();
            return !world.wasExpectedFor(machine.id, MAX_AGE)
                    || (machine.isOnStandby() ? hasJustStarted : machine.rearrangedAt >= flight.observedSince())
                    || !world.aws.heldFor(world.time.now() - flight.observedSince(), runs);
        }
    }

    /** A member that belongs to none of the group's instances is never removed. */
    final class ForeignMemberStays extends Invariant {
        @Override
        public void sent(InFlight flight) {
            if (flight.change() instanceof Remove remove
                    && !flight.machine().hasDataOf(remove.member().id())
                    && world.aws.machines().stream()
                            .noneMatch(machine -> remove.member().isAt(machine.address))
                    && !remove.member().name().isEmpty()
                    && InstanceId.fromName(remove.member().name()).isEmpty()) {
                throw violated(flight + " removes a member that is somebody else's");
            }
        }
    }

    /** An instance that its group no longer expects does not join. */
    final class OnlyExpectedInstanceJoins extends Invariant {
        @Override
        public void sent(InFlight flight) {
            Predicate<ScalingGroup> leaves = group -> group.find(flight.machine().id)
                    .filter(instance -> !instance.expected())
                    .isPresent();
            if (flight.change() instanceof Add
                    && leaves.test(world.aws.group())
                    && !world.excuses(
                            Excuse.RECENT_CHANGE, !world.aws.heldFor(flight.sentAt() - flight.observedSince(), leaves))
                    && !world.excusedBy.wrongAwsAnswer()) {
                throw violated(flight + " was sent by an instance that leaves its group");
            }
        }
    }

    /**
     * A node is not added while its etcd runs as another member or has another member's data. It could not start as the
     * new member.
     */
    final class NoJoinAsSecondMember extends Invariant {
        @Override
        public void sent(InFlight flight) {
            SimulatedEtcd own = flight.machine().etcd;
            if (own != null
                    && flight.change() instanceof Add add
                    && add.peerUrl().host().equals(flight.machine().address)
                    && !world.excuses(Excuse.RECENT_CHANGE, own.startedAt >= flight.observedSince())
                    && !world.excuses(Excuse.LOST_PROBE, own.frozen)) {
                throw violated(flight + " was sent while an etcd runs there as something else");
            }
        }

        @Override
        public void round(Program program, RoundResult round) {
            boolean joins =
                    round.decision().map(ChangeInvariants::intended).orElse(null) instanceof ChangeMembership made
                            && made.change() instanceof Add;
            if (joins && round.observation().orElseThrow().dataDirectory().holdsData()) {
                throw violated(program + " joins over the data of something else");
            }
        }
    }

    /** No node joins a cluster that was started by mistake while a member of the group's own cluster runs. */
    final class NoJoinOfStrayCluster extends Invariant {
        @Override
        public void sent(InFlight flight) {
            Optional<SimulatedEtcd> asked = world.etcd.at(flight.via());
            boolean stray = flight.change() instanceof Add
                    && asked.filter(process -> world.strays.contains(process.disk.cluster))
                            .isPresent();
            long since = flight.observedSince();
            if (!stray) {
                return;
            }
            boolean seen = world.etcd.processes().stream()
                    .filter(process -> world.isOfGroup(process) && process.disk.decided())
                    .filter(process -> !world.excuses(
                            Excuse.RECENT_CHANGE,
                            process.startedAt >= since
                                    || world.recent.hasChanged(process.address(), flight.machine(), since)))
                    .filter(process -> flight.program().listedByAws.contains(process.machine.id)
                            || !world.excusedBy.wrongAwsAnswer())
                    .anyMatch(process -> !world.excuses(
                            Excuse.LOST_PROBE,
                            process.frozen || !world.network.connected(flight.machine().address, process.address())));
            if (seen
                    && !world.excuses(Excuse.WRONG_AWS_ANSWER, world.calls.awsMixes)
                    && !world.excusedBy.lostProbe(flight.program(), since)) {
                throw violated(flight + " joins a stray cluster while a member of another is there");
            }
        }
    }

    /** No node is added while another added member has not started. Each would invalidate the other's list. */
    final class OneJoinsAtATime extends Invariant {
        private final Map<MemberId, Long> addedAt = new HashMap<>();

        @Override
        public void committed(SimulatedEtcd leader, Entry entry) {
            ClusterState before = Objects.requireNonNull(entry.before()).state();
            entry.state().members().stream()
                    .filter(member -> before.find(member.id()).isEmpty())
                    .forEach(member -> addedAt.put(member.id(), world.time.now()));
        }

        @Override
        public void changed(SimulatedEtcd leader, Entry entry, InFlight flight) {
            if (!(flight.change() instanceof Add)) {
                return;
            }
            for (Member other : Objects.requireNonNull(entry.before()).state().members()) {
                if (!other.started()
                        && !world.excuses(
                                Excuse.RECENT_CHANGE,
                                addedAt.getOrDefault(other.id(), Long.MIN_VALUE) >= flight.blindSince())) {
                    throw violated(flight + " was added while " + other + " has not started");
                }
            }
        }
    }

    /** After the group loses several instances at once, nothing changes until every loss is confirmed. */
    final class LossesAreConfirmed extends Invariant {
        private final Map<Program, Set<InstanceId>> believed = new HashMap<>();
        private final Map<Program, Long> believedAt = new HashMap<>();
        private final Map<Program, Long> losses = new HashMap<>();

        @Override
        public void round(Program program, RoundResult round) {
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
                believedAt.put(program, world.time.now());
                losses.remove(program);
                return;
            }
            losses.put(program, since);
            lost.removeIf(id -> !world.wasExpectedFor(id, AwsModel.REMEMBERED));
            // Until the program has settled, decisions only use EC2's answer about each single instance.
            boolean relevant = lost.size() >= 2 && program.settledBefore;
            Decision decision = round.decision().orElse(null);
            // Leaving depends only on the node's own metadata.
            if (relevant
                    && decision != null
                    && acts(decision)
                    && !decision.reason().rule().isLeaving()
                    && !world.excuses(
                            Excuse.LOSS_DURING_RELOAD, program.configuredAt >= believedAt.getOrDefault(program, 0L))) {
                throw violated(program + " acted on an answer that lacks " + lost + ": " + decision.reason());
            }
        }

        private static boolean acts(Decision decision) {
            return intended(decision) instanceof Decision.ChangeMembership
                    || decision instanceof Decision.WritePeersFile
                    // During a restore, a node only confirms that it holds no old data itself.
                    || (decision instanceof Decision.WriteTag write
                            && write.tag().restore().isEmpty());
        }
    }

    /** A learner is only promoted if it serves and has caught up with the leader. */
    final class PromotedLearnerHasCaughtUp extends Invariant {
        private static final int MOST_BEHIND = 1_000;

        @Override
        public void changed(SimulatedEtcd leader, Entry entry, InFlight flight) {
            if (!(flight.change() instanceof Promote promote)) {
                return;
            }
            boolean hasCaughtUp = world.etcd
                    .processesOf(promote.member().id())
                    .anyMatch(it -> it.serves() && leader.disk.lastIndex() - it.disk.lastIndex() <= MOST_BEHIND);
            if (!hasCaughtUp && !world.excusedBy.recentChangeOf(promote.member().id(), flight, leader)) {
                throw violated(flight + " gave a vote to a learner that is not in step");
            }
        }
    }

    /** If the leader's node can make a pending change, the other nodes wait for their turn. */
    final class TheLeadersNodeActs extends Invariant {
        private static final Set<Rule> OF_THE_LEADER =
                Set.of(Rule.PROMOTE_LEARNER, Rule.REMOVE_STUCK_LEARNER, Rule.CORRECT_PEER_URL);

        @Override
        public void round(Program program, RoundResult round) {
            SimulatedEtcd own = program.machine.etcd;
            if (!(round.decision().map(ChangeInvariants::intended).orElse(null) instanceof ChangeMembership change)
                    || !OF_THE_LEADER.contains(change.reason().rule())
                    || own == null
                    || world.plan.has(Option.ONE_SHOT)) {
                return;
            }
            Optional<MemberId> leader = change.basis().leader();
            boolean leads = leader.equals(Optional.of(own.self()));
            boolean young = world.time.now() - program.startedAt < Program.TAKE_OVER_AFTER.toMillis();
            // If a disk was copied, the leader may be the copy, on a machine outside the group.
            List<SimulatedInstance> nodes = leader.stream()
                    .flatMap(world.etcd::processesOf)
                    .map(process -> process.machine)
                    .toList();
            // The instance of a member with a DNS name is only known while it serves at the instance's address.
            boolean known = !world.plan.has(Option.DNS_NAMES)
                    || nodes.stream()
                            .allMatch(node ->
                                    round.observation().orElseThrow().peers().get(node.address) instanceof Serving);
            boolean wanted = !nodes.isEmpty()
                    && nodes.stream().allMatch(node -> world.wasExpectedFor(node.id, AwsModel.REMEMBERED));
            if (!leads
                    && young
                    && wanted
                    && !world.excuses(Excuse.MEMBER_WITH_DNS_NAME, !known)
                    && !world.excusedBy.lostProbe(program, program.roundBegan)
                    && !world.excusedBy.wrongAwsAnswer()) {
                throw violated(program + " acted in the place of the leader's node: " + change.change());
            }
        }
    }

    /** The program does not change a converged cluster. */
    final class ConvergedClusterIsNotChanged extends Invariant {
        @Override
        public void sent(InFlight flight) {
            // A detached instance may still get a termination notice.
            if (world.convergedFor() >= 0 && flight.machine().notice().isEmpty()) {
                throw violated(flight + " was sent though all had converged");
            }
        }
    }

    /** A healthy voter held by the terminate hook only leaves when the other voters reach the desired capacity. Those on standby do not count. */
    final class VoterStaysUntilReplaced extends Invariant {
        private final Map<SimulatedInstance, Long> endsSince = new HashMap<>();
        private long electedAt;

        @Override
        public void elected(SimulatedEtcd leader) {
            electedAt = world.time.now();
        }

        @Override
        public void removedVoter(SimulatedEtcd leader, Entry entry, InFlight flight, Member voter) {
            SimulatedInstance machine = flight.machine();
            SimulatedEtcd own = machine.etcd;
            if (own == null) {
                return;
            }
            boolean leaves = own.serves()
                    && world.etcd.reaches(leader, own.self())
                    && own.self().equals(voter.id());
            boolean held = world.plan.has(Option.HOOKS)
                    && isTerminating(machine)
                    && !machine.lifecycle.equals("Terminating:Retained")
                    && flight.sentAt() - endsSince.getOrDefault(machine, flight.sentAt())
                            < Program.REPLACE_TIMEOUT.toMillis() - MAX_AGE - Program.INTERVAL.toMillis();
            int left = entry.state()
                    .countVoters(other -> world.etcd.reaches(leader, other.id())
                            && world.etcd.processesOf(other.id()).noneMatch(it -> it.machine.isOnStandby()));
            if (leaves
                    && held
                    && left < world.aws.desired
                    && !world.excusedBy.recentLossOfVoters(world.aws.desired, entry.state(), flight, leader)
                    && !excusesLeaving(flight, own, leader)) {
                throw violated(flight + " left " + left + " voters of " + world.aws.desired);
            }
        }

        @Override
        public void round(Program program, RoundResult round) {
            if (isTerminating(program.machine)) {
                // A program may notice it, and be paused before its next round.
                endsSince.putIfAbsent(program.machine, Math.min(world.time.now(), program.machine.terminatesSince));
            }
        }

        private boolean excusesLeaving(InFlight flight, SimulatedEtcd own, SimulatedEtcd leader) {
            // The program may have seen its etcd before it had started or found a leader, or the group before it grew.
            boolean changed = Math.max(own.startedAt, electedAt) >= flight.blindSince()
                    || world.aws.inGroup().anyMatch(it -> it.rearrangedAt >= flight.observedSince() - MAX_AGE)
                    || world.plan.steps().stream()
                            .anyMatch(step -> step.kind() == Step.Kind.SCALE_OUT
                                    && step.at() > flight.sentAt() - 2 * MAX_AGE
                                    && step.at() <= world.time.now());
            return world.excuses(Excuse.RECENT_CHANGE, changed)
                    || world.excusedBy.recentChangeOf(own.self(), flight, leader)
                    || world.excusedBy.lostProbe(flight.program(), flight.observedSince())
                    || world.excusedBy.wrongAwsAnswer();
        }

        private static boolean isTerminating(SimulatedInstance machine) {
            return !machine.target.equals("InService") && !machine.interrupted;
        }
    }

    /**
     * A voter whose instance is unknown to EC2 is only removed after a waiting period, counted from when it last
     * served.
     */
    final class UnknownInstanceGetsTime extends Invariant {
        /** When a program's probes of a host began to fail. They may have been lost while the host still served. */
        private final Map<Map.Entry<Program, SimulatedInstance>, Long> unanswered = new HashMap<>();

        @Override
        public void observed(Program program, Observation seen) {
            for (SimulatedInstance host : world.outsiders) {
                if (seen.peers().get(host.address) instanceof Serving) {
                    unanswered.remove(Map.entry(program, host));
                } else if (seen.peers().containsKey(host.address)) {
                    unanswered.putIfAbsent(Map.entry(program, host), program.roundBegan);
                }
            }
        }

        @Override
        public void removedVoter(SimulatedEtcd leader, Entry entry, InFlight flight, Member voter) {
            for (SimulatedInstance host : world.outsiders) {
                long silentSince = unanswered.getOrDefault(Map.entry(flight.program(), host), flight.sentAt());
                long deadline = flight.sentAt() - CONFIRMED_AFTER;
                if (voter.name().equals(host.id.value())
                        && host.goneSince > deadline
                        && !world.excuses(Excuse.LOST_PROBE, silentSince <= deadline)) {
                    throw violated(flight + " removed a voter that served shortly before");
                }
            }
        }
    }

    /** A vote must be right even while it waits for a comparison. */
    private static Decision intended(Decision decision) {
        return decision instanceof Decision.CompareFirst compare ? compare.vote() : decision;
    }
}
