package io.etcdaws.simulation;

/**
 * A fault or other external action on the group.
 *
 * @param at the time, in milliseconds since the beginning
 * @param kind the action
 * @param who the index of the machine, modulo the number of machines
 * @param amount a duration in seconds or a count, depending on the kind
 */
public record Step(long at, Kind kind, int who, int amount) {
    public enum Kind {
        /** The program crashes, and is started again after that many seconds. */
        CRASH,
        /** The program crashes at one of its next calls, and is started again. */
        CRASH_AT_CALL,
        /** The program is stopped by a signal, or paused by its virtual machine, for that many seconds. */
        PAUSE,
        /** The program is paused at one of the calls of its next membership change, for that many seconds. */
        PAUSE_IN_CHANGE,
        /** The whole machine is paused for that many seconds, with etcd and the program. */
        PAUSE_MACHINE,
        /**
         * The wall clock jumps forward or back by that many minutes. If the amount is odd, the program also crashes.
         */
        CLOCK_JUMP,
        /** A second copy of the program is started on the machine. */
        TWIN,
        /** etcd is killed, and started again. */
        KILL_ETCD,
        /** etcd is stopped by a signal for that many seconds. */
        FREEZE_ETCD,
        /** The machine loses its disk and reboots. */
        LOSE_DISK,
        /** The machine reboots. */
        REBOOT,
        /** All machines of the group lose power and reboot with their disks. */
        POWER_CUT,
        /** All machines lose power; as soon as they boot, the group takes all of them out of service. */
        POWER_CUT_AND_RETIRE,
        /**
         * The machine gets a copy of the disk of another one, as from an image or a snapshot of its volume, and boots.
         */
        COPY_DISK,
        /** The machine's disk is rolled back by that many seconds, and the machine boots. */
        ROLL_BACK_DISK,
        /** EC2 terminates the instance. */
        TERMINATE,
        /** EC2 stops the instance while the group is suspended, and starts it again after that many seconds. */
        STOP,
        /** The group takes the instance out of service, as in scaling in or rebalancing, and launches another. */
        RETIRE,
        /** The group takes one instance after the other out of service. */
        REFRESH,
        /** The desired capacity increases. */
        SCALE_OUT,
        /** The desired capacity decreases. */
        SCALE_IN,
        /** The instance goes to standby for that many seconds. If that is odd, the desired capacity is lowered meanwhile. */
        STANDBY,
        /** The instance is detached from the group. */
        DETACH,
        /** The machine is isolated for that many seconds. If their number is odd, the network still accepts connections. */
        ISOLATE,
        /** Packets from the machine to one other machine are dropped. */
        CUT_ONE_WAY,
        /** Some messages to etcd are lost. */
        LOSE_MESSAGES,
        /** Some messages to etcd take seconds. */
        SLOW_MESSAGES,
        /** Some calls to AWS fail. */
        AWS_FAILS,
        /** AWS answers without some of the instances. */
        AWS_ANSWERS_IN_PART,
        /** AWS gives stale answers. */
        AWS_LAGS,
        /** The peers file cannot be written for that many seconds. */
        FULL_DISK,
        /** An operator removes a live member. */
        OPERATOR_REMOVES,
        /** An operator adds a member at an unused address. */
        OPERATOR_ADDS,
        /** An operator adds a voter outside AWS. It goes down after that many seconds, until all faults stop. */
        OPERATOR_HOST,
        /**
         * Like {@link #OPERATOR_HOST}, but named like an instance that EC2 does not know. Later its etcd hangs for 8
         * seconds.
         */
        UNKNOWN_INSTANCE,
        /**
         * An operator runs etcd on a machine without data until all faults stop. If the amount is odd and a cluster
         * serves, it forms a separate cluster of one. Otherwise it waits with a list that no other node has.
         */
        STRAY_ETCD,
        /** AWS gives one instance the address of another. */
        AWS_MIXES_ADDRESSES,
        /** EC2 interrupts a spot instance. */
        INTERRUPT,
        /** EC2 recommends rebalancing. The group launches a replacement first. */
        REBALANCE,
        /** The machine gets another address. */
        READDRESS,
        /**
         * An operator restores a snapshot on the machine; if the amount is odd, even in place of a cluster that serves.
         * Half of those go back to a random moment. Above 25, the command is killed at a random step.
         */
        RESTORE,
        /**
         * All other machines lose their disks, and an operator leaves {@code --force-empty-cluster} in the unit of one.
         * This machine returns with its data after that many seconds.
         */
        GIVE_UP,
        /** etcd's database is full for that many seconds, so etcd grants no lock. */
        FULL_DATABASE,
        /**
         * EC2 interrupts this spot instance and, if the amount is odd, the next one. With Capacity Rebalancing, the group also takes
         * them out of service. They end after two minutes.
         */
        INTERRUPT_AND_RETIRE,
        /** The desired capacity drops to 1. */
        SCALE_TO_ONE,
        /** The desired capacity is 0 for twice that many seconds. */
        SHUT_DOWN,
        /** An instance refresh replaces all root volumes. If the amount is odd, etcd's data is on them. */
        REPLACE_ROOT_VOLUMES,
        /** AWS refuses to tag the group for that many seconds. */
        TAG_REFUSED,
        /** No snapshot can be saved for that many seconds. */
        BUCKET_FAILS,
        /** etcd's files are damaged, so that it exits at every start. If 3 divides the amount, the next machine's are, too. */
        DAMAGE,
        /** A value changes in the database. If 3 divides the amount, another one changes on the next machine. */
        DIVERGE,
        /** The group takes the next instance out of service. That many seconds later, the data is damaged or, if that is odd, diverges. */
        SPOIL_DURING_REPLACEMENT,
        /** A value changes in the database, and etcd raises its alarm CORRUPT for four times that many seconds. */
        CORRUPT_ALARM,

