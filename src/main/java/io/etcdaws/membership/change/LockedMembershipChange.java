package io.etcdaws.membership.change;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.etcdaws.membership.change.ChangeOutcome.Changed;
import io.etcdaws.membership.change.ChangeOutcome.Locked;
import io.etcdaws.membership.change.ChangeOutcome.Overtaken;
import io.etcdaws.membership.change.ChangeOutcome.Refused;
import io.etcdaws.membership.change.ChangeOutcome.Uncertain;
import io.etcdaws.membership.rules.change.NextLeaderSelection;
import io.etcdaws.membership.rules.change.QuorumCheck;
import io.etcdaws.membership.rules.change.QuorumRules;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.ClientUrlCandidates;
import io.etcdaws.platform.etcd.EtcdCallFutures;
import io.etcdaws.platform.etcd.EtcdClient;
import io.etcdaws.platform.etcd.EtcdClient.Lock;
import io.etcdaws.platform.etcd.EtcdClient.MemberList;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes one change of the membership. It never blocks and measures time only with its context, so that the simulator
 * can run it.
 *
 * <p>ARCHITECTURE.md lists the steps. The lock only reduces races, because etcd cannot make a membership change depend on a
 * key. So the voters are probed again ({@link QuorumCheck}), and nothing is sent if this process was paused since.
 *
 * <p>Limit: etcd 3.4 cannot read its member list through a quorum, so the list of a healthy leader or of a majority is trusted.
 */
final class LockedMembershipChange extends ChangeAttempt {
    private static final Logger log = LoggerFactory.getLogger(LockedMembershipChange.class);

    private static final Duration TEN_HEARTBEATS = Duration.ofSeconds(1);

    /** The timeout for probing a dead member again. It is short, because a member that has come back answers at once. */
    private static final Duration DEAD_MEMBER_PROBE = Duration.ofMillis(500);

    private static final Duration LONGEST_RELEASE = Duration.ofSeconds(1);

    /**
     * The members that take part in the change.
     *
     * @param sender the member that gets the request
     * @param senderId its id, if known
     * @param removed the address of the member to be removed, if it answers
     */
    private record Route(EtcdEndpoint sender, Optional<MemberId> senderId, Optional<EtcdEndpoint> removed) {}

    private final MembershipChange change;
    private final List<EtcdEndpoint> via;
    private volatile Optional<Stopwatch> sinceLockWasAsked = Optional.empty();

    LockedMembershipChange(Context context, MembershipChange change, ClusterView basis, List<EtcdEndpoint> via) {
        super(context, basis);
        this.change = change;
        this.via = List.copyOf(via);
    }

    @Override
    CompletionStage<ChangeOutcome> begin() {
        if (change instanceof Update update && isLearner(update.member())) {
            return done(new Refused("etcd would make the learner a voter if its peer URL changed", true));
        }
        return findRoute(0, Optional.empty(), "");
    }

    private boolean isLearner(Member member) {
        return member.learner()
                || basis.members().stream().anyMatch(it -> it.id().equals(member.id()) && it.learner());
    }

    private static void passed(String step) {
        log.debug("membership change: {}", step);
    }

    /** Finds a member that answers and is not the one to be removed, to send it the request. A silent member could carry out the request much later. */
    private CompletionStage<ChangeOutcome> findRoute(int next, Optional<EtcdEndpoint> removed, String skipped) {
        if (next == via.size()) {
            return removed.isPresent() && basis.voters().size() == 1
                    ? done(new Refused("the last voter cannot be removed", true))
                    : refuseForNow("no healthy voter accepts the request to " + change + skipped);
        }
        EtcdEndpoint candidate = via.get(next);
        Function<String, CompletionStage<ChangeOutcome>> skip =
                why -> findRoute(next + 1, removed, skipped + (skipped.isEmpty() ? ": " : "; ") + why);
        return EtcdCallFutures.branch(
                client.members(candidate, false),
                list -> {
                    if (!isOfThisCluster(list)) {
                        return skip.apply(candidate + " belongs to another cluster, " + list.cluster());
                    }
                    if (isFromRemovedMember(list)) {
                        return findRoute(next + 1, Optional.of(candidate), skipped);
                    }
                    Route route = new Route(candidate, list.answeredBy(), removed);
                    return releaseEarlier(candidate).thenCompose(_ -> lock(route));
                },
                why -> skip.apply(why.detail()));
    }

