package io.etcdaws.node.takeover;

import io.etcdaws.model.advice.Problem;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.takeover.EtcdOptionTranslator;
import io.etcdaws.node.rules.takeover.NewInstanceInstructions;
import io.etcdaws.node.rules.takeover.TakenOverUnit;
import io.etcdaws.node.setup.EtcdUserPermissions;
import io.etcdaws.node.setup.InstalledSettings;
import io.etcdaws.node.setup.RunningEtcd;
import io.etcdaws.node.setup.SetupHost;
import io.etcdaws.node.setup.SetupOptionsReader;
import io.etcdaws.node.setup.SetupPlanner;
import io.etcdaws.node.setup.SetupRun;
import io.etcdaws.node.setup.SetupStep;
import io.etcdaws.node.setup.SetupStepBuilder;
import io.etcdaws.node.setup.SetupUndoLog;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.ExitDelay;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One run of {@code setup --take-over}: it switches etcd's unit, and then does what every run of {@code setup} does.
 *
 * @param given the other options
 */
public record TakeOver(SetupRun run, List<String> given, Connector clusters) {
    /** A {@link TakeOverCluster.Opener} for this run. */
    interface Connector {
        TakeOverCluster connect(Map<String, String> settings) throws IOException;
    }

    private static final Duration UNTIL_OLD_UNIT_SERVES = Duration.ofMinutes(2);

    private record Shown(
            List<EtcdOptionTranslator.Setting> settings, List<String> steps, NewInstanceInstructions newInstance) {}

    /** Each entry is an option with its value, if it has one. */
    public static TakeOver start(
            List<List<String>> options,
            CommandSession session,
            SetupHost.Opener opener,
            TakeOverCluster.Opener clusters)
            throws IOException, CommandFailedException, UsageException {
        if (options.contains(List.of(SetupOptionsReader.AGAIN))) {
            throw new UsageException("--take-over reads the options from etcd, so it cannot be used with --again");
        }
        SetupRun run = SetupRun.start(options, session, opener);
        return new TakeOver(
                run,
                options.stream()
                        .filter(it -> !it.equals(List.of(SetupOptions.TAKE_OVER)))
                        .flatMap(List::stream)
                        .toList(),
                settings -> clusters.connect(session, run.options(), settings));
    }

    /** What would be done. */
    public CommandReport describe() throws CommandFailedException, UsageException {
        return run.attempt(() -> {
            new SetupPlanner(host(), run.options()).checkUsage();
            if (UnfinishedTakeOver.read(host()).isPresent()) {
                String step = "continue a takeover that was interrupted";
                return CommandReport.of("would " + step, Map.of("steps", List.of(step)));
            }
            if (isSwitched()) {
                SetupOptions options = storedOptions();
                CommandReport rest =
                        new SetupPlanner(host(), options).plan(true).describe(host());
                return report(rest.text().lines().toList(), new Shown(List.of(), List.of(), newInstance(options)));
            }
            return describe(TakeOverPlan.make(host(), given, clusters));
        });
    }

    private CommandReport describe(TakeOverPlan plan) throws IOException {
        List<SetupStep> own = new TakeOverSteps(host(), plan, new UnitSwitch(host(), plan.toRecord())).changes();
        List<String> steps = Stream.concat(own.stream(), new SetupStepBuilder(host(), plan.setup()).changes().stream())
                .flatMap(change -> change.lines().stream())
                .distinct()
                .toList();
        List<String> lines = new ArrayList<>(plan.findings());
        steps.forEach(step -> lines.add("would " + step));
        return report(
                lines,
                new Shown(
                        plan.shownSettings(),
                        steps,
                        NewInstanceInstructions.of(
                                plan.setup().options(),
                                plan.preflight().own().versions().server(),
                                links(plan.etcd().links()))));
    }

    private static CommandReport report(List<String> lines, Shown shown) {
        return CommandReport.of(
                Stream.concat(lines.stream(), shown.newInstance().lines().stream())
                        .toList(),
                shown);
    }

