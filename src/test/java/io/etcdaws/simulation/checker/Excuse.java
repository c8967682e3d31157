package io.etcdaws.simulation.checker;

import java.util.Optional;

/**
 * A reason to let a broken promise pass. An invariant first finds that its promise is broken, and only then asks
 * {@code Simulation#excuses}. Each constant has one sentence in docs/limits.md.
 */
public enum Excuse {
    WRITE_IN_TRANSIT,
    BOTH_CLOCKS_WRONG,
    WRONG_VALUES_RESTORED,
    REVISIONS_REUSED,
    PRUNED_EARLY,
    RECENT_CHANGE,
    LOST_PROBE,
    PAUSED_PROGRAM,
    PAUSE_ENDS_EARLY,
    WRONG_AWS_ANSWER,
    LOSS_DURING_RELOAD,
    AWS_UNREACHABLE,
    UNKNOWN_DATA_DIRECTORY,
    START_WITHOUT_ONCE,
    NO_PERIODIC_MODE,
    OUTSIDE_THE_GROUP,
    MAJORITY_LOST,
    ROLLED_BACK_DISK,
    SHORT_LOG,
    DATA_MOVED_AWAY,
    UNRECOGNISED_COPY,
    SAME_IDS_AGAIN,
    LISTED_AS_UNSTARTED,
    WRONG_MAJORITY,
    ONLY_NEW_WITNESSES,
    DISPUTED_VOTE_NEEDED,
    NO_SAFE_REBUILD,
    ONLY_WRONG_DATA,
    REBUILT_TWICE,
    UNTAGGED_DAMAGE,
    HOOK_NOT_EXTENDED,
    SHUTDOWN_CALLED_OFF,
    SHUTDOWN_OF_OTHER_CLUSTER,
    YOUNG_CLUSTER,
    FOUNDERS_GONE,
    SEEN_CLUSTER_GONE,
    OLD_ADDRESS,
    COPY_STAYS_DOWN,
    DATA_OF_OTHER_CLUSTER,
    ONE_OF_TWO_GIVEN_UP,
    FULL_DATABASE,
    UNKNOWN_TO_EC2,
    MEMBER_WITH_DNS_NAME,
    TOO_FEW_FOR_ROOT_VOLUME;

    public Optional<Excuse> when(boolean applies) {
        return applies ? Optional.of(this) : Optional.empty();
    }
}