    /** Releases the locks of earlier attempts. Otherwise this process would wait for its own lock. */
    private CompletionStage<Void> releaseEarlier(EtcdEndpoint sender) {
        CompletionStage<Void> released = completedFuture(null);
        for (Lock lock : context.unreleased()) {
            released = released.thenCompose(_ -> release(sender, lock).exceptionally(_ -> null));
        }
        return released;
    }

    /** Releases the lock, and waits only briefly for the answer. An unconfirmed release is retried before the next change. */
    private CompletionStage<Void> release(EtcdEndpoint sender, Lock lock) {
        context.unreleased().add(lock);
        return client.unlock(sender, lock)
                .thenAccept(_ -> context.unreleased().remove(lock))
                .acceptEither(context.pause().apply(LONGEST_RELEASE), _ -> {});
    }

    private CompletionStage<ChangeOutcome> lock(Route route) {
        sinceLockWasAsked = Optional.of(Threads.stopwatchWithSuspensions());
        return EtcdCallFutures.branch(
                client.lock(route.sender(), context.holder()),
                attempt -> attempt.taken().isPresent()
                        ? underLock(route, attempt.taken().get())
                        : done(new Locked(attempt.holder())),
                why -> needsNoLock(why.kind()) ? readList(route) : done(lockRefused(why)));
    }

    /**
     * Returns whether the change may go on although etcd has refused the lock. During the alarm CORRUPT, nodes only remove their own member with
     * bad data, and only while all other voters answer. Any number of such removals leaves the majority with good data.
     */
    private boolean needsNoLock(Kind refusal) {
        return (refusal == Kind.NO_SPACE && QuorumRules.needsNoLock(change, basis))
                || (refusal == Kind.CORRUPT && change instanceof Remove && basis.ignoresAlarm());
    }

    private CompletionStage<ChangeOutcome> underLock(Route route, Lock lock) {
        passed("locked");
        CompletionStage<ChangeOutcome> changed = readList(route);
        // After a change that costs the leader, the release may hang. The result must not wait for it.
        return EtcdCallFutures.optional(changed)
                .thenCompose(_ -> release(route.sender(), lock))
                .exceptionally(_ -> null)
                .thenRun(() -> passed("unlocked"))
                .thenCompose(_ -> changed);
    }

    private static ChangeOutcome lockRefused(EtcdException failure) {
        String message = "cannot lock the membership: " + failure.detail();
        return switch (failure.kind()) {
            case DENIED ->
                new Refused(
                        message + ". Membership changes require a user with the root role, who can also write the key '"
                                + EtcdClient.LOCK_KEY + "'",
                        true);
            case UNSUPPORTED, INVALID -> new Refused(message, true);
            default -> new Refused(message, false);
        };
    }

    private CompletionStage<ChangeOutcome> readList(Route route) {
        return EtcdCallFutures.branch(
                client.members(route.sender(), true),
                list -> compare(route, list),
                why -> refuseForNow("cannot read the member list: " + why.detail()));
    }

    private CompletionStage<ChangeOutcome> compare(Route route, MemberList list) {
        if (change.isInEffect(list.members())) {
            return done(new Changed(list.members(), "nothing to do: the member list already shows it"));
        }
        if (!isOfThisCluster(list) || !shape(list.members()).equals(shape(basis.members()))) {
            return done(new Overtaken());
        }
        passed("compared");
        String unsafe = change + " is not safe: the member may serve, and only this node cannot reach it. Open"
                + " ports 2379 and 2380 between the two";
        return isIsolated()
                .thenCompose(isolated -> isolated
                        ? refuseForNow(unsafe)
                        : transferLeadership(route).thenCompose(_ -> probeAgain(route)));
    }

    /** Returns whether only this node cannot reach the member that is to be removed, according to the leader. */
    private CompletionStage<Boolean> isIsolated() {
        if (!(change instanceof Remove remove) || !remove.mayBeIsolated()) {
            return completedFuture(false);
        }
        return receivedByLeader(remove.member())
                .thenCompose(before -> after(TEN_HEARTBEATS, () -> receivedByLeader(remove.member()))
                        .thenApply(after -> remove.mayServe(before, after)));
    }

