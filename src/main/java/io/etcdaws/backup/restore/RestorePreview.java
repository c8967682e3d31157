package io.etcdaws.backup.restore;

import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.platform.CommandFailedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Describes what a restore from a URL would give, and what it needs. It takes the first steps of a restore, up to the download of the snapshot.
 *
 * @param snapshot the snapshot that the restore begins with, or empty if the URL names a file
 * @param changedBytes the size of the keys and values that are replayed
 */
public record RestorePreview(
        RestoreCandidate data, Optional<Snapshot> snapshot, long changedBytes, List<String> warnings) {
    /** Inspects the request, and fails if the restore would be refused. The caller must delete the scratch directory. */
    public static RestorePreview of(RestorePorts ports, RestoreExecutor.Invocation invocation, Path scratch)
            throws CommandFailedException, IOException {
        try (RestoreWorkspace workspace = new RestoreWorkspace(scratch.resolve("work"))) {
            RestoreSourceLoader loader = new RestoreSourceResolver(ports, workspace, invocation)
                    .atUrl(invocation.location().orElseThrow(), true);
            RestoreSource source = loader.choose();
            List<String> warnings = new ArrayList<>(
                    loader.lines(source.candidate().version().revision()).lines());
            source.description().flatMap(Snapshot::doubt).ifPresent(warnings::add);
            return new RestorePreview(
                    source.candidate(),
                    source.description(),
                    source.changes().map(FetchedChanges::bytes).orElse(0L),
                    warnings);
        }
    }

    /** Returns the free space that the restore requires on etcd's disk. */
    public long diskBytes() {
        return RestoreWorkspace.neededFor(snapshot.orElseThrow().size() + 2 * changedBytes);
    }
}
