package io.etcdaws.cli;

import io.etcdaws.aws.AwsFailure;
import io.etcdaws.cli.CommandLineParser.Examine;
import io.etcdaws.cli.CommandLineParser.Maintain;
import io.etcdaws.cli.CommandLineParser.ManageSnapshots;
import io.etcdaws.cli.CommandLineParser.Misuse;
import io.etcdaws.cli.CommandLineParser.Parsed;
import io.etcdaws.cli.CommandLineParser.Play;
import io.etcdaws.cli.CommandLineParser.RestoreSnapshot;
import io.etcdaws.cli.CommandLineParser.Show;
import io.etcdaws.etcd.CredentialsException;
import io.etcdaws.etcd.EtcdException;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.reconcile.ExitCode;
import io.etcdaws.reconcile.ReconcileSettings.Mode;
import io.etcdaws.sandbox.Sandbox;
import io.etcdaws.sandbox.SandboxOptions;
import io.etcdaws.snapshot.Drill;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts etcd-aws. */
public final class Main {
    /** How long a run may take to stop after its timeout. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private static final Duration TIME_FOR_HOOKS = Duration.ofSeconds(3);

    private final Map<String, String> environment;
    private final PrintStream results;
    private final PrintStream errors;
    private final Runner runner;

    /**
     * Creates the program.
     *
     * @param results standard output
     * @param errors standard error
     */
    Main(Map<String, String> environment, PrintStream results, PrintStream errors, Runner runner) {
        this.environment = Map.copyOf(environment);
        this.results = results;
        this.errors = errors;
        this.runner = runner;
    }

    public static void main(String[] arguments) {
        ExitCode code = new Main(
                        System.getenv(), System.out, System.err, new ReconcilerRunner(System.getenv(), System.out))
                .run(arguments);
        ProcessExit.exit(code, TIME_FOR_HOOKS);
    }

    ExitCode run(String... arguments) {
        try {
            Parsed parsed = CommandLineParser.parse(arguments);
            if (parsed instanceof Show show) {
                results.print(show.text());
                return ExitCode.DONE;
            }
            if (parsed instanceof Play play) {
                return play(play.options());
            }
            if (parsed instanceof RestoreSnapshot command) {
                return run(command.invocation(), settings -> RestoreRunner.run(command, settings, results));
            }
            if (parsed instanceof ManageSnapshots command) {
                return run(command.invocation(), settings -> new SnapshotRunner(settings, results).run(command));
            }
            if (parsed instanceof Examine command) {
                return run(command.invocation(), settings -> new DoctorRunner(settings, results).run(command));
            }
            if (parsed instanceof Maintain command) {
                Invocation invocation = command.invocation();
                return run(
                        invocation, settings -> MaintenanceRunner.run(command.task(), invocation, settings, results));
            }
            return parsed instanceof Misuse misuse
                    ? configurationError(misuse.hint())
                    : run(((CommandLineParser.Run) parsed).invocation());
        } catch (ConfigurationException e) {
            return configurationError("etcd-aws: configuration error: " + e.getMessage());
        } catch (Exception | Error e) {
            log().error("this is a bug, please report it", e);
            return ExitCode.BUG;
        }
    }

    private ExitCode play(SandboxOptions options) throws Exception {
        return switch (Sandbox.run(options, results, errors)) {
            case DONE -> ExitCode.DONE;
            case MISUSE -> ExitCode.CONFIGURATION;
            case FAILED -> ExitCode.TIMED_OUT;
        };
    }

    /** A command that does its work and exits. */
    @FunctionalInterface
    private interface Command {
        ExitCode run(Settings settings) throws Exception;
    }

    /** Only warnings are logged, because the results are on standard output. */
    private ExitCode run(Invocation invocation, Command command) throws Exception {
        TrustOnDemand.install(environment);
        Settings settings = Settings.load(invocation, environment);
        Logging.apply(Logging.quiet(settings.log()));
        try {
            return command.run(settings);
        } catch (CommandFailed e) {
            return failed(e.exitCode(), e);
        } catch (CredentialsException e) {
            return failed(ExitCode.CONFIGURATION, e);
        } catch (Drill.Skipped e) {
            return failed(ExitCode.REFUSED, e);
        } catch (EtcdException e) {
            return failed(ExitCode.ETCD_REFUSED, e);
        } catch (IOException e) {
            return failed(e.getCause() instanceof AwsFailure ? ExitCode.AWS : ExitCode.PEERS_FILE, e);
        }
    }

    private static ExitCode failed(ExitCode code, Exception failure) {
        log().error("{} (exit code {})", failure.getMessage(), code.code());
        return code;
    }

    private ExitCode run(Invocation invocation) throws Exception {
        TrustOnDemand.install(environment);
        Settings settings = Settings.load(invocation, environment);
        Logging.apply(settings.log());
        log().debug("the settings are read");
        settings.warnings().forEach(warning -> log().warn("{}", warning));
        if (invocation.mode() == Mode.PERIODIC && !invocation.dryRun()) {
            return runner.run(invocation, settings);
        }
        Duration limit = settings.reconcile().timeout().plus(GRACE);
        Thread watchdog = ProcessExit.after(limit, () -> ProcessExit.halt(limit));
        try {
            return runner.run(invocation, settings);
        } finally {
            watchdog.interrupt();
        }
    }

    private ExitCode configurationError(String message) {
        errors.println(message);
        return ExitCode.CONFIGURATION;
    }

    /** Created on demand, because most usage errors need no log. */
    private static Logger log() {
        return LoggerFactory.getLogger(Main.class);
    }
}
