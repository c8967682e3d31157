package io.etcdaws.commands.certificates;

import io.etcdaws.cli.Query;
import io.etcdaws.cli.Report;
import io.etcdaws.cli.Session;
import io.etcdaws.cli.Usage;
import io.etcdaws.node.certificates.Issuer;
import io.etcdaws.reconcile.CommandFailed;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;

/** Prints a new authority. */
final class AuthorityCommand implements Query {
    @Override
    public Usage usage() {
        return Usage.of("certificates authority", "Print a new authority. Only members may read it.")
                .withExample("certificates authority", "Print the content of a file for setup --tls-authority.");
    }

    @Override
    public Report run(Session session) throws CommandFailed {
        try {
            String content = Issuer.newAuthority(Instant.now()).content();
            return Report.of(content, Map.of("authority", content));
        } catch (IOException e) {
            throw CertificateCommands.failed(e);
        }
    }
}
