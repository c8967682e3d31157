package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.rules.DataName;
import io.etcdaws.backup.restore.rules.RestoreConsent;
import io.etcdaws.backup.snapshot.SnapshotFile;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * Exports data as a file for {@code etcdutl snapshot restore}. It chooses and fetches the data as a restore does.
 *
 * @param node where this node has its own data, which is only read
 * @param scratch a directory on the same disk as the exported file, which the caller must delete
 */
public record SnapshotExporter(
        RestorePorts ports,
        EtcdSnapshotTool tool,
        RestoreExecutor.Target node,
        RestoreExecutor.Invocation invocation,
        Path scratch) {

    /** Holds a complete snapshot in the scratch directory, and the lines to show to the operator. */
    public record Made(Path snapshot, RestoreSummary summary) {
        public long revision() {
            return summary.data().version().revision();
        }

        public List<String> lines() {
            return summary.lines();
        }

        /** Moves the snapshot atomically to a file, which must not exist yet. */
        public void moveTo(Path file) throws IOException {
            Files.setPosixFilePermissions(snapshot, PosixFilePermissions.fromString("rw-------"));
            DurableFiles.keep(snapshot, file);
        }
    }

    public Made make() throws CommandFailedException, IOException {
        try (RestoreWorkspace workspace = new RestoreWorkspace(scratch.resolve("work"))) {
            RestoreSourceLoader loader = open(workspace);
            DataDirectoryPreparer preparer = new DataDirectoryPreparer(ports, tool, workspace, node.policy());
            return loader.use(preparer, (source, database) -> {
                RestoreSummary.Builder lines = new RestoreSummary.Builder()
                        .say("Data to export: " + database.data())
                        .addAll(database.findings());
                if (source.changes().isPresent()) {
                    preparer.fitQuota(database, source, lines);
                }
                lines.addAll(loader.lines(database.data().version().revision()));
                return finish(database, lines.of(database.data(), loader.proof()));
            });
        }
    }

    private RestoreSourceLoader open(RestoreWorkspace workspace) throws CommandFailedException, IOException {
        RestoreSourceResolver resolver = new RestoreSourceResolver(ports, workspace, invocation);
        if (invocation.location().isPresent()) {
            return resolver.atUrl(invocation.location().get(), false);
        }
        DataDirectorySwap own = new DataDirectorySwap(node.dataDirectory(), node.present());
        return switch (invocation.request().source()) {
            case DataName.Latest() -> inGroup(resolver, own, workspace);
            case DataName.StandardInput() -> resolver.withoutGroup(resolver.standardInput(), false);
            case DataName.MayBeFile name ->
                needsGroup(name, own)
                        ? inGroup(resolver, own, workspace)
                        : resolver.withoutGroup(resolver.file(name), false);
        };
    }

    private RestoreSourceLoader inGroup(
            RestoreSourceResolver resolver, DataDirectorySwap own, RestoreWorkspace workspace)
            throws CommandFailedException, IOException {
        return resolver.inGroup(
                new NodeDataFinder(ports, tool, own, workspace, ports.aws().observe()),
                RestoreConsent.unattended(invocation.request()));
    }

    /**
     * Returns whether the export must observe the group to get its data. That includes a database that etcd uses, which must be streamed because a
     * copy could be torn.
     */
    private static boolean needsGroup(DataName.MayBeFile name, DataDirectorySwap own) throws IOException {
        Path file = Path.of(name.fileName()).toAbsolutePath().normalize();
        boolean isId = switch (name) {
            case DataName.OfSnapshot _, DataName.OfNamedSnapshot _, DataName.OfInstance _ -> true;
            case DataName.Place _ -> false;
        };
        return (isId && !Files.exists(file)) || (file.equals(own.presentDatabase()) && own.isInUse());
    }

    private Made finish(DataDirectoryPreparer.Database database, RestoreSummary summary) throws IOException {
        Path snapshot = ports.operator().progress("Computing the checksum").during(() -> {
            SnapshotFile.addChecksum(database.file());
            return Files.move(database.file(), scratch.resolve("snapshot"));
        });
        return new Made(snapshot, summary);
    }
}
