package io.etcdaws.simulation;

import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.checker.Violation;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import io.etcdaws.simulation.time.VirtualActors;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The program with one guard switched off, in a randomized situation in which that guard matters. The group has three ordinary nodes by default. The simulation and the invariants are those of all other schedules.
 */
public final class Mutant {
    private static final long FORMED = 20_000;

    private final List<Function<SplittableRandom, Step>> faults = new ArrayList<>();
    private Set<Guard> alsoOff = Set.of();
    private Set<Option> options = Set.of();
    private Predicate<Violation> expected = _ -> true;
    private int nodes = 3;
    private long lastFault;
    private long lasting = 45_000;

    private Mutant() {}

    /** Returns the first seed that fails without the guard, and its violation; empty if there is none. */
    public static String findViolation(String guard, long seeds) {
        Mutant mutant = new Mutant().situationFor(Guard.valueOf(guard));
        Set<Guard> off = EnumSet.of(Guard.valueOf(guard));
        off.addAll(mutant.alsoOff);
        try (VirtualActors actors = new VirtualActors()) {
            for (long seed = 1; seed <= seeds; seed++) {
                Plan plan = mutant.plan(new SplittableRandom(seed));
                Supplier<Optional<Violation>> run = () -> Simulation.run(plan, actors);
                Optional<Violation> violation = Guard.without(off, run).filter(mutant.expected);
                // A plan that also fails with the guard proves nothing about it.
                if (violation.isPresent() && Guard.without(mutant.alsoOff, run).isEmpty()) {
                    return seed + " " + violation.get().getMessage();
                }
            }
            return "";
        }
    }

    private Plan plan(SplittableRandom random) {
        List<Step> steps = faults.stream().map(fault -> fault.apply(random)).toList();
        return new Plan(random.nextLong(), nodes, Version.V3_5, options, steps, lastFault + lasting);
    }

