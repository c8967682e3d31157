package io.etcdaws.node.certificates.commands;

import io.etcdaws.node.certificates.ApplicationUser;
import io.etcdaws.node.certificates.CertificateContext;
import io.etcdaws.node.certificates.ClientCredentialsIssuer;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.etcd.ClientRestriction;
import io.etcdaws.platform.etcd.EtcdClient;
import io.etcdaws.platform.etcd.KeyPermission;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Prints a client's credentials, and gives its user the keys that the options name. */
final class ClientCommand extends CertificateChangeCommand<ClientCommand.Plan> {
    record Plan(ClientCredentialsIssuer.Plan credentials, ApplicationUser user, List<ApplicationUser.Step> steps) {}

    private static final Option<String> READ = Option.text(
                    "--read",
                    "PREFIX",
                    "Let the user read the keys with this prefix. Creates the user and its role if necessary. Repeatable.")
            .repeatable();
    private static final Option<String> WRITE = Option.text(
                    "--write", "PREFIX", "The same, for reading and writing. Repeatable.")
            .repeatable();
    private static final Option<Duration> DAYS = Option.of(
            "--days",
            "N",
            ClientCommand::days,
            "For how many days the certificate is valid. Default: as long as the authority.");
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
                .withDetails(
                        "If you run it again, it prints a new certificate. The user keeps its rights to other prefixes.")
                .withArgument("NAME", "The user of etcd. The user client may read and write keys.")
                .withOptions(READ, WRITE, DAYS, AUTHORITY, JSON_API)
                .withExample(
                        "certificates client shop --write shop/ --days 365",
                        "On a member, create the user shop, and print its credentials.")
                .withExample("certificates client --json-api", "Print a certificate for Patroni.");
    }

    @Override
    public void check(ParsedCommandLine line) throws UsageException {
        prefixesIn(line);
    }

    @Override
    public Plan plan(CommandSession session) throws IOException, UsageException {
        ParsedCommandLine line = session.invocation();
        Optional<String> name = userIn(line);
        ApplicationUser user = new ApplicationUser(context(session), name.orElse(""), prefixesIn(line));
        return new Plan(
                new ClientCredentialsIssuer(context(session)).plan(name, line.value(AUTHORITY)), user, user.plan());
    }

    private static Duration days(String text) {
        if (!text.matches("[1-9][0-9]{0,4}")) {
            throw new IllegalArgumentException("'" + text + "' is not a number of days, such as 365");
        }
        return Duration.ofDays(Long.parseLong(text));
    }

    private static Map<String, KeyPermission.Right> prefixesIn(ParsedCommandLine line) throws UsageException {
        Map<String, KeyPermission.Right> prefixes = new TreeMap<>();
        for (ParsedCommandLine.Given given : line.given()) {
            if (given.name().equals(WRITE.name())) {
                prefixes.put(given.value(), KeyPermission.Right.READWRITE);
            } else if (given.name().equals(READ.name())) {
                prefixes.putIfAbsent(given.value(), KeyPermission.Right.READ);
            }
        }
        if (prefixes.isEmpty()) {
            return prefixes;
        }
        if (line.has(JSON_API) || line.has(AUTHORITY)) {
            throw new UsageException(
                    "--read and --write create a user for this member's cluster, so leave out --json-api and --authority");
        }
        if (line.argument()
                .filter(Set.of("root", ClientRestriction.CLIENT, ClientRestriction.MARK)::contains)
                .isPresent()) {
            throw new UsageException(
                    "etcd-aws needs the role " + line.argument().orElseThrow() + " as it is. Choose another NAME");
        }
        if (prefixes.containsKey("")) {
            throw new UsageException(
                    "a PREFIX is empty. For all keys, use the NAME client, without --read and --write");
        }
        if (prefixes.entrySet().stream()
                .anyMatch(it ->
                        it.getValue() != KeyPermission.Right.READ && EtcdClient.LOCK_KEY.startsWith(it.getKey()))) {
            throw new UsageException(
                    "no application may write the key " + EtcdClient.LOCK_KEY + ". Choose a longer PREFIX");
        }
        return prefixes;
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
    public CommandReport describe(Plan plan) {
        return planned(Stream.concat(
                        plan.steps().stream().map(ApplicationUser.Step::line), plan.credentials().steps().stream())
                .toList());
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session) throws IOException {
        // The certificate comes first, so that a refused lifetime changes nothing.
        String content = new ClientCredentialsIssuer(context(session))
                .apply(plan.credentials(), session.invocation().value(DAYS));
        for (ApplicationUser.Step step : plan.steps()) {
            plan.user().take(step);
            session.terminal().errors().println("etcd-aws: done: " + step.line());
        }
        return CommandReport.of(content, Map.of("credentials", content));
    }
}
