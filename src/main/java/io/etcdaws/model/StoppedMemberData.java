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
    /**
     * An entry that the member has applied.
     *
     * @param doubt why the entry proves nothing: the data is not known to be on the noted volume, or the file cannot be read
     */
    public record Noted(long entry, Optional<String> doubt) {}

    /** A power failure can leave that on a sound member, from etcd 3.6 on. A log that has lost acknowledged entries looks the same. */
    public boolean hasShortLog() {
        return applied > logged || rolledBackFrom().isPresent();
    }

    /**
     * The note, if log and database are both older than it, or if it is in doubt. A volume from a snapshot has the note of that time, so only its id
     * tells. The result has a doubt only if that is the only sign.
     */
    public Optional<Noted> rolledBackFrom() {
        return noted.filter(it -> applied <= logged && (it.entry > logged || it.doubt.isPresent()))
                .map(it -> it.entry > logged ? new Noted(it.entry, Optional.empty()) : it);
    }

    public StoppedMemberData with(Optional<Noted> note) {
        return new StoppedMemberData(of, logged, applied, clusterVersion, mayLackMount, note);
    }
}
