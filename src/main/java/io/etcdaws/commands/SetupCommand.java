package io.etcdaws.commands;

import io.etcdaws.cli.Misuse;
import io.etcdaws.cli.Options;
import io.etcdaws.cli.Query;
import io.etcdaws.cli.Report;
import io.etcdaws.cli.Session;
import io.etcdaws.cli.Usage;

/** Points to the script that the launcher runs instead. */
final class SetupCommand implements Query {
    @Override
    public Usage usage() {
        return Usage.of("setup", "Configure and start etcd and etcd-aws on this machine.")
                .ignoring(Options.ONCE, Options.FORCE_NEW_CLUSTER, Options.CONFIG, Options.TIMEOUT)
                .withExample("setup --help", "Show the options.");
    }

    @Override
    public Report run(Session session) throws Misuse {
        throw new Misuse("setup only exists where a package has installed etcd-aws");
    }
}
