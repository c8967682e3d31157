package io.etcdaws.simulation;

import io.etcdaws.membership.Address;
import io.etcdaws.membership.ClusterId;
import io.etcdaws.membership.ClusterView;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MemberId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Models the etcd processes of a group, with elections and log replication. Time is coarse: one tick covers a few
 * tenths of a second. Data loss is exact: each member keeps its log and term on its own disk, and an entry is committed
 * when a quorum has it.
 */
final class EtcdModel {
    /** The versions that check membership changes differently. */
    enum Version {
        V3_4("3.4.23"),
        V3_5_OLD("3.5.16"),
        V3_5("3.5.30");

        final String text;

        Version(String text) {
            this.text = text;
        }
    }

    /** Receives the model's events. */
    interface Watcher {
        /** A leader has committed a proposed entry. */
        default void committed(EtcdProcess leader, Entry entry, Optional<InFlight> flight) {}

        /** A member has won an election. */
        default void elected(EtcdProcess leader) {}

        /** A member's client port answers from now on. */
        default void ready(EtcdProcess process) {}

        /** A process has exited by itself. */
        default void exited(EtcdProcess process, int code, String why) {}
    }

    /** A proposed change. Its future completes when the member that received it has applied the entry. */
    private record Proposal(
            EtcdProcess via,
            Optional<InFlight> flight,
            UnaryOperator<Entry.State> change,
            long until,
            CompletableFuture<Entry> applied) {}

    private record Uncommitted(Entry entry, Proposal proposal) {}

    static final long CONNECTED_AFTER = 5_000;
    private static final long LOSS_NOTICED_AFTER = 1_000;
    private static final long TICK = 300;
    private static final long SLOW_TICK = 1_500;
    private static final long SLOW_AFTER = 8_000;

    final VirtualTime time;
    final Network network;
    private final RandomGenerator random;
    private final Watcher watcher;
    final Version version;
    private final TreeMap<Address, EtcdProcess> processes = new TreeMap<>();
    private final List<Proposal> waiting = new ArrayList<>();
    private final List<Uncommitted> uncommitted = new ArrayList<>();
    private final Map<ClusterId, Entry> roots = new HashMap<>();
    private boolean ticking;
    private long stirredAt;

    EtcdModel(VirtualTime time, Network network, RandomGenerator random, Version version, Watcher watcher) {
        this.time = time;
        this.network = network;
        this.random = random;
        this.version = version;
        this.watcher = watcher;
    }

    // Processes.

    List<EtcdProcess> processes() {
        return List.copyOf(processes.values());
    }

    Optional<EtcdProcess> at(Address address) {
        return Optional.ofNullable(processes.get(address));
    }

    /** The first entry of a new cluster, shared by all its initial members. */
    Entry root(Entry.State state) {
        return roots.computeIfAbsent(
                state.cluster(), id -> new Entry(null, state.members().size(), 1, state));
    }

    void start(SimulatedInstance machine, String name) {
        DataDisk disk = Objects.requireNonNull(machine.data, "an etcd without data");
        EtcdProcess process = new EtcdProcess(machine, disk, name, time.now());
        processes.put(process.address(), process);
        machine.etcd = process;
        stir();
    }

    /** Kills a process without notifying the watcher. */
    void kill(EtcdProcess process) {
        processes.remove(process.address(), process);
        process.machine.etcd = null;
        stir();
    }

    private void exit(EtcdProcess process, int code, String why) {
        kill(process);
        watcher.exited(process, code, why);
    }

    private boolean runs(EtcdProcess process) {
        return processes.get(process.address()) == process;
    }

    // Connectivity.

    boolean reach(EtcdProcess one, EtcdProcess other) {
        return !one.frozen
                && !other.frozen
                && one.disk.cluster.equals(other.disk.cluster)
                && network.connected(one.address(), other.address());
    }

    /** Peers alternate between two processes with the same id, because each takes over the other's raft streams. */
    private Optional<EtcdProcess> reachable(EtcdProcess from, MemberId member) {
        boolean ascending = time.now() / 1000 % 2 == 0;
        for (EtcdProcess process :
                ascending ? processes.values() : processes.descendingMap().values()) {
            if (process.self().equals(member) && reach(from, process)) {
                return Optional.of(process);
            }
        }
        return Optional.empty();
    }

    /** This member's leader, if it is reachable, still leads, and has quorum. */
    Optional<EtcdProcess> liveLeader(EtcdProcess process) {
        MemberId id = process.leader;
        if (id == null) {
            return Optional.empty();
        }
        return reachable(process, id)
                .filter(leader -> leader.leads() && leader.disk.term >= process.disk.term)
                .filter(this::hasQuorum);
    }

