package io.etcdaws.simulation.checker;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.InFlight;
import io.etcdaws.simulation.program.Program;
import io.etcdaws.simulation.time.VirtualTime;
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

/**
 * Whenever the quorum is lost, no voluntary step of the program has caused that. The other invariants ask whether a step was allowed. This one
 * looks back, and asks whether the cluster would have a quorum now without the step.
 *
 * <p>A voter that was removed before its successor voted must not have been able to save the quorum. The last vote that was given must not be the
 * reason either. The schedule of faults says whether a removed member would run now.
 */
public final class NoStepHasCostTheQuorum extends Invariant {
    /** In milliseconds: for how long a failure warns of the next one. */
    static final long WARNS_FOR = 3 * Program.REMOVE_AFTER.toMillis();

    /** A step, and what no rule could have known when it was made. */
    private record Made(InFlight flight, MemberId member, SimulatedInstance machine, Optional<Excuse> excuse) {}

    private record Failure(MemberId member, long at) {}

    private final Simulation world;
    private final List<Made> removals = new ArrayList<>();
    private Optional<Made> vote = Optional.empty();
    private Optional<ClusterState> latest = Optional.empty();
    private final Set<SimulatedInstance> released = new HashSet<>();

    /** The processes that have served, and the crashes among them. */
    private final Set<SimulatedEtcd> running = new LinkedHashSet<>();

    private final List<Failure> crashes = new ArrayList<>();

    private final Map<MemberId, Long> servedAt = new HashMap<>();

    /** When a program last saw each started member fail. A stall between two rounds leaves no trace. */
    private final Map<Map.Entry<Program, MemberId>, Long> seenFailing = new HashMap<>();

    public NoStepHasCostTheQuorum(Simulation world) {
        this.world = world;
    }

    @Override
    public void ready(SimulatedEtcd process) {
        running.add(process);
    }

    @Override
    public void observed(Program program, Observation seen) {
        Set<MemberId> serving =
                seen.peers(PeerState.Serving.class).map(PeerState.Serving::self).collect(Collectors.toSet());
        seen.peers(PeerState.Serving.class)
                .filter(PeerState.Serving::leads)
                .flatMap(leader -> leader.members().stream())
                .filter(member -> member.voter() && member.started() && !serving.contains(member.id()))
                .forEach(member -> seenFailing.put(Map.entry(program, member.id()), program.roundBegan));
    }

    @Override
    public void released(Program program) {
        released.add(program.machine);
    }

    @Override
    public void committed(SimulatedEtcd leader, Entry entry) {
        if (!world.isOfGroup(leader)
                && latest.filter(it -> it.cluster().equals(leader.disk.cluster)).isEmpty()) {
            return;
        }
        ClusterState state = entry.state();
        latest.ifPresent(before -> {
            boolean sameCluster = before.cluster().equals(state.cluster());
            if (!sameCluster || state.voters().size() > before.voters().size()) {
                removals.clear();
            }
            if (!sameCluster || state.voters().size() != before.voters().size()) {
                vote = Optional.empty();
            }
        });
        latest = Optional.of(state);
    }

    @Override
    public void removedVoter(SimulatedEtcd leader, Entry entry, InFlight flight, Member voter) {
        if (entry.state().voters().size() >= world.aws.desired) {
            return;
        }
        world.aws.machines().stream()
                .filter(machine -> !machine.state.terminal() && !machine.holdsCopy())
                .filter(machine -> machine.hasData(data -> data.self.equals(voter.id()) && canVote(data)))
                .forEach(machine -> removals.add(new Made(
                        flight, voter.id(), machine, excuseOfRemoval(entry.state(), flight, voter.id(), machine))));
    }

    private static boolean canVote(DataDisk data) {
        return !data.damaged && !data.hasLostEntries() && !data.isRolledBack();
    }

    private Optional<Excuse> excuseOfRemoval(
            ClusterState after, InFlight flight, MemberId voter, SimulatedInstance machine) {
        boolean held = world.plan.has(Option.HOOKS)
                && !machine.interrupted
                && !machine.lifecycle.equals("Terminating:Retained");
        return Excuse.UNFORESEEN_FAILURE
                .when(after.hasQuorumOf(other -> !hasWarned(other.id(), flight)))
                .or(() -> Excuse.UNFORESEEN_RETURN.when(machine != flight.machine() || wasNeverThere(voter, flight)))
                .or(() -> Excuse.INSTANCE_NOT_HELD.when(machine.notice().isPresent() && !held))
                .or(() -> Excuse.LOST_PROBE.when(flight.program().missedSince(flight.observedSince())))
                .or(() -> Excuse.WRONG_AWS_ANSWER.when(!world.calls.awsIsAccurate()));
    }