    private CompletionStage<OptionalLong> receivedByLeader(Member from) {
        boolean leaderAnswers =
                basis.members().stream().anyMatch(member -> basis.leads(member) && basis.healthy(member));
        return leaderAnswers
                ? client.received(via.getFirst(), from.id())
                        .handle((bytes, failure) -> failure == null ? OptionalLong.of(bytes) : OptionalLong.empty())
                : completedFuture(OptionalLong.empty());
    }

    private CompletionStage<Void> transferLeadership(Route route) {
        boolean liveLeader =
                change instanceof Remove remove && basis.leads(remove.member()) && basis.healthy(remove.member());
        if (!liveLeader || route.removed().isEmpty() || route.senderId().isEmpty()) {
            return completedFuture(null);
        }
        // If it fails, the removal only costs an election.
        return EtcdStartTimeReader.ask(client, basis, via)
                .thenApply(started -> NextLeaderSelection.choose(basis, started)
                        .map(Member::id)
                        .orElse(route.senderId().get()))
                .thenCompose(next -> client.transferLeadership(route.removed().get(), next))
                .handle((_, _) -> null);
    }

    private CompletionStage<ChangeOutcome> probeAgain(Route route) {
        passed("transferred");
        Stopwatch sinceProbe = Threads.stopwatchWithSuspensions();
        QuorumCheck check = new QuorumCheck(change, basis);
        return probe(peersToProbe(check))
                .thenApply(states -> check.objection(states).or(() -> tooOld(sinceProbe.elapsed())))
                .thenCompose(objection -> objection.isPresent() ? refuseForNow(objection.get()) : send(route));
    }

    private Map<EtcdEndpoint, Duration> peersToProbe(QuorumCheck check) {
        Duration probeDeadline = context.probeDeadline();
        Map<EtcdEndpoint, Duration> peers = new LinkedHashMap<>();
        via.forEach(peer -> peers.put(peer, probeDeadline));
        if (change instanceof Promote promote) {
            ClientUrlCandidates.of(promote.member(), via).forEach(peer -> peers.put(peer, probeDeadline));
        }
        Duration brief = probeDeadline.compareTo(DEAD_MEMBER_PROBE) < 0 ? probeDeadline : DEAD_MEMBER_PROBE;
        check.removedAsDead()
                .ifPresent(dead -> ClientUrlCandidates.of(dead, via).forEach(peer -> peers.putIfAbsent(peer, brief)));
        return peers;
    }

    /** Returns why the last probe or the lock is too old for the change, or empty if both are recent enough. */
    private Optional<String> tooOld(Duration probeAge) {
        if (probeAge.compareTo(context.probeDeadline().multipliedBy(2)) > 0) {
            return Optional.of("the last probe of the voters is " + probeAge.toMillis() + " ms old, so this process was"
                    + " probably paused; nothing was changed");
        }
        Duration lock = sinceLockWasAsked.map(Stopwatch::elapsed).orElse(Duration.ZERO);
        return lock.compareTo(client.lockLasts()) < 0
                ? Optional.empty()
                : Optional.of("the lock may have expired after " + lock.toMillis() + " ms; nothing was changed");
    }

    private CompletionStage<ChangeOutcome> send(Route route) {
        if (!maySend()) {
            return refuseForNow("timed out before it was sent");
        }
        passed("checked");
        CompletionStage<List<Member>> answer = client.change(route.sender(), change);
        passed("sent");
        return EtcdCallFutures.branch(answer, after -> confirmed(route, after), why -> failed(route, why));
    }

    private CompletionStage<ChangeOutcome> confirmed(Route route, List<Member> after) {
        passed("read back");
        String unseen = route.sender() + " confirmed it, but its member list does not show it";
        return change.isInEffect(after)
                ? done(new Changed(after, "etcd at " + route.sender() + " confirmed it"))
                : readBackLater(route, new EtcdException(Kind.UNDECIDED, unseen));
    }

