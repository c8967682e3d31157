package io.etcdaws.simulation.etcd;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.Network;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.program.InFlight;
import io.etcdaws.simulation.time.VirtualTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Models the etcd processes of a group, with elections and log replication. Time is coarse: one tick covers a few
 * tenths of a second. Data loss is exact: each member keeps its log and term on its own disk, and an entry is committed
 * when a quorum has it.
 */
public final class EtcdModel {
    /** The versions that check membership changes differently. */
    public enum Version {
        V3_4("3.4.23"),
        V3_5_OLD("3.5.16"),
        V3_5("3.5.30");

        public final String text;

        Version(String text) {
            this.text = text;
        }
    }

    /** Receives the model's events. */
    public interface Watcher {
        /** A leader has committed a proposed entry. */
        default void committed(SimulatedEtcd leader, Entry entry, Optional<InFlight> flight) {}

        /** A member has won an election. */
        default void elected(SimulatedEtcd leader) {}

        /** A member's client port answers from now on. */
        default void ready(SimulatedEtcd process) {}

        default void receivesDatabase(SimulatedEtcd follower) {}

        /** A process has exited by itself. */
        default void exited(SimulatedEtcd process, int code, String why) {}
    }

    /** A proposed change. Its future completes when the member that received it has applied the entry. */
    private record Proposal(
            SimulatedEtcd via,
            Optional<InFlight> flight,
            UnaryOperator<ClusterState> change,
            long until,
            CompletableFuture<Entry> applied) {}

    private record Uncommitted(Entry entry, Proposal proposal) {}

    static final long CONNECTED_AFTER = 5_000;
    private static final int MOST_UNAPPLIED_ENTRIES = 5_000;

    /** A follower that is further behind gets the leader's database. */
    public static final int MOST_KEPT_ENTRIES = 5_000;

    private static final long LOSS_NOTICED_AFTER = 1_000;
    private static final long TICK = 300;
    private static final long SLOW_TICK = 1_500;
    private static final long SLOW_AFTER = 8_000;

    final VirtualTime time;
    public final Network network;
    private final RandomGenerator random;
    private final Watcher watcher;
    public final Version version;

    /** etcd's {@code --max-learners}. */
    public int mostLearners = 1;

    private final TreeMap<HostAddress, SimulatedEtcd> processes = new TreeMap<>();
    private final List<Proposal> waiting = new ArrayList<>();
    private final List<Uncommitted> uncommitted = new ArrayList<>();
    private final Map<ClusterId, Entry> roots = new HashMap<>();
    private boolean ticking;
    private long wokenAt;

    public EtcdModel(VirtualTime time, Network network, RandomGenerator random, Version version, Watcher watcher) {
        this.time = time;
        this.network = network;
        this.random = random;
        this.version = version;
        this.watcher = watcher;
    }

    // Processes.

    public List<SimulatedEtcd> processes() {
        return List.copyOf(processes.values());
    }

    public boolean anyProcess(Predicate<SimulatedEtcd> which) {
        return processes.values().stream().anyMatch(which);
    }

    /** The processes of a member. There are several if its disk was copied. */
    public Stream<SimulatedEtcd> processesOf(MemberId member) {
        return processes.values().stream().filter(process -> process.self().equals(member));
    }

    public Optional<SimulatedEtcd> at(HostAddress address) {
        return Optional.ofNullable(processes.get(address));
    }

    /** The first entry of a new cluster, shared by all its initial members. */
    public Entry root(ClusterState state) {
        return roots.computeIfAbsent(
                state.cluster(), _ -> new Entry(null, state.members().size(), 1, state));
    }

    public void start(SimulatedInstance machine, String name) {
        DataDisk disk = Objects.requireNonNull(machine.data, "an etcd without data");
        SimulatedEtcd process = new SimulatedEtcd(machine, disk, name, time.now());
        processes.put(process.address(), process);
        machine.etcd = process;
        wake();
    }

    /** Kills a process without notifying the watcher. */
    public void kill(SimulatedEtcd process) {
        processes.remove(process.address(), process);
        process.machine.etcd = null;
        processes.values().stream()
                .filter(other -> other.disk.lists(process.self()) && (process.ready || reach(process, other)))
                .forEach(other -> other.disconnects.merge(process.self(), 1, Integer::sum));
        process.progressed();
        wake();
    }

    private void exit(SimulatedEtcd process, int code, String why) {
        kill(process);
        watcher.exited(process, code, why);
    }

    private boolean runs(SimulatedEtcd process) {
        return processes.get(process.address()) == process;
    }

    // Connectivity.

    boolean reach(SimulatedEtcd one, SimulatedEtcd other) {
        return !one.frozen
                && !other.frozen
                && one.disk.cluster.equals(other.disk.cluster)
                // One connection carries the messages of both members.
                && (network.reachesPeerPort(one.address(), other.address())
                        || network.reachesPeerPort(other.address(), one.address()));
    }

