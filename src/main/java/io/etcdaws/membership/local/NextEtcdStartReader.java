package io.etcdaws.membership.local;

import io.etcdaws.membership.peersfile.LastEtcdVariablesFile;
import io.etcdaws.membership.rules.settings.ForcedStartRules;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.etcd.EtcdOption;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.NextEtcdStart.Reading;
import io.etcdaws.model.etcd.StartNote;
import io.etcdaws.platform.config.ReconcileSettings;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.etcd.options.EtcdCommand;
import io.etcdaws.platform.os.ProcessVariables;
import io.etcdaws.platform.os.ProgramLocator;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.SystemdQuery;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds out what etcd will start with. Its unit says most. One-shot mode also has etcd's own variables, and without a unit only those
 * and the running etcd can tell. So one-shot mode keeps them for the commands that report on it. What cannot be read stays unknown.
 */
final class NextEtcdStartReader {
    /** A unit changes rarely, and reading it starts a program. */
    private static final Duration KEPT_FOR = Duration.ofMinutes(1);

    /** With a note about {@code --force-new-cluster}, no start is possible without the answer of systemd. */
    private static final Duration WITH_NOTE = Duration.ofSeconds(30);

    private final Settings settings;
    private final EtcdData data;
    private final LastEtcdVariablesFile ofLastStart;
    private Optional<NextEtcdStart> last = Optional.empty();
    private Stopwatch sinceRead = Threads.stopwatch();
    private Optional<EtcdCommand> running = Optional.empty();
    private Instant runningSince = Instant.EPOCH;

    NextEtcdStartReader(Settings settings) {
        this.settings = settings;
        this.data = settings.local().dataDirectory().data();
        this.ofLastStart =
                new LastEtcdVariablesFile(settings.local().peersFile().path());
    }

    synchronized NextEtcdStart read(Optional<StartNote> forced) {
        if (settings.policy().role() == DecisionPolicy.Role.PROXY) {
            return NextEtcdStart.UNKNOWN;
        }
        boolean insists = forced.isPresent() && precedesEtcd();
        boolean hasRestarted = last.filter(NextEtcdStart::isComparable).isPresent() && followRunningEtcd();
        boolean isFirst = last.isEmpty();
        if (isFirst
                || hasRestarted
                || sinceRead.hasExceeded(KEPT_FOR)
                || (insists && ForcedStartRules.mayBeUnread(last.orElseThrow().withNote(forced)))) {
            last = Optional.of(readNow(insists ? WITH_NOTE : SystemdQuery.LIMIT));
            sinceRead = Threads.stopwatch();
        }
        NextEtcdStart start = last.orElseThrow();
        if (isFirst && start.isComparable()) {
            followRunningEtcd();
        }
        return start.withNote(forced)
                .beside(running.filter(_ -> start.isComparable())
                        .map(it -> new NextEtcdStart.Running(it.options(), runningSince)));
    }

    /** Returns whether etcd has started since the last call. systemd gives each start other variables. */
    private boolean followRunningEtcd() {
        Optional<EtcdCommand> before = running;
        running = precedesEtcd() ? Optional.empty() : runningEtcd();
        boolean isNew = running.isPresent() && !running.equals(before);
        if (isNew) {
            runningSince = Threads.wallClock();
        }
        return isNew;
    }

