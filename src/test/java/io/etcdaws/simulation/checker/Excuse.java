package io.etcdaws.simulation.checker;

import java.util.Optional;

/**
 * A reason to let a broken promise pass. An invariant first finds that its promise is broken, and only then asks
 * {@code Simulation#excuses}. If operators can act on a limit, its constant names their section of docs/reference/limits.md. The other
 * limits are described only here.
 */
public enum Excuse {
    /**
     * A write takes up to 3 seconds to reach the recorder, and had not reached it at the requested time. See "Going back to a
     * moment".
     */
    WRITE_IN_TRANSIT,
    /**
     * The clocks of the node and the store were wrong in the same direction. If the store is a local directory, both use the same
     * clock. See "Going back to a moment".
     */
    BOTH_CLOCKS_WRONG,
    /**
     * Wrong values were restored before any node had the time to prove them wrong. See "Going back to a moment".
     */
    WRONG_VALUES_RESTORED,
    /** The cluster lost writes, and used their revisions again. See "Going back to a moment". */
    REVISIONS_REUSED,
    /**
     * The clock that dates the signs of life was wrong, by enough to explain the error of an automatic recovery. That is the
     * store's clock, or the node's if there is no backup. The stated times and the limit of one hour are wrong by as much, and
     * the data can be older than a minute. Operators cannot prevent it.
     */
    WRONG_CLOCK_OF_SIGNS,
    /**
     * The store's clock jumped, so a file looked older than it was. A jump back can delete recorded changes too early, and a jump
     * of a day forward a suspect snapshot. Operators cannot prevent it.
     */
    PRUNED_EARLY,
    /**
     * A fact that the action depends on changed in the seconds after the observation. For example, if a restore is cancelled just
     * after a node has read its tag, that node still sets its data aside. The data remains in {@code member.old-DATE}. Operators
     * cannot prevent it.
     */
    RECENT_CHANGE,
    /** A member seemed to be down, because its answer was lost or late. Operators cannot prevent it. */
    LOST_PROBE,
    /**
     * The members changed while a joining node repeated a call to EC2, so etcd refused its peers file once. The next start writes
     * a new file. Operators cannot prevent it.
     */
    CHANGE_DURING_LOOK_UP,
    /** The process was frozen after its last check, so it continued with an old view. Operators cannot prevent it. */
    PAUSED_PROGRAM,
    /** A pause ended early on a node whose clock was ahead. See "Nodes and network". */
    PAUSE_ENDS_EARLY,
    /**
     * An outdated or wrong answer from AWS hid an instance, its state, or the tag. In a cluster that had no tag yet, a node can
     * then overwrite the tag of a restore, while another node still sets its data aside for that restore. Operators cannot
     * prevent it.
     */
    WRONG_AWS_ANSWER,
    /**
     * Several instances disappeared while the program reloaded or restarted, so it did not wait for EC2 to confirm the loss.
     * Operators cannot prevent it.
     */
    LOSS_DURING_RELOAD,
    /**
     * A node got no answer from AWS within 3 seconds, and started the data of a replaced cluster. If a majority of the old
     * members start like this, they accept writes. Those writes later remain only in {@code member.old-DATE}. Operators cannot
     * prevent it.
     */
    AWS_UNREACHABLE,
    /** The other nodes accepted a write after the group was tagged by a restore with {@code --replace} that could not read them. See "Restores". */
    WRITE_DURING_RESTORE,
    /** The program could not read etcd's data directory. See "Disks and copies". */
    UNKNOWN_DATA_DIRECTORY,
    /**
     * etcd started without one-shot mode. A node with wrong values then removes its member, but does not join again. See "Disks
     * and copies".
     */
    START_WITHOUT_ONCE,
    /** Nothing maintained the members between the starts of etcd. See "Without periodic mode". */
    NO_PERIODIC_MODE,
    /**
     * The instance was detached, or in the warm pool. Nodes do not see its data, and neither repair nor promote its member. See
     * "Restores".
     */
    OUTSIDE_THE_GROUP,
    /** Most voters lost their data. See "What needs an operator". */
    MAJORITY_LOST,
    /**
     * A volume was rolled back, and neither the noted log entry nor the mark could reveal that. The volume lacks only the writes of the
     * last 2 seconds, or of a time when periodic mode did not run. See "Disks and copies".
     */
    ROLLED_BACK_DISK,
    /**
     * A good member with a short log waited while other members failed, which can require a restore. It needs AWS to find the
     * others, also after a power failure. Operators cannot prevent it.
     */
    SHORT_LOG,
    /** An operator had renamed the data, so the program ignored it. See "Disks and copies". */
    DATA_MOVED_AWAY,
    /** A disk was copied before the program had run on it. See "Disks and copies". */
    UNRECOGNISED_COPY,
    /** An empty cluster formed with the ids of the old one, because its founders could not know that they had run. See "What a start cannot know". */
    SAME_IDS_AGAIN,
    /** A member lost its disk before the cluster listed it as started. See "What needs an operator". */
    LISTED_AS_UNSTARTED,
    /** A member received the database of a leader with wrong values, and its etcd restarted before any node could see that. See "Damage". */
    COPY_BEFORE_RESTART,
    /** The quorum needed the vote of a member that had copied disputed values. See "Damage". */
    DISPUTED_VOTE_NEEDED,
    /** The voters have different values, and none of the values has a majority of witnesses. See "What needs an operator". */
    NO_SAFE_REBUILD,
    /** Only a member outside the group had the right data, so no backup was made. See "What needs an operator". */
    ONLY_WRONG_DATA,
    /** The node with bad data was already rebuilt twice. See "What needs an operator". */
    REBUILT_TWICE,
    /**
     * A cluster formed in an untagged group, beside data that was too damaged to start. A node that proves such damage writes the
     * tag, but that can be too late. See "Forming and growing".
     */
    UNTAGGED_DAMAGE,
    /**
     * The program has never seen its member vote while AWS answered, so it has not kept the data volume. It was then down for nearly the whole
     * timeout of the terminate hook. See "What can cost data".
     */
    VOLUME_NEVER_KEPT,
    /** The capacity was raised again during a shutdown. See "Shutdowns". */
    SHUTDOWN_CALLED_OFF,
    /** During the shutdown, the tag named a restore or another cluster, so the last snapshot may be missing. See "Shutdowns". */
    SHUTDOWN_OF_OTHER_CLUSTER,
    /** The group was created again, and its store had lost each sign of the first restore. See "Restores". */
    FIRST_RESTORE_FORGOTTEN,
    /** The store lost the last snapshot after it had accepted it. See "Shutdowns". */
    LAST_SNAPSHOT_DELETED,
    /** AWS refused the tag, so etcd ran on, and its last writes are only on the disks of the warm pool. See "Shutdowns". */
    WARM_POOL_WITHOUT_TAG,
    /** Instances were replaced before the new cluster had its tag. See "Forming and growing". */
    YOUNG_CLUSTER,
    /** Too few founders of a cluster were left for a quorum, or they had started with different lists. See "What needs an operator". */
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
    /**
     * A full database refused the lock for membership changes, so two nodes could change the members at the same time. Operators
     * cannot prevent it.
     */
    FULL_DATABASE,
    /**
     * EC2 did not know the instance, and the leader could not reach its member. The member is then removed, even if it still
     * runs. Operators cannot prevent it.
     */
    UNKNOWN_TO_EC2,
    /** A dead member had both a DNS name and a custom name. See "What needs an operator". */
    MEMBER_WITH_DNS_NAME,
    /**
     * A spot instance left the cluster just when another was released for a new root volume. A node does not know the spot
     * notices of other instances. See "Forming and growing".
     */
    INTERRUPTED_AT_ROOT_VOLUME,
    /**
     * A removal or a vote cost the quorum only through a later failure of a member that had given no warning: its etcd had not crashed recently,
     * and the node had not seen it stall. Operators cannot prevent it.
     */
    UNFORESEEN_FAILURE,
    /**
     * A member was removed because its instance was stopped, parked or outside the group, or was terminating while etcd stayed down for minutes. Its
     * etcd could have run again later, and would then have saved the quorum. Operators cannot prevent it.
     */
    UNFORESEEN_RETURN,
    /**
     * A voter left before its successor, because no hook could hold its instance. A node does not know which other instances end with it, so a
     * longer stay could have cost the cluster. See "Forming and growing".
     */
    INSTANCE_NOT_HELD,
    /** With {@code membership.join-as = voter}, or if no node runs periodic mode, a member gets its vote before its etcd has run. See "Forming and growing". */
    JOIN_AS_VOTER,
    /** The group was too small to replace a root volume and keep its quorum. See "What needs an operator". */
    TOO_FEW_FOR_ROOT_VOLUME;

    public Optional<Excuse> when(boolean applies) {
        return applies ? Optional.of(this) : Optional.empty();
    }
}
