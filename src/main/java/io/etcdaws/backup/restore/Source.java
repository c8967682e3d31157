package io.etcdaws.backup.restore;

import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotFile;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.DamagedSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Pairs data that can be restored with the way to read it.
 *
 * @param description the description of the snapshot, if it is a stored one
 * @param changes the recorded changes that are replayed after the snapshot is read
 */
record Source(Candidate candidate, Optional<Snapshot> description, Opener opener, Optional<FetchedChanges> changes) {
    /** Opens a snapshot in any form that {@link SnapshotFile} knows. */
    interface Opener {
        InputStream open() throws IOException, CommandFailed;
    }

    static Source stored(Candidate candidate, Snapshot snapshot, SnapshotRepository snapshots) {
        return new Source(candidate, Optional.of(snapshot), () -> snapshots.open(snapshot), Optional.empty());
    }

    /** Returns the source for a file. Its cluster is unknown, and so is its revision until the file is read. */
    static Source file(String name, Instant written, Opener opener) {
        DataStateVersion version = new DataStateVersion(Optional.empty(), 0, written);
        return of(new Candidate(name, name, Candidate.Kind.GIVEN, version, List.of()), opener);
    }

    static Source of(Candidate candidate, Opener opener) {
        return new Source(candidate, Optional.empty(), opener, Optional.empty());
    }

    /** Returns the size of the database, or empty if it is not known before the data is read. */
    OptionalLong size() {
        return description.stream().mapToLong(Snapshot::size).findFirst();
    }

    /** Returns the name that messages show for what {@link #opener} reads. */
    String nameOfFile() {
        return description.map(it -> it.id().toString()).orElse(candidate.description());
    }

    /** Returns the exit code for a failure to use this data. Damage in data that the operator has given counts as wrong input. */
    ExitCode exitCodeOf(IOException failure) {
        boolean wrongInput = candidate.kind() == Candidate.Kind.GIVEN
                && (failure instanceof DamagedSnapshot || failure instanceof SnapshotFile.Refused);
        return wrongInput ? ExitCode.CONFIGURATION : ExitCode.of(failure);
    }

    Source as(Candidate other) {
        return new Source(other, description, opener, changes);
    }

    Source continuedTo(Candidate replay, FetchedChanges fetched) {
        return new Source(replay, description, opener, Optional.of(fetched));
    }
}