    private Mutant situationFor(Guard guard) {
        return switch (guard) {
            case FIRST_SNAPSHOT_IS_URGENT ->
                afterLaunch(Kind.BUCKET_FAILS, 0, 8_000, 9_000, 30, 40)
                        .lastingLong()
                        .with(Option.RECORDING, Option.RARE_SNAPSHOTS)
                        .caughtBy("ServingClusterHasBackup");
            case ONLY_EXPECTED_INSTANCE_JOINS ->
                then(Kind.SCALE_OUT, 0, 0, 1).then(Kind.RETIRE, 4, 4_000, 9_000).with(Option.HOOKS, Option.ONE_SHOT);
            case REMOVED_DATA_IS_SET_ASIDE -> then(Kind.OPERATOR_REMOVES, 1, 0, 5_000);
            case NO_JOIN_WHILE_ETCD_RUNS ->
                then(Kind.SCALE_OUT, 0, 0, 1)
                        .then(Kind.STRAY_ETCD, 4, 3_000, 8_000, 2)
                        .with(Option.DATA_DIRECTORY_UNKNOWN);
            case NO_JOIN_BESIDE_OTHER_CLUSTER ->
                then(Kind.SCALE_OUT, 0, 0, 1)
                        .then(Kind.STRAY_ETCD, 3, 3_000, 6_000)
                        .then(Kind.FREEZE_ETCD, 0, 5_000, 8_000, 40)
                        .then(Kind.FREEZE_ETCD, 1, 5_000, 8_000, 40);
            case JOINER_REMOVES_DEAD_MEMBER ->
                then(Kind.TERMINATE, 1, 0, 5_000).alsoWithout(Guard.PERIODIC_MODE_REMOVES_DEAD_MEMBER);
            case PERIODIC_MODE_REMOVES_DEAD_MEMBER ->
                then(Kind.SCALE_IN, 0, 0, 1).then(Kind.TERMINATE, 1, 1, 3_000).nodes(4);
            case ONE_JOIN_AT_A_TIME ->
                then(Kind.SCALE_OUT, 0, 0, 1)
                        .then(Kind.SCALE_OUT, 0, 0, 1)
                        .then(Kind.PAUSE_MACHINE, 3, 5_000, 8_000, 20, 40)
                        .with(Option.JOIN_AS_VOTER);
            case QUORUM_AFTER_ADD ->
                then(Kind.FREEZE_ETCD, 1, 0, 3_000, 35, 40)
                        .then(Kind.SCALE_OUT, 0, 3_000, 6_000, 2)
                        .with(Option.JOIN_AS_VOTER)
                        .alsoWithout(Guard.PROBE_BEFORE_CHANGE);
            case NO_FORMING_IN_TAGGED_GROUP ->
                then(Kind.TERMINATE, 0, 20_000, 20_001)
                        .then(Kind.TERMINATE, 0, 20_001, 20_002)
                        .then(Kind.TERMINATE, 0, 20_002, 20_003);
            case FORMING_CLUSTER_IS_ADOPTED -> afterLaunch(Kind.PAUSE_MACHINE, 1, 5_000, 8_000, 8, 14);
            case NO_FORMING_WITH_UNKNOWN_PEERS ->
                then(Kind.FREEZE_ETCD, 0, 0, 2_000, 40)
                        .then(Kind.TERMINATE, 1, 2_000, 4_000)
                        .then(Kind.TERMINATE, 1, 2_000, 4_000)
                        .with(Option.ONE_SHOT)
                        .alsoWithout(Guard.GROUP_IS_STABLE, Guard.ONLY_FOUNDERS_FORM);
            case GROUP_IS_COMPLETE, GROUP_IS_STABLE ->
                afterLaunch(Kind.AWS_ANSWERS_IN_PART, 0, 0, 2_000, 35, 40)
                        .alsoWithout(
                                guard == Guard.GROUP_IS_STABLE ? Guard.GROUP_IS_COMPLETE : Guard.GROUP_IS_STABLE,
                                Guard.ONLY_FOUNDERS_FORM);
            case ADDRESSES_ARE_UNIQUE -> afterLaunch(Kind.AWS_MIXES_ADDRESSES, 0, 0, 2_000, 35, 40);
            case ONLY_UNRESPONSIVE_MEMBER_IS_REMOVED ->
                then(Kind.DETACH, 1, 0, 3_000)
                        .then(Kind.SCALE_OUT, 0, 3_000, 4_000, 2)
                        .alsoWithout(Guard.ISOLATED_MEMBER_STAYS);
            case ISOLATED_MEMBER_STAYS ->
                then(Kind.ISOLATE, 1, 0, 2_000, 150)
                        .then(Kind.DETACH, 1, 2_000, 4_000)
                        .lastingLong();
            case MEMBER_OF_LIVE_INSTANCE_STAYS ->
                then(Kind.LOSE_DISK, 1, 0, 3_000, 1, 40).with(Option.DATA_DIRECTORY_UNKNOWN);
            case QUORUM_AFTER_REMOVAL ->
                then(Kind.FREEZE_ETCD, 1, 0, 2_000, 40)
                        .then(Kind.INTERRUPT, 2, 3_000, 8_000)
                        .amidOtherFaults()
                        .caughtBy("QuorumIsKept")
                        .alsoWithout(Guard.PROBE_BEFORE_CHANGE);
            case FOREIGN_MEMBER_STAYS ->
                then(Kind.OPERATOR_HOST, 0, 0, 2_000, 5, 8).lastingLong();
            case COPIED_DATA_NEVER_STARTS -> then(Kind.COPY_DISK, 1, 0, 5_000);
            case VOTER_STAYS_UNTIL_REPLACED -> then(Kind.REFRESH, 1, 0, 5_000).with(Option.HOOKS);
            case SHUTDOWN_WAITS_FOR_SNAPSHOT, SHUTDOWN_STOPS_ETCD ->
                then(Kind.SHUT_DOWN, 0, 20_000, 25_000, 40).with(Option.HOOKS, Option.SNAPSHOTS);
            case ONE_ROOT_VOLUME_AT_A_TIME ->
                then(Kind.REPLACE_ROOT_VOLUMES, 0, 40_000, 60_000).with(Option.HOOKS);
            case NEEDED_DATA_STAYS ->
                then(Kind.POWER_CUT_AND_RETIRE, 0, 0, 5_000, 1, 40).with(Option.HOOKS);
            case TERMINATE_HOOK_IS_EXTENDED ->
                then(Kind.FREEZE_ETCD, 0, 0, 1, 150)
                        .then(Kind.RETIRE, 0, 1, 5_000)
                        .nodes(1)
                        .with(Option.HOOKS)
                        .lastingLong();
            case NO_FORMING_WHILE_INSTANCE_LEAVES ->
                then(Kind.RETIRE, 0, 0, 1)
                        .etcdKeepsCrashing()
                        .nodes(1)
                        .with(Option.HOOKS, Option.ONE_SHOT)
                        .alsoWithout(Guard.ONLY_FOUNDERS_FORM);
            case GROUP_LOSS_IS_CONFIRMED ->
                then(Kind.SCALE_OUT, 0, 0, 1, 2)
                        .then(Kind.AWS_ANSWERS_IN_PART, 0, 2_000, 8_000, 30, 40)
                        .then(Kind.REBOOT, 1, 2_000, 8_000)
                        .nodes(5);
            case LEARNER_HAS_CAUGHT_UP ->
                then(Kind.SCALE_OUT, 0, 0, 1, 2)
                        .then(Kind.FREEZE_ETCD, 3, 6_000, 12_000, 40)
                        .alsoWithout(Guard.ETCD_CHECKS_LEARNER);
            case QUORUM_DURING_URL_CHANGE ->
                then(Kind.FREEZE_ETCD, 1, 0, 2_000, 40)
                        .then(Kind.READDRESS, 2, 3_000, 5_000)
                        .alsoWithout(Guard.PROBE_BEFORE_CHANGE);
            case ONE_NODE_ACTS -> then(Kind.SCALE_OUT, 0, 0, 1, 2);
            case PROBE_BEFORE_CHANGE ->
                then(Kind.PAUSE_IN_CHANGE, 1, 0, 1, 7, 13)
                        .then(Kind.INTERRUPT, 1, 1, 2)
                        .then(Kind.FREEZE_ETCD, 2, 500, 12_000, 40);
            case NO_CHANGE_AFTER_PAUSE ->
                then(Kind.PAUSE_IN_CHANGE, 1, 0, 1, 8, 40)
                        .then(Kind.INTERRUPT, 1, 1, 2)
                        .then(Kind.FREEZE_ETCD, 2, 500, 12_000, 40);
            case BAD_DATA_IS_REBUILT ->
                then(Kind.DAMAGE, 1, 0, 5_000)
                        .then(Kind.DIVERGE, 2, 0, 5_000)
                        .nodes(5)
                        .caughtBy("ConvergesInTheEnd");
            case REBUILD_NEEDS_SAFE_REST ->
                then(Kind.FREEZE_ETCD, 0, 20_000, 21_000, 150)
                        .then(Kind.DIVERGE, 1, 21_000, 25_000)
                        .nodes(5)
                        .lastingLong()
                        .caughtBy("RebuildLeavesASafeRest");
            case SHORT_LOG_WAITS_FOR_QUORUM ->
                then(Kind.LOSE_LOG_END, 1, 0, 5_000, 31).caughtBy("NoWriteIsLost");
            case SHORT_LOG_IS_NO_PROOF ->
                then(Kind.LOG_WRITE_HANGS, 1, 0, 5_000, 2).caughtBy("GoodDataIsNeverGivenUp");
            case OTHER_CAUSE_IS_NO_DAMAGE, JUDGE_HAS_THE_CLUSTERS_VERSION ->
                then(Kind.BREAK_SETUP, 1, 0, 5_000, 31, 32).caughtBy("GoodDataIsNeverGivenUp");
            case STOPPED_MEMBER_STAYS ->
                then(Kind.MOVE_DATA_AWAY, 1, 0, 5_000, 30, 31).caughtBy("StoppedMemberStays");
            case REBUILDS_ARE_LIMITED ->
                then(Kind.DAMAGE, 1, 0, 1).then(Kind.DAMAGE, 1, 60_000, 60_001).then(Kind.DAMAGE, 1, 120_000, 120_001);
            case DAMAGED_DATA_TAGS_THE_GROUP ->
                then(Kind.DAMAGE, 0, 0, 5_000)
                        .then(Kind.REMOVE_TAG, 0, 0, 1)
                        .then(Kind.SCALE_OUT, 0, 20_000, 25_000)
                        .nodes(1)
                        .with(Option.ONE_SHOT);
            case REBUILD_NEEDS_PROOF -> then(Kind.DIVERGE, 1, 0, 5_000);
            case COMPARISON_BEFORE_VOTE, DISPUTED_LEARNER_WAITS ->
                then(Kind.DIVERGE_AND_DAMAGE, 0, 0, 5_000).caughtBy("NoCopyOfDisputedDataVotes");
            case COPY_IS_NO_WITNESS ->
                then(Kind.COPY_WRONG_LEADER, 0, 20_000, 25_000, 5).lastingLong().caughtBy("GoodDataIsNeverGivenUp");
            case LATE_FOUNDER_VOTES_ONCE ->
                afterLaunch(Kind.LOSE_LATE_FOUNDER, 2, 4_000, 4_001, 40, 40)
                        .lastingLong()
                        .caughtBy("NoWriteIsLost");
            case SURVIVORS_LOG_COUNTS ->
                then(Kind.LOSE_MAJORITY_AFTER_WRITE, 0, 30_000, 40_000)
                        .with(Option.HOOKS, Option.SNAPSHOTS, Option.RECORDING)
                        .caughtBy("LossCostsSeconds");
            case DISPUTED_VOTER_STAYS ->
                then(Kind.DIVERGE, 0, 0, 1, 1)
                        .then(Kind.RETIRE_AND_SCALE_IN, 1, 20_000, 25_000)
                        .nodes(2)
                        .with(Option.HOOKS)
                        .caughtBy("NoVoterLeavesAnUndecidedDispute");
            case COPY_OF_DISPUTED_DATA_IS_LEARNER ->
                then(Kind.DIVERGE, 0, 0, 1)
                        .then(Kind.SCALE_OUT, 0, 10_000, 15_000, 2)
                        .nodes(2)
                        .with(Option.ONE_SHOT)
                        .caughtBy("NoCopyOfDisputedDataVotes");
            case REVISIONS_ARE_COMPARED ->
                then(Kind.SKIP_REVISIONS, 1, 20_000, 25_000).caughtBy("ConvergesInTheEnd");
            case STORED_HASH_IS_RECOGNIZED ->
                then(Kind.DIVERGE_AFTER_COMPACT_ZERO, 1, 20_000, 25_000).caughtBy("StatusNamesTheCause");
            case FORCED_START_EVICTS_NOBODY ->
                then(Kind.FORGET_FORCE_NEW_CLUSTER, 1, 20_000, 25_000, 6).caughtBy("NoWriteIsLost");
            case ONLY_FOUNDERS_FORM ->
                then(Kind.REPLACE_BESIDE_REBOOT, 0, 20_000, 25_000, 100)
                        .with(Option.ONE_SHOT)
                        .lastingLong()
                        .caughtBy("OneCluster");
            case FOUNDERS_FORM_ONCE ->
                then(Kind.WIPE_BESIDE_REBOOT, 0, 20_000, 25_000, 100)
                        .with(Option.ONE_SHOT)
                        .lastingLong()
                        .caughtBy("NoWriteIsLost");
            case FORCED_START_NEEDS_A_READING ->
                then(Kind.FORGET_FORCE_NEW_CLUSTER, 1, 20_000, 21_000, 30)
                        .then(Kind.FAIL_LOCAL_READ, 1, 45_000, 45_001, LocalReadFault.UNIT_FAILS.amount())
                        .caughtBy("NoWriteIsLost");
            case FORCED_START_IS_REMEMBERED ->
                then(Kind.FORGET_FORCE_NEW_CLUSTER, 1, 20_000, 21_000, 6)
                        .then(Kind.FREEZE_ETCD, 0, 45_000, 45_001, 20)
                        .then(Kind.FREEZE_ETCD, 2, 45_000, 45_001, 20)
                        .caughtBy("NoWriteIsLost");
            case VOTER_STAYS_BESIDE_FAILING_VOTER ->
                then(Kind.CRASH_IN_TURN, 1, 20_000, 25_000, 30)
                        .lastingLong()
                        .with(Option.HOOKS)
                        .caughtBy("NoStepHasCostTheQuorum");
            case UNSTABLE_LEARNER_WAITS ->
                then(Kind.SCALE_OUT, 0, 0, 1)
                        .then(Kind.FLAP_ETCD, 1, 5_000, 25_000, 40)
                        .nodes(1)
                        .lastingLong()
                        .caughtBy("NoStepHasCostTheQuorum");
            case NEW_MEMBER_IS_REACHED ->
                then(Kind.REPLACE_BEHIND_FIREWALL, 1, 20_000, 25_000, 25)
                        .lastingLong()
                        .with(Option.HOOKS)
                        .caughtBy("UnreachableMemberStaysOut");
            case QUOTA_FITS_THE_DATABASE ->
                then(Kind.LAUNCH_WITH_SMALL_QUOTA, 1, 20_000, 25_000, 6).caughtBy("NoStartStopsWrites");
            case SECOND_CLUSTER_STAYS_DOWN ->
                then(Kind.RESTORE_BY_HAND, 1, 20_000, 25_000)
                        .alsoWithout(Guard.DISPUTED_DATA_STAYS_DOWN)
                        .caughtBy("NoSecondClusterServes");
            case DISPUTED_DATA_STAYS_DOWN ->
                then(Kind.RESTORE_BY_HAND, 1, 20_000, 21_000)
                        .then(Kind.REBOOT_OTHERS, 1, 35_000, 36_000, 30)
                        .caughtBy("NoSecondClusterServes");
            case SECOND_CLUSTER_IS_STOPPED ->
                then(Kind.IGNORE_PEERS_FILE, 1, 20_000, 25_000).caughtBy("NoSecondClusterServes");
            case PAUSE_KEEPS_MEMBERS -> pausedBefore(Kind.TERMINATE).caughtBy("PauseIsObeyed");
            case PAUSE_HOLDS_JOBS -> pausedBefore(Kind.FRAGMENT).caughtBy("PauseIsObeyed");
            case PAUSE_ENDS -> pausedBefore(Kind.TERMINATE).caughtBy("ConvergesInTheEnd");
            case RELOAD_WAITS_ONLY_FOR_ACTIONS ->
                then(Kind.STORE_HANGS, 0, 0, 20_000, 15).with(Option.RECORDING).caughtBy("RoundsGoOn");
            case SNAPSHOTS_BECOME_DUE -> with(Option.SNAPSHOTS).caughtBy("BackupCatchesUp");
            case SOME_NODE_RECORDS -> with(Option.RECORDING).caughtBy("ServingClusterHasBackup");
            case RIVALS_ARE_SOUGHT_ONLY_AFTER_SAVING -> with(Option.RECORDING).caughtBy("NoJobBreaks");
            case NEEDED_CHANGES_STAY -> with(Option.RECORDING).caughtBy("PruningKeepsTheWayBack");
            case DEFRAGMENTATION_NEEDS_ALL_VOTERS ->
                then(Kind.FREEZE_ETCD, 1, 0, 2_000, 40)
                        .then(Kind.FRAGMENT, 0, 10_000, 15_000)
                        .amidOtherFaults()
                        .caughtBy("DefragmentationKeepsQuorum");
            case REPLAY_ENDS_AT_THE_MOMENT, RESTORE_TAKES_THE_CHANGES ->
                with(Option.RECORDING).caughtBy("MomentsAreExact");
            case A_TIME_NEEDS_BOTH_SIDES ->
                then(Kind.BUCKET_FAILS, 0, 5_000, 10_000, 60)
                        .with(Option.RECORDING)
                        .caughtBy("MomentsAreExact");
            case LATE_CHANGES_PROVE_NO_TIME, A_PAUSED_RECORDER_PROVES_NO_TIME ->
                then(Kind.PAUSE, 0, 5_000, 10_000, 30)
                        .nodes(1)
                        .with(Option.RECORDING)
                        .lastingLong()
                        .caughtBy("MomentsAreExact");
            case A_TIME_NEEDS_BOTH_CLOCKS ->
                afterLaunch(Kind.CLOCK_JUMP, 0, 8_000, 10_000, 1, 1)
                        .nodes(1)
                        .with(Option.RECORDING)
                        .lastingLong()
                        .caughtBy("MomentsAreExact");
            case RESTORE_REFUSES_A_MISSING_FILE, UNDO_SKIPS_NO_REVISION ->
                then(Kind.LOSE_FILE, 0, 5_000, 20_000, 1, 40)
                        .then(Kind.LOSE_FILE, 0, 20_000, 45_000, 1, 40)
                        .with(Option.RECORDING)
                        .caughtBy("MomentsAreExact");
            case LATEST_TAKES_THE_CHANGES ->
                then(Kind.LOSE_ALL, 0, 30_000, 60_000)
                        .with(Option.HOOKS, Option.RECORDING)
                        .caughtBy("LossCostsSeconds");
            case SUSPECT_SNAPSHOTS_ARE_MARKED ->
                then(Kind.FREEZE_ETCD, 2, 15_000, 20_000, 40)
                        .then(Kind.DIVERGE, 0, 20_000, 50_000)
                        .with(Option.RECORDING)
                        .caughtBy("WrongSnapshotsAreMarked");
            case ROLLBACK_IS_NOTICED ->
                then(Kind.ROLL_BACK_NEEDED_DISK, 1, 10_000, 20_000, 30).caughtBy("NoWriteIsLost");
            // Without their turns, all nodes begin when the pause ends.
            case RESTORE_WAITS_FOR_ALL_NODES ->
                recoversAfter(Kind.LOSE_ALL)
                        .then(Kind.PAUSE_GROUP, 0, 25_000, 26_000, 10)
                        .alsoWithout(Guard.RECOVERY_IS_ANNOUNCED)
                        .lastingLong()
                        .caughtBy("OneRestoreFinishes");
            case RECOVERY_IS_ANNOUNCED -> recoversAfter(Kind.LOSE_ALL).caughtBy("OperatorGoesFirst");
            case RECOVERY_WAITS_FOR_PAUSE ->
                recoversAfter(Kind.LOSE_ALL)
                        .then(Kind.PAUSE_GROUP, 0, 42_000, 45_000, 20)
                        .caughtBy("OperatorGoesFirst");
            case NO_RECOVERY_IN_SHUTDOWN ->
                recoversAfter(Kind.LOSE_ALL)
                        .then(Kind.SHUT_DOWN, 0, 54_000, 59_000, 5)
                        .caughtBy("OperatorGoesFirst");
            case OPERATORS_RESTORE_GOES_FIRST ->
                recoversAfter(Kind.LOSE_ALL)
                        .then(Kind.CRASH, 2, 42_000, 42_001, 15)
                        .then(Kind.RESTORE, 0, 42_000, 44_000, 2)
                        .then(Kind.TERMINATE, 0, 49_000, 52_000)
                        .caughtBy("OperatorGoesFirst");
            case ONE_RECOVERY_AN_HOUR ->
                recoversAfter(Kind.LOSE_ALL)
                        .then(Kind.LOSE_ALL, 0, 100_000, 110_000)
                        .nodes(1)
                        .caughtBy("OneRecoveryAnHour");
            case RECOVERY_READS_ALL_MEMBERS ->
                then(Kind.SCALE_OUT, 0, 22_000, 23_000, 2)
                        .then(Kind.FREEZE_ETCD, 2, 55_000, 55_001, 120)
                        .then(Kind.DETACH, 2, 55_001, 55_002)
                        .then(Kind.LOSE_ALL, 0, 55_002, 55_003)
                        .nodes(2)
                        .with(Option.RECOVERY, Option.SNAPSHOTS)
                        .caughtBy("RecoveryLeavesNoMemberBehind");
            case DIFFERING_DATA_IS_NOT_RECOVERED ->
                onlyTheDifferingMemberSurvives().alsoWithout(Guard.VERDICT_STAYS_WITH_THE_DATA);
            case VERDICT_STAYS_WITH_THE_DATA ->
                onlyTheDifferingMemberSurvives().alsoWithout(Guard.DIFFERING_DATA_IS_NOT_RECOVERED);
            case RECOVERY_NEEDS_RECENT_DATA ->
                then(Kind.BUCKET_FAILS, 0, 20_000, 21_000, 80)
                        .then(Kind.LOSE_ALL, 0, 95_000, 100_000)
                        .nodes(1)
                        .with(Option.RECOVERY, Option.RECORDING)
                        .caughtBy("RecoveredDataIsRecent");
            case RECOVERY_KEEPS_TO_MAX_LOSS ->
                then(Kind.BUCKET_FAILS, 0, 20_000, 21_000, 1_850)
                        .then(Kind.LOSE_ALL, 0, 1_865_000, 1_870_000)
                        .nodes(1)
                        .with(Option.RECOVERY, Option.RECORDING, Option.LONG_MAX_LOSS)
                        .caughtBy("RecoveredDataIsRecent");
            case A_STOP_DATES_THE_LOSS ->
                then(Kind.STOP_MAJORITY, 0, 40_000, 41_000)
                        .nodes(1)
                        .lasting(300_000)
                        .with(Option.RECOVERY, Option.RECORDING, Option.HOOKS)
                        .caughtBy("LostClusterComesBack");
            case LAUNCH_HOOK_BLOCKS_NO_REPLACEMENT ->
                then(Kind.IMPAIR_MAJORITY, 0, 40_000, 41_000)
                        .lasting(750_000)
                        .with(Option.RECOVERY, Option.RECORDING, Option.HOOKS, Option.LONG_MAX_LOSS)
                        .caughtBy("LostClusterComesBack");
            // The job then fails at its record, because a quorum that exists has no time of loss.
            case RECOVERY_NEEDS_LOST_QUORUM ->
                then(Kind.BREAK_SETUP, 0, 20_000, 21_000, 40)
                        .nodes(1)
                        .with(Option.RECOVERY, Option.SNAPSHOTS)
                        .alsoWithout(Guard.RECOVERY_NEEDS_OWN_LIST)
                        .caughtBy("NoJobBreaks");
            case RECOVERY_NEEDS_OWN_LIST ->
                then(Kind.SCALE_TO_ONE, 1, 40_000, 45_000)
                        .then(Kind.FREEZE_ETCD, 0, 50_000, 55_000, 100)
                        .nodes(2)
                        .lastingLong()
                        .with(Option.RECOVERY, Option.SNAPSHOTS, Option.HOOKS)
                        .caughtBy("OnlyATerminatedClusterIsRecovered");
            case SHUTTING_DOWN_IS_NOT_LOST ->
                then(Kind.LOSE_MAJORITY_SLOWLY, 0, 20_000, 21_000, 90)
                        .lastingLong()
                        .with(Option.RECOVERY, Option.SNAPSHOTS)
                        .caughtBy("OnlyATerminatedClusterIsRecovered");
            case A_SIGN_NEEDS_ITS_REVISION ->
                then(Kind.LOSE_ALL, 0, 45_000, 55_000)
                        .nodes(1)
                        .with(Option.RECOVERY, Option.SNAPSHOTS)
                        .caughtBy("OnlyTheStatedSecondsAreLost");
            case LOST_CLUSTER_IS_RECOVERED ->
                recoversAfter(Kind.LOSE_ALL).nodes(1).caughtBy("LostClusterComesBack");
            case QUORUM_AFTER_PROMOTION, ETCD_CHECKS_LEARNER ->
                throw new IllegalArgumentException("MutantsTest excludes " + guard);
        };
    }

