package io.etcdaws.membership;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.datadir.EtcdData;
import java.nio.file.Path;
import java.util.Optional;

/** Shows whose data a directory holds. */
public final class DataIdCommand implements ReadOnlyCommand {
    private record Ids(String member, String cluster) {}

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "data-id",
                        "Show the ids of the member and the cluster that a data directory of etcd belongs to.")
                .withArgument("DIRECTORY", "The directory that contains member/wal.")
                .withExample("data-id /var/lib/etcd", "Show the ids of this node.");
    }

    @Override
    public CommandReport run(CommandSession session) throws UsageException, CommandFailedException {
        String directory =
                session.invocation().argument().orElseThrow(() -> new UsageException("a data directory is required"));
        Identity identity = new EtcdData(Path.of(directory), EtcdData.Origin.DEFAULT, Optional.empty())
                .inspect()
                .directory()
                .identity()
                .orElseThrow(() -> new CommandFailedException(
                        ExitCode.FAILED, "cannot read a write-ahead log of etcd in " + directory));
        Ids ids = new Ids(identity.member().toString(), identity.cluster().toString());
        return CommandReport.of(ids.member() + " " + ids.cluster(), ids);
    }
}