    /** Whether a quorum of the voters that a leader knows can follow it now. */
    boolean hasQuorum(EtcdProcess leader) {
        Entry committed = leader.disk.committed;
        if (committed == null) {
            return false;
        }
        List<Member> voters = committed.state().voters();
        int following = 0;
        for (Member voter : voters) {
            EtcdProcess peer = reachable(leader, voter.id()).orElse(null);
            if (peer != null && peer.disk.term <= leader.disk.term && peer.disk.lastIndex() >= matched(leader, peer)) {
                following++;
            }
        }
        return following >= ClusterView.quorumOf(voters.size());
    }

    private static int matched(EtcdProcess leader, EtcdProcess peer) {
        return leader.matched.getOrDefault(peer.self(), 0);
    }

    /** Whether a member answers quorum reads. */
    boolean healthy(EtcdProcess process) {
        return process.ready && !process.frozen && liveLeader(process).isPresent();
    }

    /** Whether the raft streams between two members have been up for so long that etcd counts them as connected. */
    private boolean connectedLong(EtcdProcess self, MemberId member) {
        long now = time.now();
        for (EtcdProcess peer : processes.values()) {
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

    int connectedVoters(EtcdProcess self, List<Member> voters) {
        return (int) voters.stream()
                .filter(voter -> voter.id().equals(self.self()) || connectedLong(self, voter.id()))
                .count();
    }

    /** Whether this member has noticed that a peer is down. */
    boolean seenDown(EtcdProcess self, MemberId member) {
        return processes.values().stream()
                .noneMatch(peer -> peer.self().equals(member) && peer.disk.cluster.equals(self.disk.cluster));
    }

    // Proposals.

    /**
     * Proposes a change through a member. Like etcd, it waits for a leader until the deadline.
     *
     * @param flight the membership change, if the program sent it
     * @return the entry, once that member has applied it
     */
    CompletableFuture<Entry> propose(
            EtcdProcess via, Optional<InFlight> flight, UnaryOperator<Entry.State> change, long until) {
        Proposal proposal = new Proposal(via, flight, change, until, new CompletableFuture<>());
        if (!forward(proposal)) {
            waiting.add(proposal);
        }
        stir();
        return proposal.applied;
    }

    private boolean forward(Proposal proposal) {
        Optional<EtcdProcess> leader = Optional.ofNullable(proposal.via.leader)
                .flatMap(id -> reachable(proposal.via, id))
                .filter(EtcdProcess::leads);
        if (leader.isEmpty()) {
            return false;
        }
        EtcdProcess who = leader.get();
        uncommitted.add(new Uncommitted(append(who, proposal.change), proposal));
        replicate(who);
        return true;
    }

    private Entry append(EtcdProcess leader, UnaryOperator<Entry.State> change) {
        Entry last = Objects.requireNonNull(leader.disk.last, "a leader without a log");
        Entry entry = last.then(leader.disk.term, change);
        leader.disk.last = entry;
        return entry;
    }

    /** Sends missing entries to the followers, and commits the entries that a quorum has. */
    private void replicate(EtcdProcess leader) {
        Entry last = Objects.requireNonNull(leader.disk.last, "a leader without a log");
        Entry committed = Objects.requireNonNull(leader.disk.committed, "a leader without a log");
        leader.matched.put(leader.self(), last.index());
        // A membership change takes effect on commit, so a member still votes on its own removal.
        for (Member member : committed.state().members()) {
            if (member.id().equals(leader.self())) {
                continue;
            }
            Optional<EtcdProcess> found = reachable(leader, member.id());
            if (found.isPresent() && !send(leader, found.get(), last, committed)) {
                return;
            }
        }
        List<Member> voters = committed.state().voters();
        long have = voters.stream()
                .filter(voter -> leader.matched.getOrDefault(voter.id(), 0) >= last.index()
                        && (voter.id().equals(leader.self())
                                || reachable(leader, voter.id()).isPresent()))
                .count();
        if (!last.equals(committed) && last.term() == leader.disk.term && have >= ClusterView.quorumOf(voters.size())) {
            commit(leader, last);
        }
    }

    /** Sends the log to a follower. Returns false if the leader has to step down. */
    private boolean send(EtcdProcess leader, EtcdProcess follower, Entry last, Entry committed) {
        if (follower.disk.term > leader.disk.term) {
            leader.leader = null;
            leader.disk.term = follower.disk.term;
            leader.missingSince = time.now();
            return false;
        }
        if (matched(leader, follower) > follower.disk.lastIndex()) {
            exit(follower, 2, "tocommit is out of range: its log is gone");
            return true;
        }
        if (!leader.self().equals(follower.leader) || follower.disk.term < leader.disk.term) {
            follower.follow(leader.self(), leader.disk.term);
        }
        follower.missingSince = -1;
        follower.disk.last = last;
        leader.matched.put(follower.self(), last.index());
        if (!committed.equals(follower.disk.committed)) {
            follower.disk.committed = committed;
            tellApplied(follower);
        }
        return true;
    }

    private void commit(EtcdProcess leader, Entry entry) {
        leader.disk.committed = entry;
        for (Uncommitted one : List.copyOf(uncommitted)) {
            if (entry.holds(one.entry)) {
                watcher.committed(leader, one.entry, one.proposal.flight);
            }
        }
        tellApplied(leader);
        if (entry.state().find(leader.self()).isEmpty() && runs(leader)) {
            // It stops a second later, so that the others learn of it.
            for (EtcdProcess follower : processes()) {
                if (leader.self().equals(follower.leader) && reach(leader, follower)) {
                    follower.disk.committed = entry;
                    tellApplied(follower);
                }
            }
            exit(leader, 0, "it was removed");
        }
    }

    private void tellApplied(EtcdProcess process) {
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
    void stir() {
        stirredAt = time.now();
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
        for (EtcdProcess process : processes()) {
            if (runs(process) && !process.frozen) {
                tick(process);
            }
        }
        waiting.removeIf(one -> forward(one));
        if (!settled()) {
            tickLater(time.now() - stirredAt > SLOW_AFTER ? SLOW_TICK : TICK);
        }
    }

    private void tick(EtcdProcess process) {
        if (knownRemoved(process)) {
            exit(process, 0, "it was removed");
        } else if (process.leads()) {
            lead(process);
        } else {
            follow(process);
        }
    }

    private boolean knownRemoved(EtcdProcess process) {
        for (EtcdProcess peer : processes.values()) {
            Entry committed = peer.disk.committed;
            if (committed != null
                    && committed.state().removed().contains(process.self())
                    && (peer == process || reach(process, peer))) {
                return true;
            }
        }
        return false;
    }

    private void lead(EtcdProcess leader) {
        if (!hasQuorum(leader)) {
            if (leader.missingSince < 0) {
                leader.missingSince = time.now();
            } else if (time.now() - leader.missingSince >= LOSS_NOTICED_AFTER) {
                leader.leader = null;
            }
        } else {
            leader.missingSince = -1;
        }
        if (leader.leads()) {
            replicate(leader);
            if (runs(leader) && leader.leads()) {
                publish(leader, leader);
            }
        }
    }

    private void follow(EtcdProcess process) {
        MemberId known = process.leader;
        Optional<EtcdProcess> leader = known == null
                ? Optional.empty()
                : reachable(process, known).filter(it -> it.leads() && it.disk.term == process.disk.term);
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
    private void campaign(EtcdProcess candidate) {
        Entry last = candidate.disk.last;
        if (last == null || !candidate.voter()) {
            return;
        }
        List<Member> voters =
                Objects.requireNonNull(candidate.disk.committed).state().voters();
        List<EtcdProcess> supporters = new ArrayList<>();
        for (Member voter : voters) {
            reachable(candidate, voter.id())
                    .filter(peer -> peer.disk.last == null || peer.disk.last.mayFollow(last))
                    .filter(peer -> peer == candidate || liveLeader(peer).isEmpty())
                    .ifPresent(supporters::add);
        }
        if (supporters.size() < ClusterView.quorumOf(voters.size())) {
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
    private void publish(EtcdProcess process, EtcdProcess leader) {
        Optional<Member> own = process.own();
        if (process.ready || own.isEmpty() || !Objects.equals(process.disk.last, leader.disk.last)) {
            return;
        }
        if (published(process, own.get()).equals(own.get())) {
            process.ready = true;
            watcher.ready(process);
            return;
        }
        append(
                leader,
                state -> state.find(process.self())
                        .map(now -> state.with(published(process, now)))
                        .orElse(state));
        replicate(leader);
    }

    private static Member published(EtcdProcess process, Member now) {
        String clientUrl = "http://" + process.address() + ":2379";
        return new Member(now.id(), process.name, now.peerUrls(), List.of(clientUrl), now.learner());
    }

    /** Whether further ticks would change nothing. */
    private boolean settled() {
        if (!waiting.isEmpty() || !uncommitted.isEmpty()) {
            return false;
        }
        for (EtcdProcess process : processes.values()) {
            if (process.frozen) {
                continue;
            }
            Optional<EtcdProcess> leader = liveLeader(process);
            if (leader.isEmpty()
                    || !process.ready
                    || !Objects.equals(process.disk.committed, leader.get().disk.committed)
                    || !Objects.equals(process.disk.last, process.disk.committed)) {
                return false;
            }
        }
        return true;
    }

    /** Transfers leadership to another voter. Returns whether it succeeded. */
    boolean transfer(EtcdProcess leader, MemberId target) {
        Optional<EtcdProcess> heir = reachable(leader, target)
                .filter(it -> it.voter() && Objects.equals(it.disk.last, leader.disk.last) && leader.leads());
        if (heir.isEmpty() || !hasQuorum(leader)) {
            return false;
        }
        EtcdProcess next = heir.get();
        int term = leader.disk.term + 1;
        for (EtcdProcess process : processes()) {
            if (reach(next, process)) {
                process.follow(target, term);
            }
        }
        append(next, UnaryOperator.identity());
        watcher.elected(next);
        replicate(next);
        stir();
        return true;
    }
}
