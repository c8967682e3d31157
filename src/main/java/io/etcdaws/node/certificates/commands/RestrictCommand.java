package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.node.certificates.EtcdAuthEnabler;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;

/** Turns on etcd's authentication. */
final class RestrictCommand extends CertificateChangeCommand<List<String>> {
    RestrictCommand(Function<CommandSession, CertificateContext> contexts) {
        super(contexts);
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "certificates restrict",
                        "Turn on etcd's authentication, if it is off. Clients then only read and write keys.")
                .withDetails("It runs after each start of etcd, and waits up to ten minutes for a quorum.")
                .withExample("certificates restrict --dry-run", "Show whether clients are restricted.");
    }

    @Override
    public List<String> plan(CommandSession session) throws IOException {
        return new EtcdAuthEnabler(context(session)).plan();
    }

    @Override
    public CommandReport describe(List<String> steps) {
        return planned(steps);
    }

    @Override
    public CommandReport apply(List<String> steps, CommandSession session) throws IOException {
        return taken(steps.isEmpty() ? steps : new EtcdAuthEnabler(context(session)).apply(), session);
    }
}
