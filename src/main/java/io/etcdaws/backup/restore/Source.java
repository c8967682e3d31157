package io.etcdaws.backup.restore;

import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotFile;
import io.etcdaws.backup.snapshot.Snapshots;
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
 * Data that can be restored, and how it is read.
 *
 * @param description of the snapshot, if it is a stored one
 * @param changes those that are replayed after it is read
 */
record Source(Candidate candidate, Optional<Snapshot> description, Opener opener, Optional<FetchedChanges> changes) {
    /** Opens a snapshot in any form that {@link SnapshotFile} knows. */
    interface Opener {
        InputStream open() throws IOException, CommandFailed;
    }

    static Source stored(Candidate candidate, Snapshot snapshot, Snapshots snapshots) {
        return new Source(candidate, Optional.of(snapshot), () -> snapshots.open(snapshot), Optional.empty());
    }

    /** A file says neither which cluster it is from nor, before it is read, which revision it has. */
    static Source file(String name, Instant written, Opener opener) {
        DataVersion version = new DataVersion(Optional.empty(), 0, written);
        return of(new Candidate(name, name, Candidate.Kind.GIVEN, version, List.of()), opener);
    }

    static Source of(Candidate candidate, Opener opener) {
        return new Source(candidate, Optional.empty(), opener, Optional.empty());
    }

    /** The size of its database, if that is known before it is read. */
    OptionalLong size() {
        return description.stream().mapToLong(Snapshot::size).findFirst();
    }

    /** The name of what {@link #opener} reads, for people. */
    String nameOfFile() {
        return description.map(it -> it.id().toString()).orElse(candidate.description());
    }

    /** Damage in what the operator has given is wrong input. */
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
