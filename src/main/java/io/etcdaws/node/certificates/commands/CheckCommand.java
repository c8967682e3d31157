package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.node.certificates.NodeCertificates;
import io.etcdaws.node.certificates.TlsOptions;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.cli.UsageException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Checks the content of a source. */
record CheckCommand(Function<CommandSession, CertificateContext> contexts) implements ReadOnlyCommand {
    private static final Option<String> AUTHORITY =
            Option.text("--authority", "SOURCE", "The source of an authority, as for setup --tls-authority.");
    private static final Option<String> CLIENT =
            Option.text("--client", "SOURCE", "The source of a client certificate, as for setup --tls-client.");

    @Override
    public CommandUsage usage() {
        return CommandUsage.of("certificates check", "Fail if this machine cannot use the content of a source.")
                .withDetails(
                        "For an authority, it verifies a trial certificate for this machine, and prints the format: 1 for a single certificate with its key, 2 for the output of certificates authority.")
                .withOptions(AUTHORITY, CLIENT)
                .withExample("certificates check --authority secretsmanager:etcd/authority", "Check a secret.");
    }

    @Override
    public CommandReport run(CommandSession session) throws CommandFailedException, UsageException {
        Optional<String> authority = session.invocation().value(AUTHORITY);
        Optional<String> client = session.invocation().value(CLIENT);
        if (authority.isPresent() == client.isPresent()) {
            throw new UsageException("certificates check needs either --authority or --client");
        }
        CertificateContext context = contexts.apply(session);
        NodeCertificates certificates = context.certificates();
        try {
            if (client.isPresent()) {
                certificates.checkClient(client.get());
                return CommandReport.NOTHING;
            }
            int format = certificates
                    .checkAuthority(
                            authority.orElseThrow(),
                            TlsOptions.readNames(context.machine()),
                            warning -> session.terminal().errors().println("etcd-aws: " + warning))
                    .number();
            return CommandReport.of(String.valueOf(format), Map.of("format", format));
        } catch (IOException e) {
            throw CertificateCommands.failed(e);
        }
    }
}