        // One schedule in four gets one of these, when its cluster has formed.

        /** An operator replaces a member's data with {@code etcdutl snapshot restore}, and moves that data away when all faults stop. */
        RESTORE_BY_HAND,
        /** The group grows by an instance whose etcd has {@code --config-file} until all faults stop. */
        IGNORE_PEERS_FILE,
        /** An operator pauses the group for four times that many seconds. If that is odd, the pause is longer, and the operator ends it. */
        PAUSE_GROUP,
        /** A value changes on the leader, and the files of a follower are damaged. */
        DIVERGE_AND_DAMAGE,
        /** The member's revision jumps ahead. */
        SKIP_REVISIONS,
        /**
         * The machine loses power, and its log loses acknowledged entries that its database has. If the amount is odd, a minority was down during
         * these writes, all lose power, and the others that have them return that many seconds later.
         */
        LOSE_LOG_END,
        /** A follower applies an entry, and loses power before it has logged or acknowledged it. If the amount is odd, all lose power. */
        LOG_WRITE_HANGS,
        /** For that many seconds, etcd fails with sound data: a port is in use, its version is wrong, or its program is broken. */
        BREAK_SETUP,
        /** An operator stops etcd, and moves its data away for that many seconds. If that is odd, the program restarts meanwhile. */
        MOVE_DATA_AWAY,
        /** A client compacts at revision 0, and a value changes in the database. */
        DIVERGE_AFTER_COMPACT_ZERO,

        // One schedule in four gets one of these, see GroupFaults. They last four times that many seconds, or until all
        // faults stop.

        /** The instance goes to standby, and its etcd is stopped. If the amount is odd, the desired capacity is lowered meanwhile. */
        STOP_ETCD_ON_STANDBY,
        /** The instance goes to standby, which lowers the desired capacity. Then the next instance retires, and etcd is stopped on standby. */
        RETIRE_BESIDE_STANDBY,
        /** The instance is detached, and attached again. If the amount is odd, the desired capacity is lowered meanwhile. */
        DETACH_AND_ATTACH,
        /** An operator terminates the instance through the group, and lowers the desired capacity. */
        RETIRE_AND_SCALE_IN,
        /** An operator marks the instance as unhealthy. */
        MARK_UNHEALTHY,
        /** All instances are protected from scale-in, and the desired capacity decreases. */
        PROTECT_AND_SCALE_IN,
        /** The terminate hook is abandoned, and the group retains the instance. If the amount is odd, etcd and the program are stopped there. */
        RETAIN,
        /** The process Launch is suspended. EC2 terminates the instance if the amount is odd, and otherwise it retires. */
        SUSPEND_LAUNCH,
        /** The process Terminate is suspended. EC2 terminates the instance if the amount is odd, and otherwise the desired capacity decreases. */
        SUSPEND_TERMINATE,
        /** HealthCheck is suspended if the amount is odd, and otherwise ReplaceUnhealthy. EC2 terminates the instance. */
        SUSPEND_REPLACEMENT,
        /** etcd runs for 4 seconds and is down for 5, again and again. If the amount is odd, the instance also retires. */
        FLAP_ETCD,

