package io.etcdaws.backup.restore;

import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.Choice;
import io.etcdaws.model.aws.Node;
import io.etcdaws.model.etcd.ClusterId;
import java.nio.file.Path;
import java.util.List;

/** What a restore will do. */
public sealed interface RestorePlan {
    /** For the operator: the data, and what is lost with it. */
    List<String> lines();

    /**
     * Restores this data.
     *
     * @param directory the data directory that was made from it, and tried
     * @param choice what the data was chosen from
     */
    record Begin(Candidate data, Path directory, Choice choice, List<String> lines) implements RestorePlan {}

    /**
     * Finishes a restore that was interrupted.
     *
     * @param placed whether its data is in place, and not only prepared
     */
    record Finish(ClusterId cluster, boolean placed, Node self) implements RestorePlan {
        @Override
        public List<String> lines() {
            return List.of(
                    "Finishing the interrupted restore with the data that it had read. To restore other data afterwards, use --replace");
        }
    }
}
