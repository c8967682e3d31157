package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.rules.LeasesAndUsers;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreSelection;
import io.etcdaws.backup.restore.rules.stages.RestoreDiskState;
import io.etcdaws.backup.restore.rules.stages.RestoreStep;
import io.etcdaws.model.Observation;
import java.nio.file.Path;
import java.util.List;

/** Says what a restore will do. */
public sealed interface RestorePlan {
    /** Returns the lines that tell the operator which data is restored, and what is lost. */
    List<String> lines();

    /**
     * The plan is to begin a new restore of this data.
     *
     * @param directory the data directory that was made from the data, and tested
     * @param selection what the data was chosen from
     */
    record Begin(RestoreSummary summary, LeasesAndUsers kept, Path directory, RestoreSelection selection)
            implements RestorePlan {
        public RestoreCandidate data() {
            return summary.data();
        }

        @Override
        public List<String> lines() {
            return summary.lines();
        }
    }

    /**
     * The plan is to finish a restore that was interrupted.
     *
     * @param disk what the step was decided from, together with {@code seen}
     */
    record Finish(RestoreStep.Resume step, RestoreDiskState disk, Observation seen) implements RestorePlan {
        @Override
        public List<String> lines() {
            return List.of(
                    "Finishing the interrupted restore with the data that it had read. To restore other data afterwards, use --replace");
        }
    }

    /** The plan is to finish cancelling a restore whose cancellation was interrupted. */
    record Cancel(RestoreStep.Cancel step, RestoreDiskState disk, Observation seen) implements RestorePlan {
        @Override
        public List<String> lines() {
            return List.of(
                    "Cancelling the interrupted restore, as it had begun to do. This node gets its old data back");
        }
    }
}