        // One schedule in six gets one of these, see ReplacementFaults. They last as long as those of the group.
        /** The etcd on this machine and on the next one crash in turn, never at once. The instance retires, and its successor boots slowly. */
        CRASH_IN_TURN,
        /** The database is full, and the instance retires. If the amount is odd, EC2 interrupts it and the next one instead. */
        RETIRE_WHILE_FULL,
        /**
         * The instance retires, or is terminated if 3 divides the amount. The firewall of its successor drops what comes in at etcd's ports, or only at
         * the peer port if the amount is odd.
         */
        REPLACE_BEHIND_FIREWALL,
        /** The instance retires, and its etcd is dead until all faults stop. The etcd on the next machine crashes again and again. */
        RETIRE_DEAD_BESIDE_CRASHES,
        // The faults of the jobs.

        /** The store refuses all calls for twice that many seconds. */
        STORE_REFUSES,
        /** For that many seconds, each call to the store takes a tenth of that. */
        SLOW_STORE,
        /** The store does not answer for three times that many seconds. If that is odd, all nodes reload their settings meanwhile. */
        STORE_HANGS,
        /** The store loses a file. */
        LOSE_FILE,
        /** The store's clock jumps forward or back by that many minutes. If 3 divides the amount, it jumps forward by days. */
        STORE_CLOCK_JUMP,
        /** The wall clocks of all nodes are ahead or behind by that many minutes, for that many seconds. */
        WRONG_CLOCKS,
        /** The program that makes one of the next calls to the store crashes. */
        CRASH_AT_STORE,
        /** A client compacts the history, up to one of the last revisions. */
        COMPACT,
        /** The settings change, and the program reloads them. */
        RELOAD,
        /**
         * The databases are mostly unused space, and the leader's program restarts, so that it checks them. If 4 divides the amount,
         * this machine's disk has no room for a copy for that many seconds.
         */
        FRAGMENT,
        /** The leader's disk becomes slow. */
        SLOW_DISK,

        // One schedule in three of the shipped shape gets one of these.

        /** EC2 terminates all instances at once. */
        LOSE_ALL,
        /** EC2 terminates most instances at once. If the amount is odd, the others reboot. */
        LOSE_MAJORITY,
        /** Most members hang for that many seconds, and an operator takes the cluster for lost. */
        HANG_MAJORITY,
        /**
         * A minority is down during some writes, all lose power, and this machine's disk is rolled back to before these writes. The others that
         * have them return that many seconds later.
         */
        ROLL_BACK_NEEDED_DISK,

        /** The group is deleted with its instances and its tag, and created again. Only a group that begins with a backup gets this. */
        REPLACE_GROUP,

        // Of the random schedules, only those with automatic recovery get these.

        /** EC2 terminates most instances, and they are shutting down for that many seconds. */
        LOSE_MAJORITY_SLOWLY,
        /** The hardware of most instances fails. The group replaces them after some minutes, one at a time. */
        IMPAIR_MAJORITY,
        /** The same for all instances. */
        IMPAIR_ALL,
        /** EC2 stops most instances, or the only one, and the group replaces them. */
        STOP_MAJORITY,
        /** EC2 terminates as many instances as a quorum can spare. */
        LOSE_MINORITY,
        /** EC2 forgets the instances that are terminated by now. */
        FORGET_TERMINATED,
        /** The program crashes, that many steps after the next automatic restore has made its plan. */
        CRASH_IN_RECOVERY,
        /** Its machine reboots at that step. */
        REBOOT_IN_RECOVERY,
        /** EC2 terminates its instance at that step. */
        TERMINATE_IN_RECOVERY,
        /** It reloads its settings at that step. */
        RELOAD_IN_RECOVERY,
        /** It is paused at that step, for up to a minute. */
        PAUSE_IN_RECOVERY,
        /** It is paused at that step for a few seconds, and an operator restores the latest data on this machine. */
        RESTORE_IN_RECOVERY,

        // Only BlockedPlans draws this.

        /**
         * The group grows by an instance that cannot join for that many seconds. Depending on the amount, its etcd fails, its peers file cannot be
         * written, or it is isolated.
         */
        BLOCK_JOIN,

