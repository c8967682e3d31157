package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.node.certificates.ClientCredentialsIssuer;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.UsageException;
import java.io.IOException;
import java.util.Map;
import java.util.function.Function;

/** Prints a client's credentials. */
final class ClientCommand extends CertificateChangeCommand<ClientCredentialsIssuer.Plan> {
    private static final Option<String> AUTHORITY = Option.text(
            "--authority",
            "SOURCE",
            "A file or secretsmanager:SECRET. On a member, the default is the cluster's authority.");

    ClientCommand(Function<CommandSession, CertificateContext> contexts) {
        super(contexts);
    }

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "certificates client",
                        "Print a certificate for a user of etcd, its key, the cluster's CA certificate and its tokens.")
                .withDetails("The certificate is valid as long as the authority.")
                .withArgument("NAME", "The user of etcd. The user client may read and write keys.")
                .withOptions(AUTHORITY)
                .withExample(
                        "certificates client shop",
                        "On a member, print the credentials for the application whose user is shop.");
    }

    @Override
    public ClientCredentialsIssuer.Plan plan(CommandSession session) throws IOException, UsageException {
        String user = session.invocation()
                .argument()
                .orElseThrow(() -> new UsageException("certificates client needs the NAME of a user"));
        if (!user.matches("[A-Za-z0-9._-]{1,64}")) {
            throw new UsageException(
                    "NAME must be up to 64 letters, digits, dots, hyphens and underscores, not '" + user + "'");
        }
        return new ClientCredentialsIssuer(context(session))
                .plan(user, session.invocation().value(AUTHORITY));
    }

    @Override
    public CommandReport describe(ClientCredentialsIssuer.Plan plan) {
        return planned(plan.steps());
    }

    @Override
    public CommandReport apply(ClientCredentialsIssuer.Plan plan, CommandSession session) throws IOException {
        String content =
                new ClientCredentialsIssuer(context(session)).apply(plan).content();
        return CommandReport.of(content, Map.of("credentials", content));
    }
}
