package io.etcdaws.model.check;

import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import java.util.Locale;
import java.util.Optional;

/**
 * A problem that a round, a job or a check has found, and how to fix it. A finding that periodic mode watches and logs is a <i>condition</i>.
 *
 * @param subject the id of an instance, the name of a member without one, or the name of the group. A round or a job leaves it empty for this
 *     node and for the group, and the diagnosis fills it in
 * @param check the line of {@code doctor} that shows it
 */
public record Finding(Kind kind, Optional<String> subject, Problem problem, HealthCheckName check, Rank rank) {

    public Finding(Kind kind, Problem problem) {
        this(kind, Optional.empty(), problem, kind.check(), kind.rank());
    }

    public Finding(Kind kind, String message, Fix fix) {
        this(kind, new Problem(message, fix));
    }

    /** For a fix that has no command. */
    public Finding(Kind kind, String message, String fix) {
        this(kind, message, Fix.of(fix));
    }

    public Finding about(Object other) {
        return new Finding(kind, Optional.of(other.toString()), problem, check, rank);
    }

    public Finding with(Fix fix, Rank newRank) {
        return new Finding(kind, subject, new Problem(problem.wording(), fix), check, newRank);
    }

    public String message() {
        return problem.text();
    }

    public Fix fix() {
        return problem.fix();
    }

    public boolean fails() {
        return rank != Rank.WARNING;
    }

    boolean hasSubjectOf(Finding other) {
        return subject.equals(other.subject);
    }

    boolean hasFixOf(Finding other) {
        return fix().equals(other.fix());
    }

    /** Only for a finding of the diagnosis, which always has a subject. */
    public Problem.Shown shown() {
        return problem.shown(ObservationText.name(kind), subject.orElseThrow());
    }

    @Override
    public String toString() {
        return problem.toString();
    }

    /** Who knows whether a problem of some kind exists. */
    public enum Source {
        /** A command finds it anew, because the operator may just have fixed it. */
        ANY_PROCESS,
        /** It needs a job or earlier rounds, so a command asks periodic mode. */
        PERIODIC_MODE,
        /** Only the diagnosis finds it, so it is no condition, and has no metric. */
        DIAGNOSIS
    }

    /** The order in which an operator should attend to problems. */
    public enum Rank {
        /** It can make any other check fail. */
        CAUSE,
        FAULT,
        /** It has no fix of its own. */
        SYMPTOM,
        /** Another finding explains it. */
        CONSEQUENCE,
        WARNING
    }

