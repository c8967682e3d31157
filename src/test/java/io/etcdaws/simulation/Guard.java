package io.etcdaws.simulation;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Lists the methods of the program that can block a decision or a change. A guard fires when it blocks. {@link GuardedLoader}
 * instruments the methods, so that tests can switch a guard off and see which guards have fired.
 */
public enum Guard {
    ONLY_EXPECTED_INSTANCE_JOINS("membership.rules.lifecycle.JoinEligibilityRules", "ofSelf", Permits.EMPTY),
    REMOVED_DATA_IS_SET_ASIDE("membership.rules.data.SetAsideDataRules", "setAsideIfRemoved", Permits.EMPTY),
    NO_JOIN_WHILE_ETCD_RUNS("membership.rules.JoinClusterRules", "waitForOwnEtcd", Permits.EMPTY),
    NO_JOIN_BESIDE_OTHER_CLUSTER("membership.rules.JoinClusterRules", "waitForOneCluster", Permits.EMPTY),
    JOINER_REMOVES_DEAD_MEMBER("membership.rules.JoinClusterRules", "removeDeadMember", Permits.EMPTY),
    ONE_JOIN_AT_A_TIME("membership.rules.JoinClusterRules", "waitForOtherJoins", Permits.EMPTY),
    QUORUM_AFTER_ADD("membership.rules.JoinClusterRules", "keepsQuorum", Permits.TRUE),
    NO_FORMING_IN_TAGGED_GROUP("membership.rules.FormClusterRules", "waitForEarlierCluster", Permits.EMPTY),
    ONLY_FOUNDERS_FORM("membership.rules.FormClusterRules", "formAnnouncedCluster", Permits.EMPTY),
    FOUNDERS_FORM_ONCE("membership.rules.FounderRules", "mayHaveVoted", Permits.FALSE),
    FORMING_CLUSTER_IS_ADOPTED("membership.rules.FormClusterRules", "adoptFormingCluster", Permits.EMPTY),
    NO_FORMING_WITH_UNKNOWN_PEERS("membership.rules.FormClusterRules", "waitForUnknownPeers", Permits.EMPTY),
    NO_FORMING_WHILE_INSTANCE_LEAVES("membership.rules.FormClusterRules", "waitForLeavingInstances", Permits.EMPTY),
    GROUP_IS_COMPLETE("membership.rules.FormClusterRules", "waitForCompleteGroup", Permits.EMPTY),
    ADDRESSES_ARE_UNIQUE("membership.rules.FormClusterRules", "waitForAddresses", Permits.EMPTY),
    GROUP_IS_STABLE("membership.rules.FormClusterRules", "waitForStableGroup", Permits.EMPTY),
    ONLY_UNRESPONSIVE_MEMBER_IS_REMOVED(
            "membership.rules.change.DeadMemberRemovalRules", "isUnresponsive", Permits.TRUE),
    ISOLATED_MEMBER_STAYS("membership.rules.change.DeadMemberRemovalRules", "mayBeIsolated", Permits.FALSE),
    MEMBER_OF_LIVE_INSTANCE_STAYS("membership.rules.change.DeadMemberRemovalRules", "timeToProve", Permits.AT_ONCE),
    QUORUM_AFTER_REMOVAL("membership.rules.change.DeadMemberRemovalRules", "guardQuorum", Permits.EMPTY),
    FOREIGN_MEMBER_STAYS("membership.rules.change.DeadMemberRemovalRules", "isForeign", Permits.FALSE),
    COPIED_DATA_NEVER_STARTS("membership.rules.data.CopiedDataRules", "refuseCopiedData", Permits.EMPTY),
    VOTER_STAYS_UNTIL_REPLACED("membership.rules.LeaveClusterRules", "mayBeHeld", Permits.FALSE),
    VOTER_STAYS_BESIDE_FAILING_VOTER("membership.rules.LeaveClusterRules", "guardFailuresInTurn", Permits.EMPTY),
    UNSTABLE_LEARNER_WAITS("membership.rules.change.LearnerRules", "isRiskyAsVoter", Permits.FALSE),
    NEW_MEMBER_IS_REACHED("membership.rules.change.LearnerRules", "isUnreached", Permits.FALSE),
    SHUTDOWN_WAITS_FOR_SNAPSHOT("membership.rules.LeavingNodeDataRules", "needsLastSnapshot", Permits.FALSE),
    ONE_ROOT_VOLUME_AT_A_TIME("membership.rules.lifecycle.RootVolumeReplacementRules", "waitForTurn", Permits.EMPTY),
    NEEDED_DATA_STAYS("membership.rules.LeavingNodeDataRules", "mayHoldData", Permits.FALSE),
    TERMINATE_HOOK_IS_EXTENDED("membership.round.LifecycleHookKeeper", "isUnextendedFor", Permits.FALSE),
    GROUP_LOSS_IS_CONFIRMED("membership.rules.lifecycle.VanishedInstancesRules", "decide", Permits.EMPTY),
    PERIODIC_MODE_REMOVES_DEAD_MEMBER("membership.rules.PeriodicModeRules", "removeDeadMember", Permits.EMPTY),
    LEARNER_HAS_CAUGHT_UP("model.ClusterView", "hasCaughtUp", Permits.TRUE),
    QUORUM_AFTER_PROMOTION("membership.rules.change.LearnerRules", "keepsQuorum", Permits.TRUE),
    QUORUM_DURING_URL_CHANGE("membership.rules.change.UnusablePeerUrl", "keepsQuorum", Permits.TRUE),
    ONE_NODE_ACTS("membership.rules.change.ChangeTurnRules", "isOwn", Permits.TRUE),
    BAD_DATA_IS_REBUILT("membership.rules.RebuildMemberRules", "removeOwnMember", Permits.EMPTY),
    REBUILD_NEEDS_SAFE_REST("membership.rules.RebuildMemberRules", "checkOtherVoters", Permits.EMPTY),
    SHORT_LOG_WAITS_FOR_QUORUM("membership.rules.data.ShortWalRules", "othersHaveAllEntries", Permits.TRUE),
    SHORT_LOG_IS_NO_PROOF("membership.rules.data.DataDamageRules", "hasLostEntries", Permits.TRUE),
    OTHER_CAUSE_IS_NO_DAMAGE("membership.rules.data.DataDamageRules", "findOtherCause", Permits.EMPTY),
    JUDGE_HAS_THE_CLUSTERS_VERSION("membership.rules.RebuildMemberRules", "checkVersion", Permits.EMPTY),
    STOPPED_MEMBER_STAYS("membership.rules.Decider", "leavesItToNextStart", Permits.FALSE),
    REBUILDS_ARE_LIMITED("membership.rules.RebuildMemberRules", "checkLimit", Permits.EMPTY),
    DAMAGED_DATA_TAGS_THE_GROUP("membership.rules.RebuildMemberRules", "tagGroup", Permits.EMPTY),
    REBUILD_NEEDS_PROOF("model.OwnDataAgreement", "isProvenToDiffer", Permits.TRUE),
    COPY_IS_NO_WITNESS("membership.rules.comparison.Witnesses", "has", Permits.TRUE),
    LATE_FOUNDER_VOTES_ONCE("membership.rules.marks.MarkRules", "mayHaveRun", Permits.FALSE),
    SURVIVORS_LOG_COUNTS("model.tag.ReplaceableRevisionLimit", "givesUpLogs", Permits.TRUE),
    COMPARISON_BEFORE_VOTE("membership.rules.comparison.PromotionComparisonRules", "needsComparison", Permits.FALSE),
    DISPUTED_LEARNER_WAITS("membership.rules.change.LearnerRules", "isDisputed", Permits.FALSE),
    DISPUTED_VOTER_STAYS("membership.rules.LeaveClusterRules", "guardDispute", Permits.EMPTY),
    COPY_OF_DISPUTED_DATA_IS_LEARNER("membership.rules.JoinClusterRules", "mayCopyDisputedData", Permits.FALSE),
    REVISIONS_ARE_COMPARED("membership.rules.comparison.RevisionDrift", "find", Permits.EMPTY),
    STORED_HASH_IS_RECOGNIZED("platform.etcd.KeysHash", "isOfRevisionZero", Permits.FALSE),
    FORCED_START_EVICTS_NOBODY("membership.rules.settings.ForcedStartRules", "refuseEviction", Permits.EMPTY),
    FORCED_START_IS_REMEMBERED("membership.rules.settings.ForcedStartRules", "refuseAsNoted", Permits.EMPTY),
    FORCED_START_NEEDS_A_READING("membership.rules.settings.ForcedStartRules", "mayBeUnread", Permits.FALSE),
    QUOTA_FITS_THE_DATABASE("membership.rules.settings.EtcdSettingsRules", "hasSmallQuota", Permits.EMPTY),
    SECOND_CLUSTER_STAYS_DOWN("membership.rules.SecondClusterRules", "besideGroupsCluster", Permits.EMPTY),
    DISPUTED_DATA_STAYS_DOWN("membership.rules.SecondClusterRules", "disputedWithoutProof", Permits.EMPTY),
    SECOND_CLUSTER_IS_STOPPED("membership.rules.SecondClusterRules", "etcdRuns", Permits.FALSE),
    PAUSE_KEEPS_MEMBERS("membership.rules.change.PauseRules", "protecting", Permits.EMPTY),
    PAUSE_HOLDS_JOBS("model.Observation", "pause", Permits.EMPTY),
    PAUSE_ENDS("model.tag.OperatorPause", "holds", Permits.TRUE),
    PROBE_BEFORE_CHANGE("membership.rules.change.QuorumCheck", "objection", Permits.EMPTY),
    NO_CHANGE_AFTER_PAUSE("membership.change.LockedMembershipChange", "tooOld", Permits.EMPTY),
    RELOAD_WAITS_ONLY_FOR_ACTIONS("membership.round.DecisionExecutor", "isCommandRunning", Permits.TRUE),
    SNAPSHOTS_BECOME_DUE("backup.rules.SnapshotListing", "isDue", Permits.FALSE),
    SOME_NODE_RECORDS("backup.rules.RecorderElection", "hasCome", Permits.FALSE),
    RIVALS_ARE_SOUGHT_ONLY_AFTER_SAVING("backup.record.ChangeRecorder", "save", Permits.TRUE),
    NEEDED_CHANGES_STAY("backup.rules.ChangeRetention", "needs", Permits.FALSE),
    DEFRAGMENTATION_NEEDS_ALL_VOTERS("maintenance.rules.DefragmentationRules", "obstacle", Permits.EMPTY),
    FIRST_SNAPSHOT_IS_URGENT("backup.rules.SnapshotListing", "isUrgent", Permits.FALSE),
    REPLAY_ENDS_AT_THE_MOMENT("backup.restore.rules.PointInTime", "includes", Permits.TRUE),
    A_TIME_NEEDS_BOTH_SIDES("backup.rules.RevisionAtTimeRules", "isShown", Permits.TRUE),
    LATE_CHANGES_PROVE_NO_TIME("backup.rules.ChangeFileTimeBounds", "wasWatched", Permits.TRUE),
    A_PAUSED_RECORDER_PROVES_NO_TIME("backup.rules.ChangeFileTimeBounds", "keptUp", Permits.TRUE),
    A_TIME_NEEDS_BOTH_CLOCKS("backup.rules.StoreClockReading", "agreesWith", Permits.TRUE),
    VERDICT_STAYS_WITH_THE_DATA("backup.restore.rules.RestoreInventory", "whyDiffers", Permits.EMPTY),
    RESTORE_TAKES_THE_CHANGES("backup.restore.rules.RestoreCandidateRanking", "takesChanges", Permits.FALSE),
    RESTORE_REFUSES_A_MISSING_FILE("backup.restore.rules.PointInTime", "isBeyond", Permits.FALSE),
    UNDO_SKIPS_NO_REVISION("backup.rules.ChangeFileName", "continues", Permits.TRUE),
    LATEST_TAKES_THE_CHANGES("backup.restore.rules.RestoreCandidateRanking", "needsChanges", Permits.FALSE),
    SUSPECT_SNAPSHOTS_ARE_MARKED("backup.jobs.MarkSuspectBackupJob", "hasProof", Permits.FALSE),
    ROLLBACK_IS_NOTICED("model.StoppedMemberData", "rolledBackFrom", Permits.EMPTY),
    SHUTDOWN_STOPS_ETCD("model.LastSnapshotState", "endsEtcd", Permits.FALSE),
    RESTORE_WAITS_FOR_ALL_NODES("backup.restore.rules.stages.RestoringNodeRules$Start", "isAllowedAfter", Permits.TRUE),
    RECOVERY_IS_ANNOUNCED("backup.restore.rules.recovery.AutomaticRecoveryRules", "isDue", Permits.TRUE),
    RECOVERY_WAITS_FOR_PAUSE("backup.restore.rules.recovery.AutomaticRecoveryRules", "ofPause", Permits.EMPTY),
    NO_RECOVERY_IN_SHUTDOWN("backup.restore.rules.recovery.AutomaticRecoveryRules", "ofShutdown", Permits.EMPTY),
    OPERATORS_RESTORE_GOES_FIRST(
            "backup.restore.rules.recovery.AutomaticRecoveryRules", "ofOperatorsRestore", Permits.EMPTY),
    ONE_RECOVERY_AN_HOUR("backup.restore.rules.recovery.AutomaticRecoveryRules", "ofLastRecovery", Permits.EMPTY),
    RECOVERY_READS_ALL_MEMBERS("backup.restore.rules.recovery.AutomaticRecoveryRules", "ofUnreadNodes", Permits.EMPTY),
    DIFFERING_DATA_IS_NOT_RECOVERED("backup.restore.rules.recovery.AutomaticRecoveryRules", "ofSource", Permits.EMPTY),
    RECOVERY_NEEDS_RECENT_DATA("backup.restore.rules.recovery.AutomaticRecoveryRules", "ofAge", Permits.EMPTY),
    RECOVERY_KEEPS_TO_MAX_LOSS("backup.restore.rules.recovery.AutomaticRecoveryRules", "isWithinMaxLoss", Permits.TRUE),
    A_STOP_DATES_THE_LOSS("backup.restore.rules.recovery.TerminatedInstances", "stoppedSince", Permits.EMPTY),
    LAUNCH_HOOK_BLOCKS_NO_REPLACEMENT(
            "backup.restore.rules.recovery.MemberlessLaunchHookRules", "isPossible", Permits.FALSE),
    RECOVERY_NEEDS_LOST_QUORUM("backup.restore.rules.recovery.TerminatedInstances", "endQuorumOf", Permits.TRUE),
    RECOVERY_NEEDS_OWN_LIST("backup.restore.rules.recovery.AutomaticRecoveryRules", "ofOwnMember", Permits.EMPTY),
    SHUTTING_DOWN_IS_NOT_LOST("backup.restore.rules.recovery.TerminatedInstances", "isTerminated", Permits.TRUE),
    A_SIGN_NEEDS_ITS_REVISION("backup.restore.rules.recovery.LastSignsOfLife", "hasWritesBefore", Permits.TRUE),
    LOST_CLUSTER_IS_RECOVERED("backup.restore.rules.recovery.AutomaticRecoveryRules", "isDown", Permits.FALSE),
    ETCD_CHECKS_LEARNER("simulation.etcd.ReconfigCheck", "hasCaughtUp", Permits.TRUE);

