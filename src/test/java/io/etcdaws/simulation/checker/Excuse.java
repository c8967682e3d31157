package io.etcdaws.simulation.checker;

import java.util.Optional;

/**
 * A reason to let a broken promise pass. An invariant first finds that its promise is broken, and only then asks
 * {@code Simulation#excuses}. Each constant names the section of docs/limits.md that tells operators about it.
 */
public enum Excuse {
    /** A write had not reached the recorder at the requested time. See "Going back to a moment". */
    WRITE_IN_TRANSIT,
    /** The clocks of the node and the store were wrong in the same direction. See "Going back to a moment". */
    BOTH_CLOCKS_WRONG,
    /** Wrong values were restored before any node had the time to prove them wrong. See "Going back to a moment". */
    WRONG_VALUES_RESTORED,
    /** The cluster lost writes, and used their revisions again. See "Going back to a moment". */
    REVISIONS_REUSED,
    /** The clock that dates the signs of life was wrong, by enough to explain the error of an automatic recovery. See "Going back to a moment". */
    WRONG_CLOCK_OF_SIGNS,
    /** The store's clock jumped, so a file looked older than it was. See "Going back to a moment". */
    PRUNED_EARLY,
    /** The cluster was lost within an interval of its first snapshot, before the recording began. See "Going back to a moment". */
    FIRST_SNAPSHOT_TOO_RECENT,
    /** A fact that the action depends on changed in the seconds after the observation. See "What a node cannot know". */
    RECENT_CHANGE,
    /** A member seemed to be down, because its answer was lost or late. See "What a node cannot know". */
    LOST_PROBE,
    /** The members changed while a joining node repeated a call to EC2, so etcd refused its peers file once. See "What a node cannot know". */
    CHANGE_DURING_LOOK_UP,
    /** The process was frozen after its last check. See "What a node cannot know". */
    PAUSED_PROGRAM,
    /** A pause ended early on a node whose clock was ahead. See "What a node cannot know". */
    PAUSE_ENDS_EARLY,
    /** An outdated or wrong answer from AWS hid an instance, its state, or the tag. See "What a node cannot know". */
    WRONG_AWS_ANSWER,
    /** Several instances disappeared while the program reloaded or restarted. See "What a node cannot know". */
    LOSS_DURING_RELOAD,
    /** A node got no answer from AWS in time, and started the data of a replaced cluster. See "Restores". */
    AWS_UNREACHABLE,
    /** The other nodes accepted a write after the group was tagged by a restore with {@code --replace} that could not read them. See "Restores". */
    WRITE_DURING_RESTORE,
    /** The program could not read etcd's data directory. See "Disks and copies". */
    UNKNOWN_DATA_DIRECTORY,
    /** etcd started without one-shot mode. See "Disks and copies". */
    START_WITHOUT_ONCE,
    /** Nothing maintained the members and the tag between the starts of etcd. See "Without periodic mode". */
    NO_PERIODIC_MODE,
    /** The instance was detached, or in the warm pool. See "What a node cannot know". */
    OUTSIDE_THE_GROUP,
    /** Most voters lost their data. See "What needs an operator". */
    MAJORITY_LOST,
    /** A volume was rolled back, and the noted log entry could not reveal that. See "Disks and copies". */
    ROLLED_BACK_DISK,
    /** A good member with a short log waited while other members failed. See "Damage". */
    SHORT_LOG,
    /** An operator had renamed the data, so the program ignored it. See "Move data away". */
    DATA_MOVED_AWAY,
    /** A disk was copied before the program had run on it. See "Disks and copies". */
    UNRECOGNISED_COPY,
    /** An empty cluster formed in an untagged group, with the ids of the old one. See "Without periodic mode". */
    SAME_IDS_AGAIN,
    /** A member lost its disk before the cluster listed it as started. See "What needs an operator". */
    LISTED_AS_UNSTARTED,
    /** Wrong values got a majority before the node with the right ones had compared its data. See "Damage". */
    WRONG_MAJORITY,
    /** The majority depends on members that joined after the last comparison that a node had the time for. See "Damage". */
    ONLY_NEW_WITNESSES,
    /** The quorum needed the vote of a member that had copied disputed values. See "Damage". */
    DISPUTED_VOTE_NEEDED,
    /** The voters have different values, and none of the values has a majority. See "What needs an operator". */
    NO_SAFE_REBUILD,
    /** Only a member outside the group had the right data, so no backup was made. See "What needs an operator". */
    ONLY_WRONG_DATA,
    /** The node with bad data was already rebuilt twice. See "What needs an operator". */
    REBUILT_TWICE,
    /** A cluster formed in an untagged group, beside data that could not start. See "Forming and growing". */
    UNTAGGED_DAMAGE,
    /** The program was down, or got no correct answer, for nearly the whole timeout of the terminate hook. See "Shutdowns". */
    HOOK_NOT_EXTENDED,
    /** The capacity was raised again during a shutdown. See "Shutdowns". */
    SHUTDOWN_CALLED_OFF,
    /** During the shutdown, the tag named a restore or another cluster. See "Shutdowns". */
    SHUTDOWN_OF_OTHER_CLUSTER,
    /** The store lost the last snapshot after it had accepted it. See "Shutdowns". */
    LAST_SNAPSHOT_DELETED,
    /** AWS refused the tag, so etcd ran on, and its last writes are only on the disks of the warm pool. See "Shutdowns". */
    WARM_POOL_WITHOUT_TAG,
    /** Instances were replaced before the new cluster had its tag. See "Forming and growing". */
    YOUNG_CLUSTER,
    /** Most first nodes of a cluster were gone, or had started with different lists. See "What needs an operator". */
    FOUNDERS_GONE,
    /** A node had seen a cluster whose members are all gone. See "What needs an operator". */
    SEEN_CLUSTER_GONE,
    /** Too few voters were left to correct a member's address. See "What needs an operator". */
    OLD_ADDRESS,
    /** A node with copied data waited for an operator. See "What needs an operator". */
    COPY_STAYS_DOWN,
    /** A node with the data of another cluster waited for an operator. See "What needs an operator". */
    DATA_OF_OTHER_CLUSTER,
    /** An operator gave up one of two clusters, and the other was stopped. See "What needs an operator". */
    ONE_OF_TWO_GIVEN_UP,
    /** A cluster that an operator gave up served again before its replacement had formed. See "What needs an operator". */
    GIVEN_UP_CLUSTER_RETURNS,
    /** A full database refused the lock for membership changes. See "Nodes and network". */
    FULL_DATABASE,
    /** EC2 did not know the instance, and the leader could not reach its member. See "What a node cannot know". */
    UNKNOWN_TO_EC2,
    /** A dead member had both a DNS name and a custom name. See "What needs an operator". */
    MEMBER_WITH_DNS_NAME,
    /** A spot instance left the cluster just when another was released for a new root volume. See "What a node cannot know". */
    INTERRUPTED_AT_ROOT_VOLUME,
    /** The group was too small to replace a root volume and keep its quorum. See "What needs an operator". */
    TOO_FEW_FOR_ROOT_VOLUME;

    public Optional<Excuse> when(boolean applies) {
        return applies ? Optional.of(this) : Optional.empty();
    }
}
