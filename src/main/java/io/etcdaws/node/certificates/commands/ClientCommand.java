package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.node.certificates.ClientCredentialsIssuer;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.UsageException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Prints a client's credentials. */
final class ClientCommand extends CertificateChangeCommand<ClientCredentialsIssuer.Plan> {
    private static final Option<String> AUTHORITY = Option.text(
            "--authority",
            "SOURCE",
            "A file or secretsmanager:SECRET. On a member, the default is the cluster's authority.");

    private static final Option<Boolean> JSON_API = Option.flag(
            "--json-api",
            "In place of NAME: print only a certificate that names no user, and its key. A client of etcd's JSON API needs that, and logs in with a password.");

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
                .withOptions(AUTHORITY, JSON_API)
                .withExample(
                        "certificates client shop",
                        "On a member, print the credentials for the application whose user is shop.")
                .withExample("certificates client --json-api", "Print a certificate for Patroni.");
    }

    @Override
    public ClientCredentialsIssuer.Plan plan(CommandSession session) throws IOException, UsageException {
        return new ClientCredentialsIssuer(context(session))
                .plan(userIn(session.invocation()), session.invocation().value(AUTHORITY));
    }

    private static Optional<String> userIn(ParsedCommandLine line) throws UsageException {
        if (line.has(JSON_API)) {
            if (line.argument().isPresent()) {
                throw new UsageException(
                        "give either NAME or --json-api. A client of the JSON API names its user when it logs in");
            }
            return Optional.empty();
        }
        String user = line.argument()
                .orElseThrow(() -> new UsageException("certificates client needs the NAME of a user, or --json-api"));
        if (!user.matches("[A-Za-z0-9._-]{1,64}")) {
            throw new UsageException(
                    "NAME must be up to 64 letters, digits, dots, hyphens and underscores, not '" + user + "'");
        }
        return Optional.of(user);
    }

    @Override
    public CommandReport describe(ClientCredentialsIssuer.Plan plan) {
        return planned(plan.steps());
    }

    @Override
    public CommandReport apply(ClientCredentialsIssuer.Plan plan, CommandSession session) throws IOException {
        String content = new ClientCredentialsIssuer(context(session)).apply(plan);
        return CommandReport.of(content, Map.of("credentials", content));
    }
}