    /** The kinds of all findings. Their names are stable, and docs/operate/monitoring.md explains each of them. */
    public enum Kind {
        NO_QUORUM(HealthCheckName.CLUSTER, Source.ANY_PROCESS, Rank.FAULT),
        ETCD_HANGS(HealthCheckName.CLUSTER, Source.ANY_PROCESS, Rank.FAULT),
        ETCD_EXITS(HealthCheckName.CLUSTER, Source.ANY_PROCESS, Rank.FAULT),
        HARMFUL_SETTING(HealthCheckName.SETTINGS, Source.ANY_PROCESS, Rank.FAULT),
        BAD_DATA(HealthCheckName.DATA, Source.PERIODIC_MODE, Rank.CAUSE),
        FOREIGN_MEMBER(HealthCheckName.GROUP, Source.ANY_PROCESS, Rank.FAULT),
        OUTSIDE_GROUP(HealthCheckName.GROUP, Source.ANY_PROCESS, Rank.FAULT),
        SEVERAL_CLUSTERS(HealthCheckName.CLUSTER, Source.ANY_PROCESS, Rank.CAUSE),
        SECOND_CLUSTER(HealthCheckName.DATA, Source.ANY_PROCESS, Rank.CAUSE),
        PAUSED(HealthCheckName.GROUP, Source.ANY_PROCESS, Rank.FAULT),
        VERSION_SKEW(HealthCheckName.VERSIONS, Source.ANY_PROCESS, Rank.FAULT),
        NO_SPACE(HealthCheckName.DATABASE, Source.ANY_PROCESS, Rank.CAUSE),
        CORRUPT(HealthCheckName.DATABASE, Source.ANY_PROCESS, Rank.CAUSE),
        DISK_NEARLY_FULL(HealthCheckName.DISK, Source.PERIODIC_MODE, Rank.FAULT),
        DATA_DIFFERS(HealthCheckName.SAME_DATA, Source.PERIODIC_MODE, Rank.CAUSE),
        FEW_ZONES(HealthCheckName.GROUP, Source.ANY_PROCESS, Rank.FAULT),
        ZONE_HOLDS_QUORUM(HealthCheckName.GROUP, Source.ANY_PROCESS, Rank.FAULT),
        EVEN_VOTERS(HealthCheckName.GROUP, Source.ANY_PROCESS, Rank.FAULT),
        MOVED_WITHOUT_QUORUM(HealthCheckName.CLUSTER, Source.ANY_PROCESS, Rank.CAUSE),
        UNUSABLE_PEER_URL(HealthCheckName.CLUSTER, Source.ANY_PROCESS, Rank.CAUSE),
        UNREACHED_MEMBER(HealthCheckName.CLUSTER, Source.PERIODIC_MODE, Rank.CAUSE),
        VOID_BOOTSTRAP(HealthCheckName.CLUSTER, Source.ANY_PROCESS, Rank.FAULT),
        TAG_DIFFERS(HealthCheckName.TAG, Source.ANY_PROCESS, Rank.FAULT),
        TAG_REFUSED(HealthCheckName.TAG, Source.PERIODIC_MODE, Rank.FAULT),
        CERTIFICATE_EXPIRES(HealthCheckName.CERTIFICATES, Source.ANY_PROCESS, Rank.FAULT),
        NO_BACKUPS(HealthCheckName.SNAPSHOTS, Source.ANY_PROCESS, Rank.FAULT),
        BACKUPS_FAILING(HealthCheckName.SNAPSHOTS, Source.ANY_PROCESS, Rank.FAULT),
        RECORDING_BEHIND(HealthCheckName.CHANGES, Source.ANY_PROCESS, Rank.FAULT),
        RECORDING_GAP(HealthCheckName.CHANGES, Source.ANY_PROCESS, Rank.FAULT),
        DRILL_FAILED(HealthCheckName.RESTORE_DRILL, Source.ANY_PROCESS, Rank.FAULT),
        DRILL_SKIPPED(HealthCheckName.RESTORE_DRILL, Source.PERIODIC_MODE, Rank.FAULT),
        RECOVERY_BEGINS(HealthCheckName.RECOVERY, Source.PERIODIC_MODE, Rank.CAUSE),
        RECOVERY_WAITS(HealthCheckName.RECOVERY, Source.PERIODIC_MODE, Rank.CAUSE),
        JOB_FAILED(HealthCheckName.JOBS, Source.PERIODIC_MODE, Rank.FAULT),
        JOB_STALLED(HealthCheckName.JOBS, Source.PERIODIC_MODE, Rank.FAULT),
        ETCD_FAILS(HealthCheckName.NODES, Source.DIAGNOSIS, Rank.CAUSE),
        ETCD_STOPPED(HealthCheckName.NODES, Source.DIAGNOSIS, Rank.FAULT),
        NOT_STARTED(HealthCheckName.NODES, Source.DIAGNOSIS, Rank.FAULT),
        NOT_JOINED(HealthCheckName.NODES, Source.DIAGNOSIS, Rank.FAULT),
        DATA_UNSEEN(HealthCheckName.NODES, Source.DIAGNOSIS, Rank.FAULT),
        RULE_WAITS(HealthCheckName.NODES, Source.DIAGNOSIS, Rank.FAULT),
        RULE_REFUSES(HealthCheckName.NODES, Source.DIAGNOSIS, Rank.FAULT),
        AWAITS_QUORUM(HealthCheckName.NODES, Source.DIAGNOSIS, Rank.SYMPTOM),
        NO_ANSWER(HealthCheckName.NODES, Source.DIAGNOSIS, Rank.FAULT),
        CUT_OFF(HealthCheckName.NODES, Source.DIAGNOSIS, Rank.FAULT),
        NO_CONNECTION(HealthCheckName.NODES, Source.DIAGNOSIS, Rank.FAULT),
        INBOUND_BLOCKED(HealthCheckName.NODES, Source.DIAGNOSIS, Rank.CAUSE),
        STALE_MEMBER(HealthCheckName.NODES, Source.DIAGNOSIS, Rank.FAULT),
        LEARNER_WAITS(HealthCheckName.CLUSTER, Source.DIAGNOSIS, Rank.FAULT),
        ROOT_VOLUME_HELD(HealthCheckName.CLUSTER, Source.DIAGNOSIS, Rank.FAULT),
        RESTORE_UNFINISHED(HealthCheckName.CLUSTER, Source.DIAGNOSIS, Rank.CAUSE),
        NO_CLUSTER(HealthCheckName.CLUSTER, Source.DIAGNOSIS, Rank.FAULT),
        CLUSTER_DOWN(HealthCheckName.CLUSTER, Source.DIAGNOSIS, Rank.FAULT),
        CLUSTER_LOST(HealthCheckName.CLUSTER, Source.DIAGNOSIS, Rank.FAULT),
        CLUSTER_OUTSIDE(HealthCheckName.CLUSTER, Source.DIAGNOSIS, Rank.CAUSE),
        CLUSTER_UNSEEN(HealthCheckName.CLUSTER, Source.DIAGNOSIS, Rank.FAULT),
        CLUSTER_UNKNOWN(HealthCheckName.CLUSTER, Source.DIAGNOSIS, Rank.SYMPTOM),
        NO_WRITES(HealthCheckName.CLUSTER, Source.DIAGNOSIS, Rank.SYMPTOM),
        VOTERS_MISSING(HealthCheckName.CLUSTER, Source.DIAGNOSIS, Rank.FAULT),
        SINGLE_VOTER(HealthCheckName.CLUSTER, Source.DIAGNOSIS, Rank.WARNING),
        WRONG_CAPACITY(HealthCheckName.GROUP, Source.DIAGNOSIS, Rank.FAULT),
        STANDBY(HealthCheckName.GROUP, Source.DIAGNOSIS, Rank.WARNING),
        HOOK_MISSING(HealthCheckName.GROUP, Source.DIAGNOSIS, Rank.FAULT),
        GROUP_CHANGING(HealthCheckName.GROUP, Source.DIAGNOSIS, Rank.SYMPTOM),
        AWS_DENIED(HealthCheckName.PERMISSIONS, Source.DIAGNOSIS, Rank.FAULT),
        ETCD_DENIED(HealthCheckName.PERMISSIONS, Source.DIAGNOSIS, Rank.FAULT),
        TAG_MISSING(HealthCheckName.TAG, Source.DIAGNOSIS, Rank.FAULT),
        WRONG_ETCD(HealthCheckName.VERSIONS, Source.DIAGNOSIS, Rank.FAULT),
        QUOTAS_DIFFER(HealthCheckName.SETTINGS, Source.DIAGNOSIS, Rank.WARNING),
        SETTINGS_DIFFER(HealthCheckName.SETTINGS, Source.DIAGNOSIS, Rank.WARNING),
        RESTART_PENDING(HealthCheckName.SETTINGS, Source.DIAGNOSIS, Rank.WARNING),
        CLOCK_OFF(HealthCheckName.CLOCK, Source.DIAGNOSIS, Rank.FAULT),
        DISK_SLOW(HealthCheckName.DISK, Source.DIAGNOSIS, Rank.FAULT),
        NO_DATA(HealthCheckName.DATA, Source.DIAGNOSIS, Rank.SYMPTOM),
        WRONG_DATA(HealthCheckName.DATA, Source.DIAGNOSIS, Rank.FAULT),
        DATABASE_NEARLY_FULL(HealthCheckName.DATABASE, Source.DIAGNOSIS, Rank.FAULT),
        NO_COMPACTION(HealthCheckName.DATABASE, Source.DIAGNOSIS, Rank.WARNING),
        NO_SNAPSHOT(HealthCheckName.SNAPSHOTS, Source.DIAGNOSIS, Rank.FAULT),
        BACKUP_CONFLICT(HealthCheckName.SNAPSHOTS, Source.DIAGNOSIS, Rank.FAULT),
        DRILL_OVERDUE(HealthCheckName.RESTORE_DRILL, Source.DIAGNOSIS, Rank.FAULT),
        NO_VERSIONING(HealthCheckName.BUCKET, Source.DIAGNOSIS, Rank.WARNING),
        OPEN_ACCESS(HealthCheckName.ACCESS, Source.DIAGNOSIS, Rank.WARNING),
        TLS_STAGE(HealthCheckName.GROUP, Source.DIAGNOSIS, Rank.WARNING),
        VOLUME_NOT_KEPT(HealthCheckName.VOLUMES, Source.DIAGNOSIS, Rank.WARNING),
        VOLUME_LEFT(HealthCheckName.VOLUMES, Source.DIAGNOSIS, Rank.WARNING),
        V2_KEYS(HealthCheckName.V2_KEYS, Source.DIAGNOSIS, Rank.WARNING),
        PERIODIC_MODE_DOWN(HealthCheckName.PERIODIC_MODE, Source.DIAGNOSIS, Rank.FAULT),
        ROUND_FAILED(HealthCheckName.PERIODIC_MODE, Source.DIAGNOSIS, Rank.FAULT),
        CONFIGURATION_INVALID(HealthCheckName.PERIODIC_MODE, Source.DIAGNOSIS, Rank.FAULT),
        TERMINATING(HealthCheckName.PERIODIC_MODE, Source.DIAGNOSIS, Rank.FAULT),
        UPGRADE_BLOCKED(HealthCheckName.UPGRADE, Source.DIAGNOSIS, Rank.FAULT),
        PROXY_FAULT(HealthCheckName.PROXY, Source.DIAGNOSIS, Rank.FAULT),
        CHECK_FAILED(HealthCheckName.NODE, Source.DIAGNOSIS, Rank.FAULT),
        CHECK_SKIPPED(HealthCheckName.NODE, Source.DIAGNOSIS, Rank.SYMPTOM);

        private final HealthCheckName check;
        private final Source source;
        private final Rank rank;

        Kind(HealthCheckName check, Source source, Rank rank) {
            this.check = check;
            this.rank = rank;
            this.source = source;
        }

        /** The line of {@code doctor} that shows it, unless a check names another one. */
        public HealthCheckName check() {
            return check;
        }

        /** The usual one. A check may know better. */
        public Rank rank() {
            return rank;
        }

        public Source source() {
            return source;
        }

        /** As the metric and the log name it, such as {@code no_quorum}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