    /** Peers alternate between two processes with the same id, because each takes over the other's raft streams. */
    private Optional<SimulatedEtcd> reachable(SimulatedEtcd from, MemberId member) {
        if (member.equals(from.self()) && from.disk.members().size() == 1) {
            // The only member has no streams that another process could take over.
            return Optional.of(from).filter(it -> runs(it) && reach(it, it));
        }
        boolean ascending = time.now() / 1000 % 2 == 0;
        for (SimulatedEtcd process :
                ascending ? processes.values() : processes.descendingMap().values()) {
            if (process.self().equals(member) && reach(from, process)) {
                return Optional.of(process);
            }
        }
        return Optional.empty();
    }

    public boolean reaches(SimulatedEtcd from, MemberId member) {
        return reachable(from, member).isPresent();
    }

    private Optional<SimulatedEtcd> knownLeader(SimulatedEtcd process) {
        return Optional.ofNullable(process.leader)
                .flatMap(id -> reachable(process, id))
                .filter(SimulatedEtcd::leads);
    }

    /** This member's leader, if it is reachable, still leads, and has quorum. */
    public Optional<SimulatedEtcd> liveLeader(SimulatedEtcd process) {
        return knownLeader(process).filter(leader -> leader.disk.term >= process.disk.term && hasQuorum(leader));
    }

    /** Whether a quorum of the voters that a leader knows can follow it now. */
    private boolean hasQuorum(SimulatedEtcd leader) {
        Predicate<SimulatedEtcd> follows =
                peer -> peer.disk.term <= leader.disk.term && peer.disk.lastIndex() >= matched(leader, peer);
        return leader.state()
                .hasQuorumOf(
                        voter -> reachable(leader, voter.id()).filter(follows).isPresent());
    }

    private static int matched(SimulatedEtcd leader, SimulatedEtcd peer) {
        return leader.matched.getOrDefault(peer.self(), 0);
    }

    /** Whether a member answers quorum reads. */
    public boolean healthy(SimulatedEtcd process) {
        return process.serves() && liveLeader(process).isPresent();
    }

    /** Whether the raft streams between two members have been up for so long that etcd counts them as connected. */
    private boolean connectedLong(SimulatedEtcd self, MemberId member) {
        long now = time.now();
        for (SimulatedEtcd peer : processes.values()) {
            if (!peer.self().equals(member) || !peer.disk.cluster.equals(self.disk.cluster)) {
                continue;
            }
            long started = Math.max(self.startedAt, peer.startedAt);
            boolean cut = peer.frozen || !network.connected(self.address(), peer.address());
            long since = network.since(self.address(), peer.address());
            if (!cut) {
                return now - Math.max(started, version == Version.V3_4 ? since : 0) >= CONNECTED_AFTER;
            }
            // Before 3.5, a silent stream times out after 5 s. Later versions rely on TCP, which takes minutes.
            return now - started >= CONNECTED_AFTER && (version != Version.V3_4 || now - since < CONNECTED_AFTER);
        }
        return false;
    }

    int connectedVoters(SimulatedEtcd self) {
        return self.state().countVoters(voter -> voter.id().equals(self.self()) || connectedLong(self, voter.id()));
    }

    /** Whether this member has noticed that a peer is down. */
    boolean seenDown(SimulatedEtcd self, MemberId member) {
        return processesOf(member).noneMatch(peer -> peer.disk.cluster.equals(self.disk.cluster));
    }

    // Proposals.

    /**
     * Proposes a change through a member. Like etcd, it waits for a leader until the deadline.
     *
     * @param flight the membership change, if the program sent it
     * @return the entry, once that member has applied it
     */
    CompletableFuture<Entry> propose(
            SimulatedEtcd via, Optional<InFlight> flight, UnaryOperator<ClusterState> change, long until) {
        Proposal proposal = new Proposal(via, flight, change, until, new CompletableFuture<>());
        if (!forward(proposal)) {
            waiting.add(proposal);
        }
        wake();
        return proposal.applied;
    }

    /** Makes a leader's log longer by many entries that change nothing. One entry stands for all of them. */
    public void lengthenLog(SimulatedEtcd leader, int entries) {
        Entry last = Objects.requireNonNull(leader.disk.last, "a leader without a log");
        leader.disk.last = new Entry(last, last.index() + entries, leader.disk.term, last.state());
        replicate(leader);
        wake();
    }

    private boolean forward(Proposal proposal) {
        Optional<SimulatedEtcd> found = knownLeader(proposal.via);
        found.ifPresent(leader -> {
            uncommitted.add(new Uncommitted(append(leader, proposal.change), proposal));
            replicate(leader);
        });
        return found.isPresent();
    }