    private NextEtcdStart readNow(Duration limit) {
        Path peersFile = settings.local().peersFile().path();
        Optional<String> shown = SystemdQuery.answer(
                limit, "systemctl", "show", "--property=" + EtcdUnit.PROPERTIES, "etcd.service", "etcd*.service");
        Optional<EtcdUnit> unit = shown.flatMap(it -> EtcdUnit.among(it, peersFile));
        Optional<String> defaults = unit.filter(EtcdUnit::hasAllVariables)
                .flatMap(_ -> SystemdQuery.answer(limit, "systemctl", "show-environment"));
        EtcdOptions options = unit.map(it -> ofUnit(it, EtcdUnit.environmentIn(defaults.orElse(""))))
                .orElseGet(this::withoutUnit);
        Reading reading = unit.map(it -> readingOf(it, defaults.isPresent()))
                .orElse(
                        shown.isPresent()
                                ? Reading.NO_UNIT
                                : SystemdQuery.runs() ? Reading.NO_ANSWER : Reading.NO_SYSTEMD);
        boolean lacksFile = !options.complete()
                && options.file().filter(it -> !it.equals(peersFile.toString())).isPresent();
        return new NextEtcdStart(
                options,
                lacksFile ? Reading.UNREAD_FILE : reading,
                databaseBytes(),
                unit.filter(EtcdUnit::runsEtcdDirectly).flatMap(_ -> findOtherDirectory(options)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Inside etcd's unit, one-shot mode has the variables of the files that it cannot read itself. */
    private Reading readingOf(EtcdUnit unit, boolean hasDefaults) {
        if (hasDefaults || (unit.runsOnce() && precedesEtcd() && !unit.getsMoreVariables())) {
            return Reading.WHOLE_UNIT;
        }
        return unit.hasAllVariables() ? Reading.NO_ANSWER : Reading.UNREAD_FILE;
    }

    private EtcdOptions ofUnit(EtcdUnit unit, Map<String, String> defaults) {
        Map<String, String> variables =
                unit.variablesOver(unit.hasAllVariables() || precedesEtcd() ? defaults : lastVariables());
        // An operator may run one-shot mode with variables that the unit lacks.
        Set<String> certain = Set.copyOf((unit.hasAllVariables() ? variables : unit.variables()).keySet());
        if (precedesEtcd()) {
            variables.putAll(ProcessVariables.withoutSettings());
            ofLastStart.write(unit.hasAllVariables() ? Map.of() : variables);
        }
        Supplier<Optional<Path>> program = () ->
                unit.program().flatMap(it -> it.startsWith("/") ? Optional.of(Path.of(it)) : ProgramLocator.find(it));
        return readerFor(program).of(unit, variables, certain);
    }

    private EtcdOptions withoutUnit() {
        Optional<EtcdCommand> etcdNow = precedesEtcd() ? Optional.empty() : runningEtcd();
        Map<String, String> variables = new HashMap<>(etcdNow.isPresent() ? Map.of() : keptByOneShotMode());
        variables.putAll(ProcessVariables.withoutSettings());
        etcdNow.ifPresent(etcd -> {
            variables.keySet().removeIf(name -> name.matches(EtcdOptions.PROXY_VARIABLES));
            variables.putAll(etcd.variables());
        });
        if (precedesEtcd()) {
            ofLastStart.write(variables);
        }
        return readerFor(() -> ProgramLocator.find("etcd"))
                .of(new EtcdCommand(
                        etcdNow.map(EtcdCommand::arguments).orElse(List.of()),
                        variables,
                        etcdNow.map(EtcdCommand::directory).orElse(Path.of(""))));
    }

    private Map<String, String> lastVariables() {
        return runningEtcd().map(EtcdCommand::variables).orElseGet(this::keptByOneShotMode);
    }

    /** They may be outdated, so no mode that acts relies on them. */
    private Map<String, String> keptByOneShotMode() {
        return settings.reconcile().mode() == ReconcileSettings.Mode.PLAN ? ofLastStart.read() : Map.of();
    }

    private EtcdOptionsReader readerFor(Supplier<Optional<Path>> program) {
        return new EtcdOptionsReader(
                settings.local().peersFile(),
                settings.policy().bootstrap().uniqueToken(),
                () -> program.get().flatMap(NextEtcdStartReader::versionOf));
    }

    private static Optional<EtcdVersion> versionOf(Path program) {
        try {
            return Optional.of(EtcdVersion.parse(new EtcdTrialStarter(program).version()));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private boolean precedesEtcd() {
        return settings.reconcile().mode() == ReconcileSettings.Mode.ONCE;
    }

    private Optional<EtcdCommand> runningEtcd() {
        try {
            return data.commandOfEtcd();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** etcd-aws takes a directory that nobody has named as unknown, so only one that it relies on can be the wrong one. */
    private Optional<EtcdOption> findOtherDirectory(EtcdOptions options) {
        return options.get("data-dir")
                .filter(it -> it.value().startsWith("/")
                        && !data.inspect().directory().isUnknown())
                .filter(it -> isOther(
                        Path.of(it.value()), settings.local().dataDirectory().path()));
    }

    private static boolean isOther(Path one, Path other) {
        try {
            return !Files.isSameFile(one.normalize(), other.normalize());
        } catch (IOException _) {
            return Files.notExists(one) != Files.notExists(other);
        }
    }

    private long databaseBytes() {
        try (DatabaseFile database = new DatabaseFile(data.files().database())) {
            return database.size();
        } catch (IOException _) {
            return 0;
        }
    }
}
