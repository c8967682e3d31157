package io.etcdaws.membership.rules.change;

import io.etcdaws.membership.rules.lifecycle.LaunchHookHeartbeatRules;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.MemberRecord.Failures;
import io.etcdaws.model.MemberRecord.Progress;
import io.etcdaws.model.MemberRecord.Standing;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.PeerDetails.Stability;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Adds one round to the {@link MemberRecord} of each member. Rounds miss a short crash, and cannot see through a firewall. So while a member joins
 * or leaves, the round also asks the peers for their {@link PeerDetails}.
 *
 * @param details holds the answers of the peers that {@link #detailsNeeded} has named
 */
public record MemberRecordRules(
        Map<MemberId, MemberRecord> before,
        LocalNode self,
        ScalingGroup group,
        Map<HostAddress, PeerState> peers,
        FoundClusters found,
        Map<HostAddress, PeerDetails> details,
        DecisionPolicy policy) {
    /** A failure must also last for this many rounds. Time alone is not enough, because this machine may have stalled and made no rounds. */
    private static final int FEWEST_ROUNDS = 3;

    /** A member is absent only after this many rounds, because a few of them could all miss the times when it works. */
    private static final int FEWEST_ROUNDS_OF_ABSENCE = 12;

    /** Two failures are not enough, because they may have one cause, such as a short overload. */
    private static final int FEWEST_FAILURES = 3;

    /** Returns the peers whose details a rule still needs. An answer never adds to them. */
    public List<HostAddress> detailsNeeded() {
        boolean asksVoters =
                isLeaving() || serving().anyMatch(it -> lacksProofOfReach(it) || needsProofOfStability(it));
        return peers.keySet().stream()
                .filter(address -> policy.role() == DecisionPolicy.Role.MEMBER && !details.containsKey(address))
                .filter(address -> peers.get(address) instanceof Serving peer
                        && peer.healthy()
                        && (peer.learner()
                                ? needsProofOfStability(peer) || (lacksProofOfReach(peer) && !isOwn(peer))
                                : asksVoters))
                .sorted()
                .toList();
    }

    /** Returns the records after this round. {@code reads} holds what EC2 says about the instance of each member. */
    public Map<MemberId, MemberRecord> after(Map<MemberId, InstanceSighting> reads, MonotonicTime now) {
        Set<MemberId> members = new HashSet<>(found.serves() ? Set.of() : before.keySet());
        listed().forEach(member -> members.add(member.id()));
        serving().forEach(peer -> members.add(peer.self()));

        Map<MemberId, MemberRecord> records = new HashMap<>();
        members.forEach(id -> records.put(id, next(id, Optional.ofNullable(reads.get(id)), now)));
        return records;
    }

    private MemberRecord next(MemberId id, Optional<InstanceSighting> read, MonotonicTime now) {
        MemberRecord last = recordOf(id);
        Optional<Serving> peer = serving().filter(it -> it.self().equals(id)).findFirst();
        MonotonicTime failedAt = found.view().stream()
                        .anyMatch(view -> view.find(id)
                                .filter(it -> it.started() && isDown(it, view))
                                .isPresent())
                ? now
                : peer.flatMap(this::sinceRestart)
                        .map(now::minus)
                        .filter(last.failedAt()::isBefore)
                        .orElse(last.failedAt());
        Optional<Failures> failures = countFailures(id, peer.isPresent(), now);
        Optional<String> unread = peer.flatMap(this::findUnreadStability);
        boolean unreached = peer.filter(this::lacksProofOfReach).isPresent();
        return new MemberRecord(
                standing(failures, failedAt, unread.isPresent(), now),
                failedAt,
                failures,
                peer.filter(this::isReached).isPresent(),
                unreached ? last.unreachedSince().or(() -> Optional.of(now)) : Optional.empty(),
                unread.or(() -> unreached ? findUnreadVoter(id) : Optional.empty()),
                progress(id, peer, now),
                // What EC2 says about the instance of a voter that serves does not prove that it is gone.
                read.map(it -> peer.filter(voter -> !voter.learner()).isPresent()
                        ? it.withoutProof()
                        : last.sighting().map(known -> known.then(it)).orElse(it)));
    }

    private Standing standing(Optional<Failures> failures, MonotonicTime failedAt, boolean unread, MonotonicTime now) {
        Duration removeAfter = policy.membership().removeAfter();
        Duration stableAfter = policy.membership().stableAfter();
        Failures it = failures.orElse(null);
        if (it != null && it.badRounds() > 0) {
            boolean lasts = it.badRounds() >= FEWEST_ROUNDS && hasPassed(removeAfter, it.changedAt(), now);
            if (lasts || (it.count() >= FEWEST_FAILURES && hasPassed(removeAfter, it.since(), now))) {
                boolean absent =
                        it.badRounds() >= FEWEST_ROUNDS_OF_ABSENCE && hasPassed(stableAfter, it.changedAt(), now);
                return absent ? Standing.ABSENT : Standing.FAILING;
            }
        }
        return unread || !hasPassed(stableAfter, failedAt, now) ? Standing.UNSTABLE : Standing.STABLE;
    }

    /** A learner is unhealthy while it catches up, and all voters are unhealthy without a quorum. Neither means that its etcd is down. */
    private boolean isDown(Member member, ClusterView view) {

        if (member.learner()) {
            return view.stateOf(member) instanceof PeerState.NotServing;
        }
        return found.serves() ? !view.healthy(member) : !(view.stateOf(member) instanceof Serving);
    }

    /** No member can work without a quorum. So such a round counts no failure, and forgets those of a member that runs. */
    private Optional<Failures> countFailures(MemberId id, boolean serves, MonotonicTime now) {
        Optional<Failures> last = recordOf(id).failures();
        ClusterView view = found.view().orElse(null);
        Member member = view == null ? null : view.find(id).orElse(null);
        if (view == null || member == null) {
            return last.filter(_ -> !serves);
        }
        if (!found.serves()) {
            return last.filter(_ -> !(view.stateOf(member) instanceof PeerState.MemberWithData));
        }
        boolean works = member.voter()
                ? view.healthy(member)
                : view.hasCaughtUp(member) || LearnerRules.receivesSnapshot(member, view);
        if (works) {
            return last.map(it -> it.badRounds() > 0 ? new Failures(it.since(), it.count(), now, 0) : it)
                    .filter(it -> !hasPassed(policy.membership().removeAfter(), it.changedAt(), now));
        }
        Failures it = last.orElse(new Failures(now, 0, now, 0));
        return Optional.of(
                it.badRounds() > 0
                        ? new Failures(it.since(), it.count(), it.changedAt(), it.badRounds() + 1)
                        : new Failures(it.since(), it.count() + 1, now, 1));
    }

    private Optional<Progress> progress(MemberId id, Optional<Serving> peer, MonotonicTime now) {
        if (listed().noneMatch(it -> it.id().equals(id) && it.learner())) {
            return Optional.empty();
        }
        long index = peer.map(it -> it.position().index()).orElse(0L);
        return recordOf(id)
                .progress()
                .filter(it -> it.index() >= index)
                .or(() -> Optional.of(new Progress(index, now)));
    }

    /**
     * Returns for how long a member has run, if its start counts as a failure. A learner's first start must not count, or each restored or growing
     * cluster would stay at one voter for minutes. A later start shows as a connection that a voter has lost. etcd also closes its connections when
     * it applies a snapshot, so each snapshot explains one loss, until a crash resets the learner's count of snapshots.
     *
     * <p>Limit: a voter counts no crash before the learner has connected, and forgets its count when its own etcd restarts. A snapshot that broke no
     * connection hides one earlier crash, and one that is counted twice delays the vote. A learner whose etcd cannot read {@code /proc/stat} reports
     * no uptime, so after a crash it waits for a restart of the voter's etcd, or for the operator.
     */
    private Optional<Duration> sinceRestart(Serving peer) {
        Optional<Stability> own = stabilityOf(peer).ifKnown();
        return peer.learner()
                ? own.filter(it -> needsProofOfStability(peer) && lostConnections(peer) > it.snapshotsReceived())
                        .map(it -> it.uptime().orElse(Duration.ZERO))
                : own.filter(_ -> isLeaving()).flatMap(Stability::uptime);
    }

    private int lostConnections(Serving learner) {
        return details.values().stream()
                .flatMap(it -> it.stability().ifKnown().stream())
                .mapToInt(it -> it.disconnects().getOrDefault(learner.self(), 0))
                .max()
                .orElse(0);
    }

    /** Returns a failed read that may hide a restart of this member. */
    private Optional<String> findUnreadStability(Serving peer) {
        Optional<String> ofItself = stabilityOf(peer).whyUnreadable();
        if (!peer.learner()) {
            return ofItself.filter(_ -> isLeaving());
        }
        boolean hasRunLongEnough = stabilityOf(peer)
                .ifKnown()
                .flatMap(Stability::uptime)
                .filter(it -> it.compareTo(policy.membership().stableAfter()) >= 0)
                .isPresent();
        return hasRunLongEnough || !needsProofOfStability(peer)
                ? Optional.empty()
                : findUnreadVoter(peer.self()).or(() -> ofItself.filter(_ -> lostConnections(peer) > 0));
    }

    private Optional<String> findUnreadVoter(MemberId except) {
        return serving()
                .filter(it -> !it.learner() && !it.self().equals(except))
                .flatMap(it -> stabilityOf(it).whyUnreadable().stream())
                .sorted()
                .findFirst();
    }

    /** Returns whether the promotion of a learner depends on whether it can be counted on. */
    private boolean needsProofOfStability(Serving peer) {
        ClusterView view = found.view().filter(_ -> peer.learner()).orElse(null);
        Member learner = view == null ? null : view.find(peer.self()).orElse(null);
        if (view == null || learner == null || !learner.learner() || !peer.healthy()) {
            return false;
        }
        // A leaving node may yet learn that voters have restarted.
        return isLeaving()
                || view.marginAfter(
                                new Promote(learner),
                                it -> it.voter() && QuorumRules.isCountedOn(it, view, recordOf(it.id())))
                        < 0;
    }

    /** Returns whether this node's member is about to leave. Only such a node asks the voters for how long they have run. */
    private boolean isLeaving() {
        return policy.periodic().isPresent()
                && group.find(self.id()).filter(Instance::expected).isEmpty()
                && listed().anyMatch(it ->
                        it.isAt(self.address()) || it.name().equals(self.id().value()));
    }

    /**
     * Returns whether no other machine has reached a new member: a learner, or this node's member while the launch hook holds its instance. Behind
     * a firewall that drops incoming connections, etcd still replicates through the connections that it opens, and looks healthy to its own node.
     *
     * <p>Limit: if only the client port is closed, the member's own node promotes it when its turn comes. It cannot tell that from a group whose
     * other nodes run no periodic mode.
     */
    private boolean lacksProofOfReach(Serving peer) {
        boolean isNew = peer.learner()
                || (isOwn(peer) && LaunchHookHeartbeatRules.holds(group, self.id()) && canBeReported(peer));
        return policy.role() == DecisionPolicy.Role.MEMBER && isNew && peer.healthy() && !isReached(peer);
    }

    /** No other member can reach a sole voter, and etcd before 3.4 might not report its connections. */
    private boolean canBeReported(Serving own) {
        return own.members().stream().filter(Member::voter).count() != 1
                && serving()
                        .allMatch(
                                it -> EtcdVersion.parse(it.versions().server()).atLeast(3, 4));
    }

    /** The proof is a connection to the peer port, by a voter's etcd or by another node. It therefore needs no etcd-aws on the other nodes. */
    private boolean isReached(Serving peer) {
        return recordOf(peer.self()).reached()
                || serving()
                        .filter(witness -> !(witness.learner() && isOwn(witness)))
                        .flatMap(witness -> detailsOf(witness).stream())
                        .anyMatch(it -> it.reached().contains(peer.self()));
    }

    private boolean isOwn(Serving peer) {
        return peers.get(self.address()) instanceof Serving here && here.self().equals(peer.self());
    }

    /** The result is absent if no rule has needed the peer's details. */
    private ReadResult<Stability> stabilityOf(Serving peer) {
        return detailsOf(peer).map(PeerDetails::stability).orElse(new Absent<>());
    }

    private Optional<PeerDetails> detailsOf(Serving peer) {
        return details.entrySet().stream()
                .filter(it -> peer.equals(peers.get(it.getKey())))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    private MemberRecord recordOf(MemberId id) {
        return before.getOrDefault(id, MemberRecord.NONE);
    }

    private Stream<Member> listed() {
        return peers.values().stream().flatMap(peer -> peer.reportedMembers().stream());
    }

    private Stream<Serving> serving() {
        return peers.values().stream().filter(Serving.class::isInstance).map(Serving.class::cast);
    }

    private static boolean hasPassed(Duration time, MonotonicTime since, MonotonicTime now) {
        return since.until(now).compareTo(time) >= 0;
    }
}