    private Entry append(SimulatedEtcd leader, UnaryOperator<ClusterState> change) {
        Entry last = Objects.requireNonNull(leader.disk.last, "a leader without a log");
        Entry entry = last.then(leader.disk.term, change);
        leader.disk.last = entry;
        return entry;
    }

    /** Sends missing entries to the followers, and commits the entries that a quorum has. */
    private void replicate(SimulatedEtcd leader) {
        Entry last = Objects.requireNonNull(leader.disk.last, "a leader without a log");
        Entry committed = Objects.requireNonNull(leader.disk.committed, "a leader without a log");
        leader.matched.put(leader.self(), last.index());
        // A membership change takes effect on commit, so a member still votes on its own removal.
        for (Member member : committed.state().members()) {
            if (member.id().equals(leader.self())) {
                continue;
            }
            Optional<SimulatedEtcd> found = reachable(leader, member.id());
            if (found.isPresent() && !send(leader, found.get(), last, committed)) {
                return;
            }
        }
        Predicate<Member> hasAll = voter -> leader.matched.getOrDefault(voter.id(), 0) >= last.index()
                && (voter.id().equals(leader.self()) || reaches(leader, voter.id()));
        if (!last.equals(committed)
                && last.term() == leader.disk.term
                && committed.state().hasQuorumOf(hasAll)) {
            commit(leader, last);
        }
    }

    /** Sends the log to a follower. Returns false if the leader has to step down. */
    private boolean send(SimulatedEtcd leader, SimulatedEtcd follower, Entry last, Entry committed) {
        if (follower.disk.term > leader.disk.term) {
            leader.leader = null;
            leader.disk.term = follower.disk.term;
            leader.missingSince = time.now();
            return false;
        }
        if (matched(leader, follower) > follower.disk.lastIndex()) {
            follower.disk.missed = matched(leader, follower);
            exit(follower, 2, "tocommit is out of range [lastIndex(" + follower.disk.lastIndex() + ")]");
            return true;
        }
        if (!leader.self().equals(follower.leader) || follower.disk.term < leader.disk.term) {
            follower.follow(leader.self(), leader.disk.term);
        }
        follower.missingSince = -1;
        if (follower.disk.last == null || committed.index() - follower.disk.lastIndex() > MOST_KEPT_ENTRIES) {
            watcher.receivesDatabase(follower);
            follower.disk.wrongValues = leader.disk.wrongValues;
            // A member closes its connections when it applies a snapshot.
            follower.snapshotsReceived++;
            follower.stalledAt =
                    follower.disk.last == null && committed.index() > MOST_UNAPPLIED_ENTRIES ? committed : null;
            leader.disconnects.merge(follower.self(), 1, Integer::sum);
        }
        follower.disk.last = last;
        leader.matched.put(follower.self(), last.index());
        if (!committed.equals(follower.disk.committed)) {
            follower.disk.committed = committed;
            completeApplied(follower);
        }
        return true;
    }

    private void commit(SimulatedEtcd leader, Entry entry) {
        leader.disk.committed = entry;
        for (Uncommitted one : List.copyOf(uncommitted)) {
            if (entry.holds(one.entry)) {
                watcher.committed(leader, one.entry, one.proposal.flight);
            }
        }
        completeApplied(leader);
        if (entry.state().find(leader.self()).isEmpty() && runs(leader)) {
            // It stops a second later, so that the others learn of it.
            for (SimulatedEtcd follower : processes()) {
                if (leader.self().equals(follower.leader) && reach(leader, follower)) {
                    follower.disk.committed = entry;
                    completeApplied(follower);
                }
            }
            exit(leader, 0, "it was removed");
        }
    }

    private void completeApplied(SimulatedEtcd process) {
        process.progressed();
        Entry applied = process.disk.committed;
        for (Uncommitted one : List.copyOf(uncommitted)) {
            if (one.proposal.via == process && applied != null && applied.holds(one.entry)) {
                uncommitted.remove(one);
                one.proposal.applied.complete(one.entry);
            }
        }
    }

    // Time.

    /** Schedules a tick so that the members notice a change. */
    public void wake() {
        wokenAt = time.now();
        tickLater(TICK);
    }

    private void tickLater(long millis) {
        if (!ticking) {
            ticking = true;
            time.after(millis / 2 + random.nextLong(millis), this::tick);
        }
    }

    private void tick() {
        ticking = false;
        waiting.removeIf(one -> one.until < time.now() || !runs(one.via));
        uncommitted.removeIf(one -> !runs(one.proposal.via));
        for (SimulatedEtcd process : processes()) {
            if (runs(process) && !process.frozen) {
                tick(process);
            }
        }
        waiting.removeIf(one -> forward(one));
        if (!settled()) {
            tickLater(time.now() - wokenAt > SLOW_AFTER ? SLOW_TICK : TICK);
        }
    }