    public CommandReport apply() throws CommandFailedException, UsageException {
        run.attempt(() -> {
            new SetupPlanner(host(), run.options()).checkUsage();
            try (SetupUndoLog undoLog = new SetupUndoLog(host(), run.lasting())) {
                switchUnit(undoLog);
            }
            return run.lasting().add("the new unit of etcd");
        });
        host().say("etcd runs with the new settings; checking the rest of this node");
        run.installAgent();
        return run.attempt(() -> {
            SetupOptions options = storedOptions();
            run.apply(new SetupPlanner(host(), options).plan(false));
            host().machine().flush(NodePaths.UNITS);
            NewInstanceInstructions next = newInstance(options);
            return CommandReport.of(
                    "this member is taken over\n" + String.join("\n", next.lines()), Map.of("newInstance", next));
        });
    }

    private void switchUnit(SetupUndoLog undoLog) throws IOException, CommandFailedException, UsageException {
        Optional<UnitSwitch> interrupted = UnfinishedTakeOver.read(host()).map(it -> new UnitSwitch(host(), it));
        if (interrupted.isPresent()) {
            host().say("continuing a takeover that was interrupted");
            UnitSwitch unit = interrupted.get();
            if (unit.isOn()) {
                TakeOverCluster cluster = clusters.connect(new InstalledSettings(host()).ofEtcdAws());
                take(
                        List.of(new SetupStep("wait until the member is back", _ -> unit.complete(cluster))),
                        unit,
                        cluster,
                        undoLog);
            } else {
                unit.restoreOldUnit();
                run.lasting().add("the return to the old " + unit.record().unit());
            }
        }
        if (!isSwitched()) {
            TakeOverPlan plan = planWithin(interrupted.isPresent() ? UNTIL_OLD_UNIT_SERVES : Duration.ZERO);
            plan.findings().forEach(host()::say);
            UnitSwitch unit = new UnitSwitch(host(), plan.toRecord());
            take(new TakeOverSteps(host(), plan, unit).changes(), unit, plan.cluster(), undoLog);
        }
    }

    private TakeOverPlan planWithin(Duration limit) throws IOException, CommandFailedException, UsageException {
        Retry retry = Retry.within(limit, Duration.ofSeconds(3));
        while (true) {
            try {
                return TakeOverPlan.make(host(), given, clusters);
            } catch (CommandFailedException e) {
                if (!retry.pause()) {
                    throw e;
                }
            }
        }
    }

    /** Goes back if a change fails or is interrupted. */
    private void take(List<SetupStep> changes, UnitSwitch unit, TakeOverCluster cluster, SetupUndoLog undoLog)
            throws IOException, CommandFailedException {
        try (ExitDelay delay = ExitDelay.open()) {
            run.make(changes, undoLog, delay, () -> {
                try {
                    return Problem.of(unit.goBack(cluster)).and(SetupUndoLog.GO_ON);
                } catch (IOException e) {
                    return Problem.of("Going back has failed, so etcd may be down: " + FileErrors.describe(e))
                            .and(SetupUndoLog.GO_ON);
                } finally {
                    cluster.unlock();
                }
            });
        }
        cluster.unlock();
    }

    private boolean isSwitched() {
        return Files.exists(host().path(TakenOverUnit.SWITCH));
    }

    private SetupOptions storedOptions() throws IOException, CommandFailedException, UsageException {
        return SetupOptionsReader.read(
                List.of(List.of(SetupOptionsReader.AGAIN), given), host().machine(), host().errors());
    }

    private NewInstanceInstructions newInstance(SetupOptions options) throws IOException {
        String printed = EtcdUserPermissions.of(host().machine())
                .run(RunningEtcd.installedPath(host()), "--version")
                .output();
        return NewInstanceInstructions.of(
                options,
                Pattern.compile("etcd Version: (\\S+)")
                        .matcher(printed)
                        .results()
                        .findFirst()
                        .map(it -> it.group(1))
                        .orElse("VERSION"),
                links(Map.of()));
    }

    /** The targets of the links to etcd's programs, with those that are still to come. */
    private Map<String, String> links(Map<String, String> coming) throws IOException {
        Map<String, String> links = new TreeMap<>(coming);
        for (String link : NodePaths.PROGRAMS_OF_ETCD) {
            if (Files.isSymbolicLink(host().path(link))) {
                links.put(link, Files.readSymbolicLink(host().path(link)).toString());
            }
        }
        return links;
    }

    private SetupHost host() {
        return run.host();
    }
}
