package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.AuthorityIssuer;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.util.Map;

/** Prints a new authority. */
final class AuthorityCommand implements ReadOnlyCommand {
    @Override
    public CommandUsage usage() {
        return CommandUsage.of("certificates authority", "Print a new authority. Only members may read it.")
                .withExample("certificates authority", "Print the content of a file for setup --tls-authority.");
    }

    @Override
    public CommandReport run(CommandSession session) throws CommandFailedException {
        try {
            String content = AuthorityIssuer.newAuthority(Threads.wallClock()).content();
            return CommandReport.of(content, Map.of("authority", content));
        } catch (IOException e) {
            throw CertificateCommands.failed(e);
        }
    }
}
