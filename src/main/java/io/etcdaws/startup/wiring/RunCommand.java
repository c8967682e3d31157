package io.etcdaws.startup.wiring;

import io.etcdaws.membership.peersfile.ActivityLock;
import io.etcdaws.membership.report.PlanReport;
import io.etcdaws.membership.round.RunResult;
import io.etcdaws.membership.rules.PlanRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.Version;
import io.etcdaws.platform.cli.Command;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.OutputFormat;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.ProcessExit;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.CommandLineOverrides;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.http.ClientTls;
import io.etcdaws.platform.logging.Logging;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one-shot or periodic mode. Each round decides first, and a dry run ends with the first decision. */
final class RunCommand implements Command {
    /** A run may take this long to stop after its timeout. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    @Override
    public CommandUsage usage() {
        return CommandUsage.of("", "Runs an etcd cluster on an AWS auto scaling group.")
                .withDetails(
                        "Without a command or --once, etcd-aws runs in periodic mode until SIGTERM. To see the cluster, begin with etcd-aws status. etcd-aws help COMMAND explains a command.",
                        "Exit codes: 0 success, 1 another failure or a bug, 2 configuration, 3 instance metadata, 4 group, 5 AWS, 6 timed out,"
                                + " 7 refused, 8 a file cannot be read or written, 9 etcd refused, 10 status or doctor found a problem.")
                .withOptions(
                        CommonOptions.ONCE,
                        CommonOptions.DRY_RUN.describedAs("The same as the command plan."),
                        CommonOptions.CONFIG,
                        CommonOptions.OUTPUT.describedAs("With --once: json also prints the last decision."),
                        CommonOptions.TIMEOUT.describedAs("How long --once waits, such as 90s or 5m."),
                        CommonOptions.FORCE_EMPTY_CLUSTER,
                        CommonOptions.GROUP,
                        CommonOptions.INSTANCE,
                        CommonOptions.VERSION)
                .withExample("--once", "Decide how etcd starts. Run it before each start of etcd.")
                .withExample("", "Keep the members in line with the group, and save snapshots.");
    }

    @Override
    public void check(ParsedCommandLine parsedCommandLine) throws UsageException {
        if (parsedCommandLine.has(CommonOptions.TIMEOUT)
                && !parsedCommandLine.has(CommonOptions.ONCE)
                && !parsedCommandLine.has(CommonOptions.DRY_RUN)) {
            throw new UsageException("--timeout requires --once or plan");
        }
    }

    @Override
    public CommandReport run(CommandSession session) throws Exception {
        ParsedCommandLine parsedCommandLine = session.invocation();
        if (parsedCommandLine.has(CommonOptions.DRY_RUN)) {
            return runOnce(Mode.PLAN, session);
        }
        return parsedCommandLine.has(CommonOptions.ONCE) ? runOnce(Mode.ONCE, session) : runPeriodically(session);
    }

    static CommandLineOverrides overrides(Mode mode, ParsedCommandLine parsedCommandLine) {
        // An empty text counts as a value and not as a missing one, because it may come from a shell variable that is
        // not set.
        Optional<String> forced = parsedCommandLine.value(CommonOptions.FORCE_EMPTY_CLUSTER);
        return new CommandLineOverrides(
                mode,
                !parsedCommandLine.has(CommonOptions.ONCE),
                parsedCommandLine.value(CommonOptions.CONFIG),
                parsedCommandLine.value(CommonOptions.TIMEOUT),
                forced.filter(cluster -> !cluster.equals(CommonOptions.NO_VALUE)),
                forced.equals(Optional.of(CommonOptions.NO_VALUE)),
                Optional.empty());
    }

    static CommandReport runOnce(Mode mode, CommandSession session) throws Exception {
        ClientTls.loadInBackground();
        Settings settings = load(overrides(mode, session.invocation()), session);
        Duration limit = settings.reconcile().timeout().plus(GRACE);
        Thread watchdog = ProcessExit.after(limit, () -> ProcessExit.halt(limit));
        try {
            RunResult outcome = ReconcilerRunner.runOnce(settings);
            // One-shot mode prints no plan as text, because it has already logged its decisions.
            boolean shown = mode == Mode.PLAN || session.invocation().output() != OutputFormat.TEXT;
            return shown && outcome.exitCode() == ExitCode.DONE ? withDecision(outcome, settings) : ended(outcome);
        } finally {
            watchdog.interrupt();
        }
    }

    private static CommandReport runPeriodically(CommandSession session) throws Exception {

        if (session.terminal().isInteractive()) {
            session.terminal()
                    .errors()
                    .println(Fix.of(
                                    "etcd-aws: starting periodic mode, which runs until Ctrl-C. To see the cluster, run",
                                    EtcdAwsCommand.STATUS)
                            .then("for all commands, run", EtcdAwsCommand.HELP));
        }
        CommandLineOverrides overrides = overrides(Mode.PERIODIC, session.invocation());
        Settings settings = load(overrides, session);
        if (session.invocation().output() != OutputFormat.TEXT) {
            log().warn("--output has no effect on periodic mode. For a log in JSON, set ETCD_AWS_LOG_FORMAT=json");
        }
        session.atEnd(
                ActivityLock.ofPeriodicMode(settings.local().peersFile().path()).take());
        return ended(ReconcilerRunner.runPeriodically(settings, overrides, session.environment()));
    }

    private static Settings load(CommandLineOverrides overrides, CommandSession session) {
        Settings settings = Settings.load(overrides, session.environment());
        Logging.apply(settings.process().log());
        log().debug("the settings are read");
        if (overrides.mode() != Mode.PLAN) {
            String mode = overrides.mode() == Mode.ONCE ? "one-shot" : "periodic";
            log().info("etcd-aws {} (commit {}) starts in {} mode", Version.read(), Version.commit(), mode);
        }
        settings.aws().network().describeProxies().ifPresent(log()::info);
        settings.warnings().forEach(warning -> log().warn("{}", warning));
        return settings;
    }

    private static CommandReport withDecision(RunResult outcome, Settings settings) {
        log().info("{}", outcome.message());
        return outcome.decision()
                .flatMap(decision -> outcome.observation().map(seen -> plan(decision, seen, settings)))
                .map(PlanReport::report)
                .orElseGet(() -> CommandReport.of("", Map.of("message", outcome.message())));
    }

    private static PlanReport plan(Decision decision, Observation seen, Settings settings) {
        List<String> unknown = PlanRules.unknown(decision, seen, settings.policy()).stream()
                .map(PlanRules.Unknown::text)
                .toList();
        Instant observedAt = Threads.REAL.toWallClock(seen.now());
        return new PlanReport(
                decision,
                seen,
                observedAt,
                unknown,
                settings.local().peersFile(),
                settings.reconcile().mode() == Mode.PLAN
                        ? settings.local().dataDirectory().data().revision()
                        : OptionalLong.empty());
    }

    private static CommandReport ended(RunResult outcome) {
        if (outcome.exitCode() != ExitCode.DONE) {
            return CommandReport.NOTHING.failing(outcome.exitCode(), outcome.outcome());
        }
        log().info("{}", outcome.message());
        return CommandReport.NOTHING;
    }

    /** The logger is created on demand, because the help needs no log. */
    private static Logger log() {
        return LoggerFactory.getLogger(RunCommand.class);
    }
}
