package io.etcdaws.tls;

import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Command;
import io.etcdaws.platform.cli.CommandGroup;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.tls.rules.TlsFacts;
import io.etcdaws.tls.rules.TlsStageRules;
import io.etcdaws.tls.rules.TlsStep;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** {@code tls enable} and {@code tls disable}. */
public record TlsCommand(boolean enables, TlsPorts.Opener opener) implements MutatingCommand<TlsCommand.Plan> {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Option<Boolean> YES =
            Option.flag("--yes", "Do not ask if writes will pause, as in a cluster of one or two.");
    private static final Option<TlsStage> ENABLE_TO =
            to("The last stage to begin: trust, peers (default), authentication or closed.", TlsStage.OFF);
    private static final Option<TlsStage> DISABLE_TO =
            to("The last stage to begin: authentication, peers, trust (default) or off.", TlsStage.CLOSED);
    private static final List<Option<String>> FOR_SETUP = List.of(
            Option.text(
                    "--tls-authority",
                    "SOURCE",
                    "As for setup: where the generated CA is stored. Required the first time on each member."),
            Option.text(
                    "--tls-client",
                    "SOURCE",
                    "As for setup: where the client certificate of the proxies is stored. Required the first time on each proxy."),
            Option.text(
                            "--tls-name",
                            "NAME",
                            "As for setup: another DNS name for the certificate of a member. Repeatable.")
                    .repeatable());

    record Plan(TlsPorts ports, TlsFacts facts, TlsStep first) {}

    private record Result(String stage, List<String> steps, Problem.Shown state) {}

    public static List<Command> all() {
        return List.of(
                new CommandGroup(CommandUsage.of("tls", "Turn TLS on or off in a running cluster.")),
                new TlsCommand(true, LocalTlsPorts::open),
                new TlsCommand(false, LocalTlsPorts::open));
    }

    private static Option<TlsStage> to(String description, TlsStage start) {
        return Option.of(
                "--to",
                "STAGE",
                text -> TlsStage.parse(text.toLowerCase(Locale.ROOT))
                        .filter(it -> it != start)
                        .orElseThrow(() ->
                                new IllegalArgumentException("'" + text + "' is no stage on this way. " + description)),
                description);
    }

    @Override
    public CommandUsage usage() {
        List<Option<?>> options = new ArrayList<>(List.of(enables ? ENABLE_TO : DISABLE_TO));
        options.addAll(enables ? FOR_SETUP : List.of());
        options.addAll(List.of(
                YES,
                CommonOptions.TIMEOUT.describedAs(
                        "How long to wait for the other members before each step. Default: 5m.")));
        CommandUsage usage = enables
                ? CommandUsage.of(
                                "tls enable",
                                "Lead a running cluster to TLS with the generated CA, one stage after another.")
                        .withExample(
                                "tls enable --tls-authority secretsmanager:etcd/authority",
                                "Let the members talk over TLS. Clients can go on without it.")
                        .withExample("tls enable --to closed", "Lock out all clients without TLS and a user.")
                : CommandUsage.of("tls disable", "Lead a cluster with the generated CA back to plain connections.")
                        .withExample(
                                "tls disable",
                                "Let everybody who reaches the port use all keys. Clients with TLS go on working.");
        return usage.withDetails(
                        "Run it as root on each member in turn, until it names no further member. With --group, it does that by itself. etcd restarts once in"
                                + " each stage, except authentication. On a proxy, it takes the stage of the cluster.")
                .withOptions(options.toArray(Option<?>[]::new));
    }

    private TlsStep next(TlsFacts facts, ParsedCommandLine line) {
        TlsStage target = enables
                ? line.value(ENABLE_TO).orElse(TlsStage.PEERS)
                : line.value(DISABLE_TO).orElse(TlsStage.TRUST);
        return new TlsStageRules(enables, target, facts).next();
    }

    @Override
    public Plan plan(CommandSession session) throws IOException, CommandFailedException, UsageException {
        TlsPorts ports = opener.open(
                session,
                session.invocation().given().stream()
                        .filter(given ->
                                FOR_SETUP.stream().anyMatch(it -> it.name().equals(given.name())))
                        .map(given -> List.of(given.name(), given.value()))
                        .toList());
        TlsFacts facts = ports.look();
        TlsStep first = next(facts, session.invocation());
        if (first instanceof TlsStep.Refuse(Problem why)) {
            throw new CommandFailedException(ExitCode.REFUSED, why);
        }
        if (first instanceof TlsStep.Begin begin && session.invocation().has(CommonOptions.DRY_RUN)) {
            ports.check(begin.stage());
            begin.warning().ifPresent(session.terminal().errors()::println);
        }
        return new Plan(ports, facts, first);
    }

    @Override
    public CommandReport describe(Plan plan) {
        String step = plan.first() instanceof TlsStep.Wait(String why)
                ? "wait, because " + why
                : plan.first().text();
        return CommandReport.of(step, Map.of("step", step));
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session)
            throws IOException, CommandFailedException, UsageException {
        ParsedCommandLine line = session.invocation();
        TlsStepRunner runner = new TlsStepRunner(
                session,
                plan.ports(),
                facts -> next(facts, line),
                line.value(CommonOptions.TIMEOUT).orElse(TIMEOUT),
                line.has(YES));
        TlsStep.Done done = runner.run(plan.facts());
        return CommandReport.of(
                done.text(),
                new Result(done.stage().toString(), runner.taken(), done.state().shown(null, null)));
    }
}
