package io.etcdaws.model;

import io.etcdaws.model.DataDirectory.Identity;
import java.util.Optional;

/**
 * What the files of a member say while no etcd uses them.
 *
 * @param logged the index of the last entry in the write-ahead log
 * @param applied the index of the last entry in the database; 0 if it does not say
 * @param clusterVersion as the database has it; empty if it does not say
 * @param mayLackMount whether the disk of the database may not be mounted
 * @param noted the highest entry of this member that is known outside its data
 */
public record StoppedMemberData(
        Identity of, long logged, long applied, String clusterVersion, boolean mayLackMount, Optional<Noted> noted) {
    /** An entry that the member has applied, and the file that says so. */
    public record Noted(long entry, String file) {}

    /** A power failure can leave that on a sound member, from etcd 3.6 on. A log that has lost acknowledged entries looks the same. */
    public boolean hasShortLog() {
        return applied > logged || rolledBackFrom().isPresent();
    }

    /** The note, if log and database are both older than it. */
    public Optional<Noted> rolledBackFrom() {
        return noted.filter(it -> it.entry > logged && applied <= logged);
    }

    public StoppedMemberData with(Optional<Noted> note) {
        return new StoppedMemberData(of, logged, applied, clusterVersion, mayLackMount, note);
    }
}