    @Override
    public void changed(SimulatedEtcd leader, Entry entry, InFlight flight) {
        if (!flight.change().givesVote()
                || latest.filter(it -> it.cluster().equals(leader.disk.cluster)).isEmpty()) {
            return;
        }
        ClusterState before = Objects.requireNonNull(entry.before()).state();
        entry.state().voters().stream()
                .filter(voter -> before.find(voter.id()).filter(Member::voter).isEmpty())
                .findFirst()
                .ifPresent(voter -> vote = Optional.of(new Made(
                        flight,
                        voter.id(),
                        flight.machine(),
                        flight.change() instanceof Add
                                ? Excuse.JOIN_AS_VOTER.when(
                                        world.plan.has(Option.JOIN_AS_VOTER) || world.plan.has(Option.ONE_SHOT))
                                : Excuse.UNFORESEEN_FAILURE.when(!hasWarned(voter.id(), flight)))));
    }

    /** Whether a member has not served for as long as a failure warns. {@link NoWaitHasCostTheQuorum} forbids waiting for it. */
    private boolean wasNeverThere(MemberId member, InFlight flight) {
        return servedAt.getOrDefault(member, VirtualTime.NEVER) < flight.sentAt() - WARNS_FOR + MAX_AGE;
    }

    /** Whether a member had failed in a way that the sender of a change could know. */
    private boolean hasWarned(MemberId member, InFlight flight) {
        long since = flight.sentAt() - WARNS_FOR + MAX_AGE;
        return crashes.stream()
                        .anyMatch(it ->
                                it.member().equals(member) && it.at() >= since && it.at() < flight.observedSince())
                || seenFailing.getOrDefault(Map.entry(flight.program(), member), VirtualTime.NEVER) >= since;
    }

    /** Called once a second. */
    public void look() {
        for (SimulatedEtcd process : List.copyOf(running)) {
            if (process.machine.etcd != process) {
                running.remove(process);
                crashes.add(new Failure(process.self(), world.time.now()));
            } else if (world.etcd.healthy(process)) {
                servedAt.put(process.self(), world.time.now());
            }
        }
        ClusterState state = latest.orElse(null);
        if (state == null
                || (removals.isEmpty() && vote.isEmpty())
                || hasQuorum(world, state.voters(), Optional.empty())) {
            return;
        }
        for (Made removal : removals) {
            if (state.voters().size() < world.aws.desired
                    && wouldRun(removal.machine())
                    && hasQuorum(world, state.voters(), Optional.of(removal.machine()))) {
                blame(removal, "removed a voter that would have saved it");
            }
        }
        vote.filter(given -> hasQuorum(
                        world,
                        state.voters().stream()
                                .filter(it -> !it.id().equals(given.member()))
                                .toList(),
                        Optional.empty()))
                .ifPresent(given -> blame(given, "gave a vote without which it would hold"));
    }

    private void blame(Made step, String how) {
        if (step.excuse().filter(excuse -> world.excuses(excuse, true)).isEmpty()) {
            world.fail(violated("the quorum is lost, and " + step.flight() + " at "
                    + step.flight().sentAt() / 1000 + " s " + how));
        }
    }

    /** Whether no fault would keep etcd down there now. An instance that the program has released would still wait at its hook. */
    private boolean wouldRun(SimulatedInstance machine) {
        long now = world.time.now();
        return (machine.runs() || released.contains(machine))
                && machine.brokenSetup.isEmpty()
                && Math.max(machine.etcdDisabledUntil, machine.frozenUntil) <= now;
    }

    /** Whether one of these voters reaches a quorum, optionally with one more voter on that machine. */
    static boolean hasQuorum(Simulation world, List<Member> voters, Optional<SimulatedInstance> another) {
        int quorum = ClusterView.quorumOf(voters.size() + (another.isPresent() ? 1 : 0));
        return voters.stream()
                .flatMap(voter -> world.etcd.processesOf(voter.id()))
                .anyMatch(process -> {
                    long reached = voters.stream()
                            .filter(it -> world.etcd.reaches(process, it.id()))
                            .count();
                    boolean helped = another.filter(
                                    it -> !process.frozen && world.network.connected(process.address(), it.address))
                            .isPresent();
                    return reached + (helped ? 1 : 0) >= quorum;
                });
    }
}
