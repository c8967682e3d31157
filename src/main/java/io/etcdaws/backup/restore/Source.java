package io.etcdaws.backup.restore;

import io.etcdaws.backup.Backup;
import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotFile;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.etcd.SnapshotId;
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
 * @param size of its database, if that is known before it is read
 * @param description of the snapshot, if it is a stored one
 * @param changes those that are replayed after it is read
 */
record Source(
        Candidate candidate,
        OptionalLong size,
        Optional<Snapshot> description,
        Opener opener,
        Optional<ReplaySources.After> changes) {
    /** Opens a snapshot in any form that {@link SnapshotFile} knows. */
    interface Opener {
        InputStream open() throws IOException, CommandFailed;
    }

    static List<Source> allIn(Backup backup) throws IOException {
        return backup.catalog().readable().stream()
                .map(it -> stored(it, backup.files()))
                .toList();
    }

    static Source stored(Snapshot snapshot, Snapshots snapshots) {
        SnapshotId id = snapshot.id();
        Candidate candidate = new Candidate(
                id.toString(),
                id.toString(),
                kindOf(snapshot),
                snapshot.version(),
                snapshot.members().stream()
                        .map(it -> new Candidate.KnownMember(
                                it.name(), PeerUrl.parse(it.peerUrl()).host()))
                        .toList());
        return new Source(
                candidate,
                OptionalLong.of(snapshot.size()),
                Optional.of(snapshot),
                () -> snapshots.open(snapshot),
                Optional.empty());
    }

    private static Candidate.Kind kindOf(Snapshot snapshot) {
        if (snapshot.isSuspect()) {
            return Candidate.Kind.SUSPECT;
        }
        return snapshot.beforeRestore() ? Candidate.Kind.BEFORE_RESTORE : Candidate.Kind.SNAPSHOT;
    }

    /** A file says neither which cluster it is from nor, before it is read, which revision it has. */
    static Source file(String name, Instant written, Opener opener) {
        DataVersion version = new DataVersion(Optional.empty(), 0, written);
        return of(new Candidate(name, name, Candidate.Kind.GIVEN, version, List.of()), opener);
    }

    static Source of(Candidate candidate, Opener opener) {
        return new Source(candidate, OptionalLong.empty(), Optional.empty(), opener, Optional.empty());
    }

    /** Damage in what the operator has named is wrong input. */
    ExitCode exitCodeOf(IOException failure) {
        boolean wrongInput = candidate.kind() == Candidate.Kind.GIVEN
                && (failure instanceof DamagedSnapshot || failure instanceof SnapshotFile.Refused);
        return wrongInput ? ExitCode.CONFIGURATION : ExitCode.of(failure);
    }

    /** The data as advice names it: a snapshot alone if no change follows it. */
    Candidate reached() {
        return changes.map(ReplaySources.After::reached).orElse(candidate);
    }

    Source as(Candidate other) {
        return new Source(other, size, description, opener, changes);
    }
}