    /** Names the value that a guard returns to permit an action. */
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

    private static final ThreadLocal<State> STATE = ThreadLocal.withInitial(State::new);

    final String owner;
    final String method;
    final Permits permits;

    Guard(String owner, String method, Permits permits) {
        this.owner = "io/etcdaws/" + owner.replace('.', '/');
        this.method = method;
        this.permits = permits;
    }

    // The methods that GuardedLoader instruments call the following ones.

    /** Returns whether the guard is switched off, and so permits everything. */
    public boolean isOff() {
        return STATE.get().off.contains(this);
    }

    /** Returns the value that an {@code Optional} guard returns to permit an action. */
    public Optional<?> permission() {
        return permits == Permits.AT_ONCE ? Optional.of(Duration.ZERO) : Optional.empty();
    }

    /** Returns the value that a boolean guard returns to permit an action. */
    public boolean permits() {
        return permits == Permits.TRUE;
    }

    /** Records whether an {@code Optional} guard fired. */
    public void answered(Optional<?> answer) {
        if (answer.isPresent() == (permits == Permits.EMPTY)) {
            STATE.get().fired.add(this);
        }
    }

    /** Records whether a boolean guard fired. */
    public void answered(boolean answer) {
        if (answer != permits()) {
            STATE.get().fired.add(this);
        }
    }

    /** Lets work on another thread share the guards of this one. */
    public static Runnable asHere(Runnable work) {
        State here = STATE.get();
        return () -> {
            STATE.set(here);
            work.run();
        };
    }

    /** Runs an action with these guards switched off in this thread, and in the fibers that it starts. Earlier fibers keep theirs. */
    static <T> T without(Set<Guard> guards, Supplier<T> action) {
        State before = STATE.get();
        STATE.set(new State());
        STATE.get().off.addAll(guards);
        try {
            return action.get();
        } finally {
            STATE.set(before);
        }
    }

    /**
     * Returns the guards that have fired in this thread since the last call. The set is empty while a guard is switched off, because the effect of another
     * guard cannot be measured then.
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
