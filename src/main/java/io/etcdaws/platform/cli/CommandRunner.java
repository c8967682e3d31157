package io.etcdaws.platform.cli;

import io.etcdaws.model.PasswordRedactor;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.Version;
import io.etcdaws.platform.aws.AwsFailure;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.TypedPath;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.os.AtExit;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a command line. Prints the result or the failure, and chooses the exit code. */
public record CommandRunner(CommandTree commands, Map<String, String> environment, Terminal terminal) {
    public ExitCode run(String... arguments) {
        CommandLineParser parser = new CommandLineParser(commands, arguments);
        OutputFormat format = parser.output();
        try {
            Invocation invocation = parse(parser, arguments);
            format = invocation.output();
            Report report = run(invocation);
            ExitCode code = print(report, format);
            report.problem().ifPresent(why -> log().error("{}", why.withRemark("exit code " + code.code())));
            return code;
        } catch (Misuse e) {
            Problem misuse = new Problem(
                    PasswordRedactor.hidden(e.problem().text()), e.problem().fix());
            return refuse(misuse.withRemark("see " + parser.command().usage().fullName() + " --help"), format);
        } catch (ConfigurationException e) {
            return refuse(Problem.of("configuration error: " + e.getMessage()), format);
        } catch (InvalidPathException e) {
            return refuse(Problem.of("'" + e.getInput() + "': " + TypedPath.NOT_ENCODABLE), format);
        } catch (Exception | Error e) {
            if (AtExit.hasBegun()) {
                return ExitCode.FAILED; // A signal has cancelled the command, and decides the exit code.
            }
            log().error("this is a bug, please report it", e);
            return print(Report.NOTHING.failing(ExitCode.BUG, "this is a bug, please report it: " + e), format);
        }
    }

    private Invocation parse(CommandLineParser parser, String... arguments) throws Misuse, IOException {
        try {
            return parser.parse();
        } catch (Misuse e) {
            Invocation empty = new Invocation(parser.command(), List.of(), List.of());
            try (Session session = new Session(empty, commands, environment, terminal)) {
                parser.command().misused(List.of(arguments), e, session);
            }
            throw e;
        }
    }

    private Report run(Invocation invocation) throws Exception {
        Command command = invocation.command();
        if (invocation.has(Options.HELP)) {
            String help = Help.of(command, commands);
            return Report.of(help, Map.of("help", help));
        }
        if (invocation.has(Options.VERSION)) {
            return Report.of(
                    "etcd-aws " + Version.read() + " (commit " + Version.commit() + ")",
                    new TreeMap<>(Map.of("version", Version.read(), "commit", Version.commit())));
        }
        command.check(invocation);
        invocation.warnings().forEach(warning -> terminal.errors().println("etcd-aws: " + warning));
        try (Session session = new Session(invocation, commands, environment, terminal)) {
            // Periodic mode and the sandbox do not end. Outside a terminal, only a command's own steps are shown.
            if (terminal.isInteractive() && (command instanceof Query || command instanceof Change)) {
                session.progress("Working");
            }
            return command.run(session);
        } catch (CommandFailed e) {
            return Report.NOTHING.failing(e.exitCode(), e.problem());
        } catch (CredentialsException e) {
            return failed(ExitCode.CONFIGURATION, e);
        } catch (EtcdException e) {
            return Report.NOTHING.failing(ExitCode.ETCD_REFUSED, problemOf(e));
        } catch (AwsFailure e) {
            return failed(ExitCode.AWS, e);
        } catch (IOException e) {
            return Report.NOTHING.failing(e);
        }
    }

    private static Problem problemOf(EtcdException failure) {
        return switch (failure.kind()) {
            case CONNECTION_REFUSED ->
                new Problem(
                        failure.detail() + ". No etcd listens there",
                        Fix.of("see why, and what to do", EtcdAwsCommand.STATUS));
            case NO_SPACE -> new Problem(failure.detail(), Fix.of("see which step helps", EtcdAwsCommand.USAGE));
            default -> Problem.of(failure.detail());
        };
    }

    private static Report failed(ExitCode code, Exception failure) {
        return Report.NOTHING.failing(code, String.valueOf(failure.getMessage()));
    }

    /** Without the log, which may not be configured yet. */
    private ExitCode refuse(Problem why, OutputFormat format) {
        terminal.errors().println("etcd-aws: " + why);
        return print(Report.NOTHING.failing(ExitCode.CONFIGURATION, why), format);
    }

    private ExitCode print(Report report, OutputFormat format) {
        terminal.results().print(report.as(format));
        terminal.results().flush();
        return report.exitCode();
    }

    /** Created on demand, because most usage errors need no log. */
    private static Logger log() {
        return LoggerFactory.getLogger(CommandRunner.class);
    }
}
