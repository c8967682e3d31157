package io.etcdaws.restore;

import io.etcdaws.files.FileErrors;
import io.etcdaws.model.Node;
import io.etcdaws.model.Policy;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.rules.backup.Candidate;
import io.etcdaws.rules.backup.RestoredRevision;
import io.etcdaws.snapshot.DamagedSnapshot;
import io.etcdaws.snapshot.Drill;
import io.etcdaws.snapshot.SnapshotFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/** Makes the data directory of the new cluster, and proves that the installed etcd serves it. Neither the group nor this node notices. */
record Preparation(Site site, EtcdTool tool, Workspace workspace, Policy policy) {
    /**
     * A data directory that is not in place.
     *
     * @param data what it was made from
     * @param finding whether etcd has served it, for the operator
     */
    record Prepared(Candidate data, Path directory, String finding) {}

    Prepared prepare(Source source, long highestRevision, Node self) throws IOException, CommandFailed {
        SnapshotFile file = fetch(source);
        Candidate data = source.candidate();
        if (data.kind() == Candidate.Kind.GIVEN || !file.hasChecksum()) {
            data = data.at(tool.revision(data.description(), file.path()));
        }
        long revision = data.version().revision();
        // Old members would take a cluster with the same token for theirs.
        String token =
                policy.clusterToken() + "-" + Long.toHexString(Instant.now().toEpochMilli());
        EtcdTool.NewMember member = new EtcdTool.NewMember(
                self.id().value(), policy.peerUrl(self.address()).text(), token);
        long ahead = RestoredRevision.of(Instant.now(), Math.max(highestRevision, revision)) - revision;
        Path directory = workspace.file("data");
        site.progress("Making the data directory").during(() -> tool.restore(file.path(), directory, member, ahead));
        Files.delete(file.path());
        return new Prepared(data, directory, tryOut(directory, source, file.size()));
    }

    private SnapshotFile fetch(Source source) throws IOException, CommandFailed {
        String name = source.candidate().description();
        workspace.requireRoom(name, source.size().orElse(0));
        try (InputStream opened = source.opener().open();
                InputStream stream = site.progress("Reading " + name).reading(opened, source.size())) {
            return SnapshotFile.unpack(name, stream, workspace.file("snapshot"), workspace.room());
        } catch (DamagedSnapshot | SnapshotFile.Refused e) {
            throw e;
        } catch (IOException e) {
            throw new IOException("cannot fetch " + name + ": " + FileErrors.describe(e), e.getCause());
        }
    }

    /** With a copy, because a running etcd lets leases expire. */
    private String tryOut(Path directory, Source source, long size) throws IOException {
        try {
            ScratchEtcd.requireMemory(size);
            Path copy = workspace.copyTree(directory, "trial");
            site.progress("Starting etcd with a copy").during(() -> site.serveInScratch(copy));
            RestoredData.delete(copy);
            return "The etcd of this node has served a copy of this data";
        } catch (Drill.Skipped e) {
            RestoredData.delete(workspace.file("trial"));
            return "It is not proven that etcd serves this data, because " + e.getMessage();
        } catch (IOException e) {
            String from = source.etcdVersion()
                    .map(it -> "It is from etcd " + it + ". ")
                    .orElse("");
            throw new IOException(
                    source.candidate().description() + " cannot be used: " + e.getMessage() + ". " + from
                            + "If the etcd of this node is older than the one that wrote the data, upgrade it first",
                    e);
        }
    }
}
