package io.etcdaws.backup.snapshot;

import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import java.io.IOException;

/** Proves that a snapshot can be restored, without touching the cluster. Blocks. */
@FunctionalInterface
public interface RestoreDrill {
    /**
     * Restores a snapshot and checks the result.
     *
     * @param seen this node's observation; the restored keys are compared with those of the members that it has seen
     * @return what was found, for people
     * @throws IOException if the drill does not pass, see {@link #blamesBackup}
     */
    String run(SnapshotRepository snapshots, Snapshot snapshot, Observation seen) throws IOException, Skipped;

    /** Whether a failure is evidence from the backup's own data. After any other failure, the drill could not run. */
    static boolean blamesBackup(Exception failure) {
        return failure instanceof WrongData || failure instanceof DamagedSnapshotException;
    }

    /** The backup lacks changes that were recorded, or leads to other keys than the cluster had. */
    final class WrongData extends IOException implements Problem.Source {
        private final transient Problem problem;

        public WrongData(String finding) {
            this(Problem.of(finding));
        }

        public WrongData(Problem problem) {
            super(problem.toString());
            this.problem = problem;
        }

        @Override
        public Problem problem() {
            return problem;
        }
    }

    /** This machine cannot do it now, or the cluster has nothing to compare with. The drill has neither passed nor failed. */
    class Skipped extends Exception implements Problem.Source {
        private final transient Fix fix;

        public Skipped(String reason) {
            this(reason, Fix.NONE);
        }

        public Skipped(Problem problem) {
            this(problem.text(), problem.fix());
        }

        /** The message is only the reason, so that it can be part of a sentence. */
        public Skipped(String reason, Fix fix) {
            super(reason);
            this.fix = fix;
        }

        @Override
        public Problem problem() {
            return new Problem(String.valueOf(getMessage()), fix);
        }
    }

    /** The snapshot was restored, but no member could confirm its keys. That is usual while a cluster forms, or just after a compaction. */
    final class NotCompared extends Skipped {
        public NotCompared(String reason, Fix fix) {
            super(reason, fix);
        }
    }
}
