package io.etcdaws.cli;

import io.etcdaws.aws.AwsFailure;
import io.etcdaws.cli.CommandLineParser.Misuse;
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
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts etcd-aws. */
public final class Main {
    /** How long a run may take to stop after its timeout. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private static final Duration TIME_FOR_HOOKS = Duration.ofSeconds(3);

    /** Runs one-shot mode, periodic mode or a plan. Stops everything that it started before it returns. */
    interface Runner {
        ExitCode run(Invocation invocation, Settings settings) throws Exception;
    }

    /** A command that does its work and exits. */
    private interface Task {
        ExitCode run(Session session) throws Exception;
    }

    private final Map<String, String> environment;
    private final PrintStream results;
    private final PrintStream errors;
    private final Runner runner;

    /** Results go to standard output, and errors to standard error. */
    Main(Map<String, String> environment, PrintStream results, PrintStream errors, Runner runner) {
        this.environment = Map.copyOf(environment);
        this.results = results;
        this.errors = errors;
        this.runner = runner;
    }

    public static void main(String[] arguments) throws InterruptedException {
        Relaunch.run(List.of(arguments)).ifPresent(System::exit);
        ExitCode code = new Main(
                        System.getenv(), System.out, System.err, new ReconcilerRunner(System.getenv(), System.out))
                .run(arguments);
        ProcessExit.exit(code, TIME_FOR_HOOKS);
    }

    ExitCode run(String... arguments) {
        try {
            return run(CommandLineParser.parse(arguments));
        } catch (Misuse e) {
            return configurationError(String.valueOf(e.getMessage()));
        } catch (ConfigurationException e) {
            return configurationError("etcd-aws: configuration error: " + e.getMessage());
        } catch (Exception | Error e) {
            log().error("this is a bug, please report it", e);
            return ExitCode.BUG;
        }
    }

    private ExitCode run(Invocation invocation) throws Exception {
        if (invocation.has(Option.HELP)) {
            results.print(CommandLineParser.help(invocation.command()));
            return ExitCode.DONE;
        }
        if (invocation.has(Option.VERSION)) {
            results.println("etcd-aws " + Version.read());
            return ExitCode.DONE;
        }
        return switch (invocation.command()) {
            case RUN, PLAN -> reconcile(invocation);
            case SETUP -> throw new Misuse("setup only exists where a package has installed etcd-aws");
            case DOCTOR -> inSession(invocation, session -> new DoctorRunner(session).run());
            case SNAPSHOT ->
                throw new Misuse("snapshot needs a command: save, list, verify, prune or restore", Command.SNAPSHOT);
            case SAVE -> inSession(invocation, SnapshotRunner::save);
            case LIST -> inSession(invocation, SnapshotRunner::list);
            case VERIFY -> inSession(invocation, SnapshotRunner::verify);
            case PRUNE -> inSession(invocation, SnapshotRunner::prune);
            case RESTORE -> inSession(invocation, session -> new RestoreRunner(session).run());
            case DEFRAG -> inSession(invocation, MaintenanceRunner::defragment);
            case RESTART_ETCD -> inSession(invocation, MaintenanceRunner::restartEtcd);
            case SANDBOX -> runSandbox(CommandLineParser.sandboxOptions(invocation));
        };
    }

    private ExitCode runSandbox(SandboxOptions options) throws Exception {
        return switch (Sandbox.run(options, results, errors)) {
            case DONE -> ExitCode.DONE;
            case MISUSE -> ExitCode.CONFIGURATION;
            case FAILED -> ExitCode.TIMED_OUT;
        };
    }

    /** Only warnings are logged, because the results are on standard output. */
    private ExitCode inSession(Invocation invocation, Task task) throws Exception {
        Settings settings = Settings.load(invocation, environment);
        Logging.apply(Logging.quiet(settings.log()));
        try (Session session = new Session(invocation, settings, results)) {
            return task.run(session);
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

    private ExitCode reconcile(Invocation invocation) throws Exception {
        if (invocation.mode() == Mode.PERIODIC && invocation.has(Option.TIMEOUT)) {
            throw new Misuse("--timeout requires --once or plan");
        }
        Settings settings = Settings.load(invocation, environment);
        Logging.apply(settings.log());
        log().debug("the settings are read");
        settings.aws().network().describeProxies().ifPresent(log()::info);
        settings.warnings().forEach(warning -> log().warn("{}", warning));
        if (invocation.mode() == Mode.PERIODIC) {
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