    private void tick(SimulatedEtcd process) {
        if (knownRemoved(process)) {
            exit(process, 0, "it was removed");
        } else if (process.leads()) {
            lead(process);
        } else {
            follow(process);
        }
    }

    private boolean knownRemoved(SimulatedEtcd process) {
        return anyProcess(peer ->
                peer.disk.committed != null && peer.state().removed().contains(process.self()) && reach(process, peer));
    }

    private void lead(SimulatedEtcd leader) {
        if (hasQuorum(leader)) {
            leader.missingSince = -1;
        } else if (leader.missingSince < 0) {
            leader.missingSince = time.now();
        } else if (time.now() - leader.missingSince >= LOSS_NOTICED_AFTER) {
            leader.leader = null;
        }
        if (leader.leads()) {
            replicate(leader);
            if (runs(leader) && leader.leads()) {
                publish(leader, leader);
            }
        }
    }

    private void follow(SimulatedEtcd process) {
        Optional<SimulatedEtcd> leader = knownLeader(process).filter(it -> it.disk.term == process.disk.term);
        if (leader.isPresent() && hasQuorum(leader.get())) {
            process.missingSince = -1;
            publish(process, leader.get());
            return;
        }
        if (process.missingSince < 0) {
            process.missingSince = time.now();
        } else if (time.now() - process.missingSince >= LOSS_NOTICED_AFTER + random.nextLong(LOSS_NOTICED_AFTER)) {
            process.leader = null;
            campaign(process);
        }
    }

    /** Requests votes. As with pre-vote, the term only increases if the candidate wins. */
    private void campaign(SimulatedEtcd candidate) {
        Entry last = candidate.disk.last;
        if (last == null || !candidate.voter()) {
            return;
        }
        List<SimulatedEtcd> supporters = new ArrayList<>();
        for (Member voter : candidate.state().voters()) {
            // Its own vote is never cast by another process with its id.
            (voter.id().equals(candidate.self()) ? Optional.of(candidate) : reachable(candidate, voter.id()))
                    .filter(peer -> peer.disk.last == null || peer.disk.last.mayFollow(last))
                    .filter(peer -> peer == candidate || liveLeader(peer).isEmpty())
                    .ifPresent(supporters::add);
        }
        if (supporters.size() < candidate.state().quorum()) {
            return;
        }
        int term =
                1 + supporters.stream().mapToInt(peer -> peer.disk.term).max().orElse(0);
        supporters.forEach(peer -> peer.follow(candidate.self(), term));
        append(candidate, UnaryOperator.identity());
        watcher.elected(candidate);
        replicate(candidate);
    }

    /** A member that has caught up publishes its name and client URL through the log, and then serves clients. */
    private void publish(SimulatedEtcd process, SimulatedEtcd leader) {
        if (process.ready || process.own().isEmpty() || !Objects.equals(process.disk.last, leader.disk.last)) {
            return;
        }
        if (Objects.equals(process.stalledAt, process.disk.committed)) {
            return;
        }
        UnaryOperator<ClusterState> publish = state -> state.published(process.self(), process.name, process.address());
        if (publish.apply(process.state()).equals(process.state())) {
            process.ready = true;
            watcher.ready(process);
            return;
        }
        append(leader, publish);
        replicate(leader);
    }

    /** Whether further ticks would change nothing. */
    private boolean settled() {
        return waiting.isEmpty() && uncommitted.isEmpty() && !anyProcess(it -> !it.frozen && !isUpToDate(it));
    }

    private boolean isUpToDate(SimulatedEtcd process) {
        Entry applied = process.disk.committed;
        return process.ready
                && Objects.equals(process.disk.last, applied)
                && liveLeader(process)
                        .filter(leader -> Objects.equals(leader.disk.committed, applied))
                        .isPresent();
    }

    /** Transfers leadership to another voter. Returns whether it succeeded. */
    boolean transfer(SimulatedEtcd leader, MemberId target) {
        Optional<SimulatedEtcd> heir = reachable(leader, target)
                .filter(it -> it.voter() && Objects.equals(it.disk.last, leader.disk.last) && leader.leads());
        if (heir.isEmpty() || !hasQuorum(leader)) {
            return false;
        }
        SimulatedEtcd next = heir.get();
        int term = leader.disk.term + 1;
        for (SimulatedEtcd process : processes()) {
            // A copy of the heir has its id, but gets none of its messages.
            if (reach(next, process) && (process == next || !process.self().equals(target))) {
                process.follow(target, term);
            }
        }
        append(next, UnaryOperator.identity());
        watcher.elected(next);
        replicate(next);
        wake();
        return true;
    }
}
