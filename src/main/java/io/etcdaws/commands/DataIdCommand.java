package io.etcdaws.commands;

import io.etcdaws.cli.Misuse;
import io.etcdaws.cli.Query;
import io.etcdaws.cli.Report;
import io.etcdaws.cli.Session;
import io.etcdaws.cli.Usage;
import io.etcdaws.datadir.EtcdData;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import java.nio.file.Path;
import java.util.Optional;

/** Shows whose data a directory holds. */
final class DataIdCommand implements Query {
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
