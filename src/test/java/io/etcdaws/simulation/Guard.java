package io.etcdaws.simulation;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The methods of the program that can block a decision or a change. A guard fires when it blocks. {@link GuardedLoader}
 * instruments the methods, so that tests can switch a guard off and see which guards have fired.
 */
public enum Guard {
    STANDING(
            "membership.GroupAdmission",
            "ofSelf",
            Permits.EMPTY,
            "only an instance that its group expects becomes a member"),
    REMOVED_DATA("membership.OldData", "removed", Permits.EMPTY, "a removed member's data is set aside"),
    OWN_ETCD("membership.Joining", "ownEtcd", Permits.EMPTY, "nobody joins whose etcd runs as something else"),
    OTHER_CLUSTER(
            "membership.Joining",
            "otherCluster",
            Permits.EMPTY,
            "nobody joins while members of another cluster are in the group"),
    DEAD_FIRST("membership.Joining", "removeDeadMember", Permits.EMPTY, "the dead leave before another joins"),
    ONE_JOINS("membership.Joining", "othersJoining", Permits.EMPTY, "one joins at a time"),
    ONE_MORE_VOTER("membership.ClusterView", "keepsQuorumWithOneMoreVoter", Permits.TRUE, "quorum with one voter more"),
    MARK("membership.Forming", "fence", Permits.EMPTY, "a marked group forms no cluster"),
    UNDER_WAY("membership.Forming", "underWay", Permits.EMPTY, "a cluster that is forming is adopted"),
    UNKNOWN_PEERS("membership.Forming", "waitForUnknownPeers", Permits.EMPTY, "every peer is known not to run"),
    LEAVING(
            "membership.Forming",
            "waitForLeavingInstances",
            Permits.EMPTY,
            "no cluster forms while an instance is leaving"),
    INCOMPLETE("membership.Forming", "waitForCompleteGroup", Permits.EMPTY, "the group is complete"),
    UNCLEAR("membership.Forming", "waitForAddresses", Permits.EMPTY, "addresses are clear"),
    UNSTABLE("membership.Forming", "waitForStableGroup", Permits.EMPTY, "the group has been the same for a while"),
    DARK("membership.Removal", "dark", Permits.TRUE, "only a member that is dark is removed"),
    CUT_OFF("membership.Removal", "mayBeCutOff", Permits.FALSE, "a machine that runs must refuse connections"),
    OVER("membership.Removal", "timeToProve", Permits.AT_ONCE, "only a member whose instance is over is removed"),
    QUORUM_LEFT("membership.Removal", "guardQuorum", Permits.EMPTY, "the healthy left are a quorum"),
    FOREIGN("membership.Removal", "foreign", Permits.FALSE, "no foreign member is removed"),
    COPIED("membership.Restart", "refuseCopiedData", Permits.EMPTY, "a copy of another node's data never starts"),
    KEPT_VOTE(
            "membership.Leaving",
            "isReplaced",
            Permits.TRUE,
            "a healthy voter stays until the group has all its voters without it"),
    NEEDED_DATA("membership.Leaving", "mayHoldData", Permits.FALSE, "data that may be needed is not let go"),
    HEARTBEAT(
            "reconcile.LifecycleHooks",
            "isUnextendedFor",
            Permits.FALSE,
            "a terminate hook is extended while data is needed"),
    BLAST_RADIUS("membership.GroupLoss", "decide", Permits.EMPTY, "nothing is done on an unconfirmed loss"),
    PERIODIC_REMOVES(
            "membership.PeriodicRules",
            "removeDeadMember",
            Permits.EMPTY,
            "the dead are removed where nobody joins, too"),
    IN_STEP("membership.ClusterView", "hasCaughtUp", Permits.TRUE, "only a learner in step gets its vote"),
    QUORUM_WITH_LEARNER(
            "membership.ClusterView", "keepsQuorumWithHealthyLearner", Permits.TRUE, "quorum with the learner's vote"),
    QUORUM_AWAY("membership.ClusterView", "keepsQuorumWhileAway", Permits.TRUE, "quorum without the member that moved"),
    TURN("membership.Turn", "isOwn", Permits.TRUE, "one node acts"),
    LAST_LOOK("membership.QuorumCheck", "objection", Permits.EMPTY, "execution: the last look before a change"),
    NOT_PAUSED("etcd.LockedChange", "tooOld", Permits.EMPTY, "execution: nothing is changed after a pause"),
    ETCD_IN_STEP("simulation.Checks", "hasCaughtUp", Permits.TRUE, "etcd's own: only a learner in step gets its vote");

    /** The value that a guard returns to permit an action. */
    enum Permits {
        EMPTY,
        /** No time has to pass first. */
        AT_ONCE,
        TRUE,
        FALSE
    }

    private static final class State {
        private final Set<Guard> off = EnumSet.noneOf(Guard.class);
        private final Set<Guard> fired = EnumSet.noneOf(Guard.class);
    }

    private static final List<Guard> ALL = List.of(values());
    private static final ThreadLocal<State> STATE = ThreadLocal.withInitial(State::new);

    final String owner;
    final String method;
    final Permits permits;
    final String text;

    Guard(String owner, String method, Permits permits, String text) {
        this.owner = "io/etcdaws/" + owner.replace('.', '/');
        this.method = method;
        this.permits = permits;
        this.text = text;
    }

    /** The number that identifies this guard in instrumented code. */
    int number() {
        return ALL.indexOf(this);
    }

    // Called by the methods that GuardedLoader instruments.

    /** Whether the guard is switched off, and so permits everything. */
    public static boolean isOff(int guard) {
        return STATE.get().off.contains(ALL.get(guard));
    }

    /** The value that an {@code Optional} guard returns to permit an action. */
    public static Optional<?> permission(int guard) {
        return ALL.get(guard).permits == Permits.AT_ONCE ? Optional.of(Duration.ZERO) : Optional.empty();
    }

    /** The value that a boolean guard returns to permit an action. */
    public static boolean permits(int guard) {
        return ALL.get(guard).permits == Permits.TRUE;
    }

    /** Records whether an {@code Optional} guard fired. */
    public static void answered(Optional<?> answer, int guard) {
        if (answer.isPresent() == (ALL.get(guard).permits == Permits.EMPTY)) {
            STATE.get().fired.add(ALL.get(guard));
        }
    }

    /** Records whether a boolean guard fired. */
    public static void answered(boolean answer, int guard) {
        if (answer != (ALL.get(guard).permits == Permits.TRUE)) {
            STATE.get().fired.add(ALL.get(guard));
        }
    }

    /** Switches these guards off in this thread, and all others on. */
    static void switchOff(Set<Guard> guards) {
        STATE.get().off.clear();
        STATE.get().off.addAll(guards);
    }

    /**
     * The guards that have fired in this thread since the last call. Empty while a guard is switched off, because the
     * effect of another guard cannot be measured then.
     */
    static Set<Guard> fired() {
        State state = STATE.get();
        if (!state.off.isEmpty() || state.fired.isEmpty()) {
            return Set.of();
        }
        Set<Guard> copy = EnumSet.copyOf(state.fired);
        state.fired.clear();
        return copy;
    }
}