    /** Adds a fault. Its time, in milliseconds, and its amount are drawn from the ranges. */
    private Mutant afterLaunch(Kind kind, int who, long from, long to, int least, int most) {
        faults.add(random -> new Step(random.nextLong(from, to), kind, who, random.nextInt(least, most + 1)));
        lastFault = Math.max(lastFault, to);
        return this;
    }

    /** Adds a fault whose time counts from when the cluster has formed. */
    private Mutant then(Kind kind, int who, long from, long to, int least, int most) {
        return afterLaunch(kind, who, FORMED + from, FORMED + to, least, most);
    }

    private Mutant then(Kind kind, int who, long from, long to, int amount) {
        return then(kind, who, from, to, amount, amount);
    }

    private Mutant then(Kind kind, int who, long from, long to) {
        return then(kind, who, from, to, 1);
    }

    private Mutant recoversAfter(Kind loss) {
        return then(loss, 0, 29_000, 30_000).with(Option.RECOVERY, Option.RECORDING);
    }

    private Mutant pausedBefore(Kind kind) {
        return then(Kind.PAUSE_GROUP, 0, 0, 1, 40).then(kind, 1, 10_000, 15_000);
    }

    private Mutant onlyTheDifferingMemberSurvives() {
        return pausedBefore(Kind.DIVERGE)
                .then(Kind.LOSE_MAJORITY, 1, 140_000, 150_000, 2)
                .with(Option.RECOVERY, Option.SNAPSHOTS)
                .caughtBy("NoDifferingDataIsRecovered");
    }

    private Mutant etcdKeepsCrashing() {
        for (long at = 0; at < 20_000; at += 100) {
            then(Kind.KILL_ETCD, 0, at, at + 1);
        }
        return this;
    }

    /** There is always a recent fault, but it costs no voter, and so it must excuse no loss of the quorum. */
    private Mutant amidOtherFaults() {
        for (long at = 0; at < 45_000; at += 3_000) {
            then(Kind.DIVERGE, 0, at, at + 1);
        }
        return this;
    }

    /** Also switches off a second guard that prevents the same violation. */
    private Mutant alsoWithout(Guard... guards) {
        alsoOff = Set.of(guards);
        return this;
    }

    private Mutant with(Option... chosen) {
        options = Set.of(chosen);
        return this;
    }

    private Mutant caughtBy(String invariant) {
        expected = found -> found.invariant.equals(invariant);
        return this;
    }

    private Mutant lastingLong() {
        return lasting(150_000);
    }

    private Mutant lasting(long millis) {
        lasting = millis;
        return this;
    }

    private Mutant nodes(int count) {
        nodes = count;
        return this;
    }
}
