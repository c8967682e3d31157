package io.etcdaws.remote;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.SystemsManager;
import io.etcdaws.platform.cli.CommandGroup;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandRunner;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandTree;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.GroupRelay;
import io.etcdaws.platform.cli.InterruptionAdvice;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.UserTime;
import io.etcdaws.remote.rules.Placement;
import io.etcdaws.remote.rules.RemoteLine;
import io.etcdaws.remote.rules.RemoteLineRules;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs {@code etcd-aws --group NAME COMMAND}. */
public final class SystemsManagerRelay implements GroupRelay {
    @Override
    public Optional<Fix> fromElsewhere(ParsedCommandLine parsed) {
        return Optional.of(lineOf(parsed, ParsedCommandLine.Given::value))
                .filter(Placement::needsNode)
                .map(it -> Fix.of(
                        "on a machine outside the group, replace NAME with the name of the group",
                        EtcdAwsCommand.inGroup("NAME", it)));
    }

    @Override
    public CommandReport run(ParsedCommandLine.Target target, CommandSession session)
            throws CommandFailedException, IOException, UsageException {
        ParsedCommandLine parsed = session.invocation();
        if (parsed.command() instanceof CommandGroup words) {
            return words.run(session);
        }
        RemoteLine typed = lineOf(parsed, ParsedCommandLine.Given::value);
        Optional<Problem> refusal = new RemoteLineRules(typed, target.group(), target.instance()).refusal();
        if (refusal.isPresent()) {
            throw new CommandFailedException(ExitCode.CONFIGURATION, refusal.get());
        }
        Placement placement = Placement.of(typed).orElseThrow();
        if (placement == Placement.HERE) {
            String[] words = typed.and("--group", target.group()).words().stream()
                    .skip(1)
                    .toArray(String[]::new);
            return CommandReport.PRINTED.withExitCode(
                    new CommandRunner(session.commands(), session.environment(), session.terminal()).run(words));
        }
        RemoteLine line = new RemoteLineRules(
                        lineOf(parsed, it -> asMeantHere(it, session)), target.group(), target.instance())
                .toSend();
        RequestNote note = RequestNote.none();
        try {
            RemoteGroup group = new RemoteGroup(target.group(), session);
            if (!(parsed.command() instanceof ReadOnlyCommand) && !parsed.has(CommonOptions.DRY_RUN)) {
                String account = session.environment().getOrDefault("AWS_PROFILE", "") + " " + group.region();
                note = RequestNote.of(
                        account + " " + target.group(),
                        target.instance() + typed.line(),
                        session.environment(),
                        it -> session.terminal().errors().println("etcd-aws: " + it));
            }
            return run(new RemoteRequest(session, group, line, note), placement, target, session);
        } catch (AwsCallException e) {
            throw new CommandFailedException(
                    e.kind().isAboutGroup() ? ExitCode.GROUP : ExitCode.AWS, explain(e, target, note));
        }
    }

    private static CommandReport run(
            RemoteRequest request, Placement placement, ParsedCommandLine.Target target, CommandSession session)
            throws CommandFailedException, IOException {
        InterruptionAdvice advice = new InterruptionAdvice(session, request::interrupt);
        try {
            return request.run(placement, target.instance());
        } finally {
            advice.withdraw();
        }
    }

    private static Problem explain(AwsCallException failure, ParsedCommandLine.Target target, RequestNote note) {
        Problem problem = SystemsManager.denial(failure)
                .map(why -> new Problem(
                        why,
                        Fix.of(
                                "allow yourself what this command prints",
                                EtcdAwsCommand.iamPolicyForOperator(target.group()))))
                .orElseGet(() -> Problem.of(failure.getMessage()));
        return note.exists() ? problem.and(RemoteRequest.GOES_ON) : problem;
    }

    /** A time without a zone means that of the operator, and not that of the member. */
    private static String asMeantHere(ParsedCommandLine.Given given, CommandSession session) {
        if (optionOf(given, session.invocation()).parser().apply(given.value()) instanceof UserTime time
                && !time.assumed().isEmpty()) {
            time.explanation().ifPresent(it -> session.terminal().errors().println(given.name() + " " + it));
            return time.instant().toString();
        }
        return given.value();
    }

    private static RemoteLine lineOf(ParsedCommandLine parsed, Function<ParsedCommandLine.Given, String> value) {
        return new RemoteLine(
                parsed.command().usage().name(),
                parsed.arguments(),
                parsed.given().stream()
                        .map(it -> new RemoteLine.Word(
                                it.name(),
                                optionOf(it, parsed).isFlag() || it.value().equals(CommonOptions.NO_VALUE)
                                        ? Optional.empty()
                                        : Optional.of(value.apply(it))))
                        .toList());
    }

    private static Option<?> optionOf(ParsedCommandLine.Given given, ParsedCommandLine parsed) {
        return Stream.concat(
                        CommandTree.optionsOf(parsed.command()).stream(),
                        CommandTree.hiddenOptionsOf(parsed.command()).stream())
                .filter(it -> it.name().equals(given.name()))
                .findFirst()
                .orElseThrow();
    }
}
