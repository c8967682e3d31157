package io.etcdaws.model;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.etcd.FreeDiskSpace;
import io.etcdaws.model.etcd.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What a closer look at this node's etcd and its data has found. A round only takes that look if it has a reason.
 *
 * @param flaw what is wrong with the data, if anything
 * @param etcdError why etcd has just exited, in its own words
 * @param freeSpace empty if it is unknown
 * @param shortLog see {@link StoppedMemberData#hasShortLog}
 * @param rolledBackFrom see {@link StoppedMemberData#rolledBackFrom}
 * @param trial the latest, if etcd has failed with this data
 * @param logged the last entry in the write-ahead log; empty if etcd runs, or the log was not read
 */
public record StoppedEtcdExamination(
        Optional<Flaw> flaw,
        Optional<String> etcdError,
        Optional<FreeDiskSpace> freeSpace,
        boolean shortLog,
        Optional<StoppedMemberData.Noted> rolledBackFrom,
        Optional<TrialStartResult> trial,
        Notes notes,
        OptionalLong logged) {
    public static final Duration REBUILDS_COUNT_FOR = Duration.ofDays(7);

    /** Longer than an answer of AWS is taken to lag. */
    public static final Duration CONFIRMATION_COUNTS_FOR = Duration.ofMinutes(5);

    /** Nothing was examined. */
    public static final StoppedEtcdExamination NONE = new StoppedEtcdExamination(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            new Notes(0, false, Optional.empty(), false),
            OptionalLong.empty());

    /**
     * What the notes beside the peers file say. They outlive etcd's data.
     *
     * @param rebuilds how many earlier members of this node were rebuilt within {@link #REBUILDS_COUNT_FOR}
     * @param startedByOnce whether one-shot mode has let etcd start since the last boot
     * @param lastMember the member that has last run on this node
     * @param confirmedRestore whether this node has confirmed a restore within {@link #CONFIRMATION_COUNTS_FOR}
     * @param periodicModeRuns whether periodic mode runs on this node. Only one-shot mode looks
     */
    public record Notes(
            int rebuilds,
            boolean startedByOnce,
            Optional<Identity> lastMember,
            boolean confirmedRestore,
            boolean periodicModeRuns) {
        public Notes(int rebuilds, boolean startedByOnce, Optional<Identity> lastMember, boolean confirmedRestore) {
            this(rebuilds, startedByOnce, lastMember, confirmedRestore, false);
        }
    }

    /** What is wrong with the data of a member. The evidence says what was found. The data of the {@code outvoted} members is wrong, too. */
    public record Flaw(Kind kind, Identity of, List<String> evidence, Set<MemberId> outvoted) {
        public enum Kind {
            /** The data has failed its trial start, see {@link TrialStartResult}. */
            DAMAGED,
            /** The log ends before the database, or before a noted entry. That alone proves nothing, so the member stays. */
            SHORT_LOG,
            /** etcd has exited because the leader knows that the log was longer. */
            LOST_ENTRIES,
            /** The keys have repeatedly differed from those of a majority that agrees. */
            DIFFERS
        }

        public Flaw {
            evidence = List.copyOf(evidence);
            outvoted = Set.copyOf(outvoted);
        }

        public Flaw(Kind kind, Identity of, List<String> evidence) {
            this(kind, of, evidence, Set.of());
        }

        public static Flaw damage(Identity of, String evidence) {
            return new Flaw(Kind.DAMAGED, of, List.of(evidence));
        }

        public static Optional<Flaw> provenBy(OwnDataAgreement agreement) {
            return agreement
                    .of()
                    .filter(agreement::isProvenToDiffer)
                    .map(own -> new Flaw(Kind.DIFFERS, own, agreement.evidence(), agreement.outvoted()));
        }

        /** Without hashes, which change with every comparison. */
        @Override
        public String toString() {
            return switch (kind) {
                case DIFFERS -> "differs from that of the majority";
                case SHORT_LOG -> "may have lost the end of its log (" + String.join("; ", evidence) + ")";
                case DAMAGED, LOST_ENTRIES -> "is damaged (" + String.join("; ", evidence) + ")";
            };
        }
    }

    /** These findings with another proof, unless they have one. */
    public StoppedEtcdExamination orElse(Optional<Flaw> other) {
        return new StoppedEtcdExamination(
                flaw.or(() -> other), etcdError, freeSpace, shortLog, rolledBackFrom, trial, notes, logged);
    }

    /** Returns the findings about data of which only the end of the log was read. */
    public static StoppedEtcdExamination ofLog(long logged) {
        return new StoppedEtcdExamination(
                NONE.flaw,
                NONE.etcdError,
                NONE.freeSpace,
                false,
                NONE.rolledBackFrom,
                NONE.trial,
                NONE.notes,
                OptionalLong.of(logged));
    }

    /** Returns these findings if the member is known to have applied this entry. The notes on its own disks may have gone back with its data. */
    StoppedEtcdExamination knowing(Identity of, long entry) {
        boolean isProvenShort = shortLog
                && rolledBackFrom.flatMap(StoppedMemberData.Noted::doubt).isEmpty();
        if (isProvenShort || logged.orElse(entry) >= entry) {
            return this;
        }
        Flaw found = new Flaw(
                Flaw.Kind.SHORT_LOG,
                of,
                List.of("the write-ahead log ends at entry " + logged.getAsLong()
                        + ", but the group's tags say that this member had entry " + entry
                        + " before, so its volume may have been rolled back"));
        return new StoppedEtcdExamination(
                flaw.filter(it -> it.kind() != Flaw.Kind.SHORT_LOG).or(() -> Optional.of(found)),
                etcdError,
                freeSpace,
                true,
                Optional.of(new StoppedMemberData.Noted(entry, Optional.empty())),
                trial,
                notes,
                logged);
    }
}