    private CompletionStage<ChangeOutcome> failed(Route route, EtcdException why) {
        return switch (why.kind()) {
            // Another node may have made the change.
            case DUPLICATE_URL, NOT_A_LEARNER -> readBack(route, why);
            case NOT_FOUND ->
                change instanceof Add
                        ? refuseForNow(
                                "etcd confuses it with a member that was removed in the same second: " + why.detail())
                        : readBack(route, why);
            case DENIED, UNSUPPORTED, INVALID -> done(new Refused(why.detail(), true));
            case TOO_MANY_LEARNERS -> done(new ChangeOutcome.NoRoomForLearner(why.detail()));
            case NOT_NOW, NO_SPACE, CORRUPT, NOT_CAPABLE, LEARNER, CONNECTION_REFUSED, NO_CONNECTION, TLS ->
                refuseForNow(why.detail());
            case TIMED_OUT, BROKEN, GARBLED, GATEWAY, UNDECIDED, REFUSED_WITHOUT_REASON -> readBackLater(route, why);
        };
    }

    /** Checks after a pause whether the change is in effect, because a call that timed out may still have worked. */
    private CompletionStage<ChangeOutcome> readBackLater(Route route, EtcdException why) {
        return after(LONGER_THAN_AN_ELECTION, () -> readBack(route, why));
    }

    private CompletionStage<ChangeOutcome> readBack(Route route, EtcdException why) {
        List<EtcdEndpoint> witnesses = new ArrayList<>(via);
        witnesses.remove(route.sender());
        route.removed().ifPresent(witnesses::remove);
        witnesses.add(route.sender());
        return askWitness(witnesses, 0, why, Optional.empty()).thenApply(outcome -> {
            passed("read back");
            return outcome;
        });
    }

    private CompletionStage<ChangeOutcome> askWitness(
            List<EtcdEndpoint> witnesses, int next, EtcdException why, Optional<MemberList> lacking) {
        if (next == witnesses.size()) {
            return done(notSeen(why, lacking));
        }
        EtcdEndpoint witness = witnesses.get(next);
        return bestList(witness).thenCompose(list -> {
            Optional<MemberList> usable = list.filter(it -> isOfThisCluster(it) && !isFromRemovedMember(it));
            if (usable.filter(it -> change.isInEffect(it.members())).isPresent()) {
                return done(new Changed(
                        usable.get().members(),
                        "the member list of " + witness + " shows it, although: " + why.detail()));
            }
            if (usable.filter(MemberList::quorumRead).isPresent()) {
                return done(notSeen(why, usable));
            }
            return askWitness(witnesses, next + 1, why, usable.or(() -> lacking));
        });
    }

    /** Reads a member's list through the quorum, or its local list if that fails. The result is empty if both reads fail. */
    private CompletionStage<Optional<MemberList>> bestList(EtcdEndpoint witness) {
        return EtcdCallFutures.optional(
                client.members(witness, true).exceptionallyCompose(_ -> client.members(witness, false)));
    }

    private ChangeOutcome notSeen(EtcdException why, Optional<MemberList> list) {
        boolean proven = list.filter(MemberList::quorumRead).isPresent();
        // etcd refused before it proposed anything to the cluster.
        boolean harmless = why.kind().nothingDone() || (why.kind() == Kind.REFUSED_WITHOUT_REASON && list.isPresent());
        if (proven || harmless) {
            return list.isPresent() && !shape(list.get().members()).equals(shape(basis.members()))
                    ? new Overtaken()
                    : new Refused(why.detail(), false);
        }
        return new Uncertain(why.detail() + "; "
                + (list.isPresent() ? "the member lists do not show it yet" : "no member list could be read"));
    }

    private boolean isOfThisCluster(MemberList list) {
        return list.cluster().equals(basis.id());
    }

    private boolean isFromRemovedMember(MemberList list) {
        return change instanceof Remove && list.answeredBy().equals(change.changedMember());
    }

    /** Returns the parts of a member list that are compared. Names and client URLs are left out, because they may change at a restart. */
    private static Set<List<Object>> shape(List<Member> members) {
        return members.stream()
                .map(it -> List.<Object>of(it.id(), Set.copyOf(it.peerUrlTexts()), it.learner()))
                .collect(Collectors.toSet());
    }
}
