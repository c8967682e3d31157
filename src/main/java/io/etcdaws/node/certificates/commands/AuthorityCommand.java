package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.AuthorityIssuer;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.cli.Query;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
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
            String content = AuthorityIssuer.newAuthority(Instant.now()).content();
            return Report.of(content, Map.of("authority", content));
        } catch (IOException e) {
            throw CertificateCommands.failed(e);
        }
    }
}
