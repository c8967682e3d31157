package io.etcdaws.platform.cli;

import io.etcdaws.model.PasswordRedactor;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.Version;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.UserPathCheck;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.AtExit;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a command line. Prints the result or the failure, and chooses the exit code.
 *
 * @param isOffInstance whether this machine is known to be no instance
 */
public record CommandRunner(
        CommandTree commands, Map<String, String> environment, Terminal terminal, BooleanSupplier isOffInstance) {
    public CommandRunner(CommandTree commands, Map<String, String> environment, Terminal terminal) {
        this(commands, environment, terminal, () -> false);
    }

    public ExitCode run(String... arguments) {
        CommandLineParser parser = new CommandLineParser(commands, arguments);
        OutputFormat format = parser.output();
        try {
            ParsedCommandLine parsedCommandLine = parse(parser, arguments);
            format = parsedCommandLine.output();
            CommandReport report = withWayFromElsewhere(run(parsedCommandLine), parsedCommandLine)
                    .withProblem(it -> commands.reportedBy(parsedCommandLine, it));
            ExitCode code = print(report, format);
            report.problem().ifPresent(why -> log().error("{}", why.withRemark("exit code " + code.code())));
            return code;
        } catch (UsageException e) {
            Problem misuse = new Problem(
                    PasswordRedactor.hidden(e.problem().text()), e.problem().fix());
            return refuse(misuse.withRemark("see " + parser.command().usage().fullName() + " --help"), format);
        } catch (ConfigurationException e) {
            return refuse(Problem.of("configuration error: " + e.getMessage()), format);
        } catch (InvalidPathException e) {
            return refuse(Problem.of("'" + e.getInput() + "': " + UserPathCheck.NOT_ENCODABLE), format);
        } catch (Exception | Error e) {
            if (AtExit.hasBegun()) {
                return ExitCode.FAILED; // A signal has cancelled the command, and decides the exit code.
            }
            log().error("this is a bug, please report it", e);
            return print(CommandReport.NOTHING.failing(ExitCode.BUG, "this is a bug, please report it: " + e), format);
        }
    }

    private ParsedCommandLine parse(CommandLineParser parser, String... arguments) throws UsageException, IOException {
        try {
            return parser.parse();
        } catch (UsageException e) {
            if (parser.namesGroupFirst()) {
                throw e;
            }
            ParsedCommandLine empty = new ParsedCommandLine(parser.command(), List.of(), List.of(), Optional.empty());
            try (CommandSession session = new CommandSession(empty, commands, environment, terminal)) {
                parser.command().misused(List.of(arguments), e, session);
            }
            throw e;
        }
    }

    private CommandReport run(ParsedCommandLine parsedCommandLine) throws Exception {
        Command command = parsedCommandLine.command();
        if (parsedCommandLine.has(CommonOptions.HELP)) {
            String help = HelpFormatter.of(command, commands);
            return CommandReport.of(help, Map.of("help", help));
        }
        if (parsedCommandLine.has(CommonOptions.VERSION)) {
            return CommandReport.of(
                    "etcd-aws " + Version.read() + " (commit " + Version.commit() + ")",
                    new TreeMap<>(Map.of("version", Version.read(), "commit", Version.commit())));
        }
        command.check(parsedCommandLine);
        if (parsedCommandLine.target().isEmpty()) {
            parsedCommandLine.warnings().forEach(warning -> terminal.errors().println("etcd-aws: " + warning));
            if (fromElsewhere(parsedCommandLine).isPresent() && isOffInstance.getAsBoolean()) {
                return CommandReport.NOTHING.failing(
                        ExitCode.METADATA, "this machine is no EC2 instance, and the command works on a member");
            }
        }
        try (CommandSession session = new CommandSession(parsedCommandLine, commands, environment, terminal)) {
            // Periodic mode and the sandbox do not end. Outside a terminal, only a command's own steps are shown.
            if (terminal.isInteractive()
                    && (command instanceof ReadOnlyCommand || command instanceof MutatingCommand)) {
                session.progress("Working");
            }
            Optional<ParsedCommandLine.Target> target = parsedCommandLine.target();
            return target.isPresent()
                    ? commands.relay().orElseThrow().run(target.get(), session)
                    : command.run(session);
        } catch (CommandFailedException e) {
            return CommandReport.of("", e.details()).failing(e.exitCode(), e.problem());
        } catch (CredentialsException e) {
            return failed(ExitCode.CONFIGURATION, e);
        } catch (EtcdException e) {
            return CommandReport.NOTHING.failing(ExitCode.ETCD_REFUSED, problemOf(e));
        } catch (AwsCallException e) {
            return failed(ExitCode.AWS, e);
        } catch (IOException e) {
            return CommandReport.NOTHING.failing(e);
        }
    }

    private CommandReport withWayFromElsewhere(CommandReport report, ParsedCommandLine line) {
        boolean mayBeElsewhere = report.exitCode() == ExitCode.METADATA || report.exitCode() == ExitCode.GROUP;
        return mayBeElsewhere
                ? report.withProblem(it -> it.then(fromElsewhere(line).orElse(Fix.NONE)))
                : report;
    }

    private Optional<Fix> fromElsewhere(ParsedCommandLine line) {
        return line.target().isPresent() || line.command().usage().name().isEmpty()
                ? Optional.empty()
                : commands.relay().flatMap(it -> it.fromElsewhere(line));
    }

    private static Problem problemOf(EtcdException failure) {
        return switch (failure.kind()) {
            case CONNECTION_REFUSED ->
                new Problem(
                        failure.detail() + ". No etcd listens there",
                        Fix.of("see why, and what to do", EtcdAwsCommand.STATUS));
            case BROKEN, TIMED_OUT ->
                new Problem(failure.detail(), Fix.of("see whether that member serves", EtcdAwsCommand.STATUS));
            case NO_SPACE -> new Problem(failure.detail(), Fix.of("see which step helps", EtcdAwsCommand.USAGE));
            default -> Problem.of(failure.detail());
        };
    }

    private static CommandReport failed(ExitCode code, Exception failure) {
        return CommandReport.NOTHING.failing(code, FileErrors.describe(failure));
    }

    /** Without the log, which may not be configured yet. */
    private ExitCode refuse(Problem why, OutputFormat format) {
        terminal.errors().println("etcd-aws: " + why);
        return print(CommandReport.NOTHING.failing(ExitCode.CONFIGURATION, why), format);
    }

    private ExitCode print(CommandReport report, OutputFormat format) {
        terminal.results().print(report.as(format));
        terminal.results().flush();
        return report.exitCode();
    }

    /** Created on demand, because most usage errors need no log. */
    private static Logger log() {
        return LoggerFactory.getLogger(CommandRunner.class);
    }
}