        // Only kept schedules get these. A seed reaches their situations by rare luck.

        /** EC2 does not answer for the machine, nor for any address, as if the machine's zone were disrupted. */
        DISRUPT_ZONE,
        /** etcd restarts with {@code ETCD_FORCE_NEW_CLUSTER} in its unit. */
        FORGET_FORCE_NEW_CLUSTER,
        /** EC2 terminates all other instances, while this machine takes that many seconds to start etcd after a reboot. */
        REPLACE_BESIDE_REBOOT,
        /** The same, but the other machines only lose their data directories. */
        WIPE_BESIDE_REBOOT,
        /** EC2 terminates that many founders as soon as the tag announces their cluster, beginning with the one that wrote the tag. */
        TERMINATE_FOUNDERS,
        /** All other machines reboot, and take that many seconds to start etcd. */
        REBOOT_OTHERS,
        /** Like {@link #ROLL_BACK_NEEDED_DISK}, but the machine gets a new volume from a snapshot, with the program's notes of that time. */
        ROLL_BACK_ONLY_VOLUME,
        /** Like {@link #ROLL_BACK_NEEDED_DISK}, but etcd is stopped first, and the program's notes go back with the data on the same volume. */
        ROLL_BACK_ALL_FILES,
        /** A follower is down for that many seconds, and misses so much that it gets the leader's database. Meanwhile, a value changes on the leader. */
        COPY_WRONG_LEADER,
        /**
         * Two founders form the cluster, and one of them goes down. Then this one starts. After a power failure, it has an empty disk, and the founder
         * that has all writes returns that many seconds late. Only for three machines, before any has started.
         */
        LOSE_LATE_FOUNDER,
        /** EC2 terminates the leader and most instances as soon as a write is acknowledged, so the survivors only have it in their logs. */
        LOSE_MAJORITY_AFTER_WRITE,
        /** Each {@code --once} runs twice before etcd starts. This machine, and each later one, waits that many minutes between the runs. */
        ASK_TWICE,
        /** The log grows by that many thousand entries. Then the clients stop for good. */
        STOP_CLIENTS,
        /** The machine loses its peers file. */
        REMOVE_PEERS_FILE,
        /** The group has no tag, as if an earlier release had formed its cluster. */
        REMOVE_TAG,
        /** Terraform deletes all tags of the group's record but that of the cluster. */
        SWEEP_TAGS,
        /** The amount chooses a {@link LocalReadFault}, which lasts until all faults stop. */
        FAIL_LOCAL_READ,
        /** The group grows by an instance whose etcd has a quota below the size of the database. */
        LAUNCH_WITH_SMALL_QUOTA,
        /** The group grows by an instance whose etcd calls its peers through an HTTP proxy that does not reach them. */
        LAUNCH_WITH_HTTP_PROXY,
        /** An operator adds a learner outside AWS, and removes it when all faults stop. If the amount is even, etcd accepts two learners. */
        ADD_REPLICA,
        /** The machine's voter gets etcd's default peer URL, which leads each machine to itself. */
        LIST_AT_LOCALHOST,
        /** An operator gives the machine's member a custom name, and reboots the machine. */
        NAME_BY_HAND,
        /** A package starts etcd with its default ids on each machine without data. An operator removes that data when all faults stop. */
        START_WITH_DEFAULT_IDS,
        /** The group grows. EC2 terminates the instance as soon as a learner serves. */
        TERMINATE_BESIDE_LEARNER,
        /** The store loses the data of its newest snapshot, and keeps the description. */
        LOSE_NEWEST_SNAPSHOT,
        /** A client writes when the program, after its next snapshot, first asks another member for its revision. */
        WRITE_BETWEEN_SAMPLES,
        /** The next restore on the machine waits that many seconds before AWS gets its tag. Meanwhile, all members that hang recover. */
        RECOVER_BEFORE_TAG,
        /** The next restore on the machine holds its tag back for up to that many seconds, until a one-shot run has read the old tag. */
        START_BEFORE_TAG,
        /** An operator asks for a time just before a write, which a snapshot has read less than two seconds later. */
        ASK_JUST_BEFORE_SNAPSHOT,
        /** The next automatic recovery is paused for that many seconds, as soon as its data is in place. */
        PAUSE_WHEN_RECOVERED
    }

    @Override
    public String toString() {
        return kind + " machine " + who + " (" + amount + ")";
    }
}
