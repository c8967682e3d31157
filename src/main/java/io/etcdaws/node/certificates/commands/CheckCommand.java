package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.NodeCertificates;
import io.etcdaws.node.certificates.TlsOptions;
import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.cli.Misuse;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.Query;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Checks the content of a source. */
record CheckCommand(Function<Session, CertificateContext> sites) implements Query {
    private static final Option<String> AUTHORITY =
            Option.text("--authority", "SOURCE", "The source of an authority, as for setup --tls-authority.");
    private static final Option<String> CLIENT =
            Option.text("--client", "SOURCE", "The source of a client certificate, as for setup --tls-client.");

    @Override
    public Usage usage() {
        return Usage.of("certificates check", "Fail if this machine cannot use the content of a source.")
                .withDetails(
                        "For an authority, it verifies a trial certificate for this machine, and prints the format: 1 for a single certificate with its key, 2 for the output of certificates authority.")
                .withOptions(AUTHORITY, CLIENT)
                .withExample("certificates check --authority secretsmanager:etcd/authority", "Check a secret.");
    }

    @Override
    public Report run(Session session) throws CommandFailed, Misuse {
        Optional<String> authority = session.invocation().value(AUTHORITY);
        Optional<String> client = session.invocation().value(CLIENT);
        if (authority.isPresent() == client.isPresent()) {
            throw new Misuse("certificates check needs either --authority or --client");
        }
        CertificateContext site = sites.apply(session);
        NodeCertificates certificates = site.certificates();
        try {
            if (client.isPresent()) {
                certificates.checkClient(client.get());
                return Report.NOTHING;
            }
            int format = certificates
                    .checkAuthority(
                            authority.orElseThrow(),
                            TlsOptions.readNames(site.machine()),
                            warning -> session.terminal().errors().println("etcd-aws: " + warning))
                    .number();
            return Report.of(String.valueOf(format), Map.of("format", format));
        } catch (IOException e) {
            throw CertificateCommands.failed(e);
        }
    }
}
