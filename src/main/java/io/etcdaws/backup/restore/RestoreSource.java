package io.etcdaws.backup.restore;

import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.restore.rules.InventoryEntry;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotFile;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Pairs data that can be restored with the way to read it.
 *
 * @param description the description of the snapshot, if it is a stored one
 * @param changes the recorded changes that are replayed after the snapshot is read
 * @param log the write-ahead log of a database whose etcd is stopped or has no quorum, if that log has later requests
 * @param beside what lies beside a file, and shows that it may lack later writes
 */
record RestoreSource(
        RestoreCandidate candidate,
        Optional<Snapshot> description,
        Opener opener,
        Optional<FetchedChanges> changes,
        Optional<Path> log,
        List<InventoryEntry.Beside> beside) {
    /** Opens a snapshot in any form that {@link SnapshotFile} knows. */
    interface Opener {
        InputStream open() throws IOException, CommandFailedException;
    }

    static RestoreSource stored(RestoreCandidate candidate, Snapshot snapshot, SnapshotRepository snapshots) {
        return new RestoreSource(
                candidate,
                Optional.of(snapshot),
                () -> snapshots.open(snapshot),
                Optional.empty(),
                Optional.empty(),
                List.of());
    }

    /** Returns the source for a file. Its cluster is unknown, and so is its revision until the file is read. */
    static RestoreSource file(String name, Instant written, Opener opener) {
        DataStateVersion version = new DataStateVersion(Optional.empty(), 0, written);
        return of(new RestoreCandidate(name, name, RestoreCandidate.Kind.GIVEN, version, List.of()), opener);
    }

    static RestoreSource of(RestoreCandidate candidate, Opener opener) {
        return new RestoreSource(candidate, Optional.empty(), opener, Optional.empty(), Optional.empty(), List.of());
    }

    /** Returns the size of the database, or empty if it is not known before the data is read. */
    OptionalLong size() {
        return description.stream().mapToLong(Snapshot::size).findFirst();
    }

    /** Reads the data into a file, and checks it. See {@link SnapshotFile#unpack}. */
    SnapshotFile unpack(Path file, long limit, Supplier<Progress> progress) throws IOException, CommandFailedException {
        try (InputStream opened = opener.open();
                InputStream data = progress.get().reading(opened, size())) {
            return description.isPresent()
                    ? SnapshotFile.copyVerified(nameOfFile(), data, file, limit)
                    : SnapshotFile.unpack(nameOfFile(), data, file, limit);
        }
    }

    /** Returns the name that messages show for what {@link #opener} reads. */
    String nameOfFile() {
        return description.map(it -> it.id().toString()).orElse(candidate.description());
    }

    /** Returns the exit code for a failure to use this data. Damage in data that the operator has given counts as wrong input. */
    ExitCode exitCodeOf(IOException failure) {
        boolean wrongInput = candidate.kind() == RestoreCandidate.Kind.GIVEN
                && (failure instanceof DamagedSnapshotException || failure instanceof SnapshotFile.Refused);
        return wrongInput ? ExitCode.CONFIGURATION : ExitCode.of(failure);
    }

    RestoreSource withLog(Path directory) {
        return new RestoreSource(candidate, description, opener, changes, Optional.of(directory), beside);
    }

    RestoreSource with(InventoryEntry.Beside found) {
        return new RestoreSource(
                candidate,
                description,
                opener,
                changes,
                log,
                Stream.concat(beside.stream(), Stream.of(found)).toList());
    }

    RestoreSource as(RestoreCandidate other) {
        return new RestoreSource(other, description, opener, changes, log, beside);
    }

    RestoreSource continuedTo(RestoreCandidate replay, FetchedChanges fetched) {
        return new RestoreSource(replay, description, opener, Optional.of(fetched), log, beside);
    }
}
