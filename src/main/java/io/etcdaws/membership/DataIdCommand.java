package io.etcdaws.membership;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Misuse;
import io.etcdaws.platform.cli.Query;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
import io.etcdaws.platform.datadir.EtcdData;
import java.nio.file.Path;
import java.util.Optional;

/** Shows whose data a directory holds. */
public final class DataIdCommand implements Query {
    private record Ids(String member, String cluster) {}

    @Override
    public Usage usage() {
        return Usage.of(
                        "data-id",
                        "Show the ids of the member and the cluster that a data directory of etcd belongs to.")
                .withArgument("DIRECTORY", "The directory that contains member/wal.")
                .withExample("data-id /var/lib/etcd", "Show the ids of this node.");
    }

    @Override
    public Report run(Session session) throws Misuse, CommandFailed {
        String directory =
                session.invocation().argument().orElseThrow(() -> new Misuse("a data directory is required"));
        Identity identity = new EtcdData(Path.of(directory), EtcdData.Origin.DEFAULT, Optional.empty())
                .inspect()
                .directory()
                .identity()
                .orElseThrow(() ->
                        new CommandFailed(ExitCode.FAILED, "cannot read a write-ahead log of etcd in " + directory));
        Ids ids = new Ids(identity.member().toString(), identity.cluster().toString());
        return Report.of(ids.member() + " " + ids.cluster(), ids);
    }
}
