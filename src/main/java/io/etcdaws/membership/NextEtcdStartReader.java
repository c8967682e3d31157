package io.etcdaws.membership;

import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.etcd.EtcdOption;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.platform.config.ReconcileSettings;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.etcd.options.EtcdCommand;
import io.etcdaws.platform.etcd.options.EtcdYaml;
import io.etcdaws.platform.etcd.options.PeersFileFormat;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds out what etcd will start with. Its unit says most. One-shot mode also has etcd's own variables, and without a unit only those
 * and the running etcd can tell. What cannot be read stays unknown.
 */
final class NextEtcdStartReader {
    /** A unit changes rarely, and reading it starts a program. */
    private static final Duration KEPT_FOR = Duration.ofMinutes(1);

    /** The launcher lists there the variables that it has taken from the settings of etcd-aws. etcd does not get them. */
    private static final String FROM_SETTINGS = "JVM_FROM_SETTINGS";

    private final Settings settings;
    private final EtcdData data;
    private Optional<NextEtcdStart> last = Optional.empty();
    private Supplier<Duration> sinceRead = Threads.stopwatch();

    NextEtcdStartReader(Settings settings) {
        this.settings = settings;
        this.data = settings.local().dataDirectory().data();
    }

    synchronized NextEtcdStart read() {
        if (settings.policy().role() == DecisionPolicy.Role.PROXY) {
            return NextEtcdStart.UNKNOWN;
        }
        if (last.isEmpty() || sinceRead.get().compareTo(KEPT_FOR) > 0) {
            last = Optional.of(readNow());
            sinceRead = Threads.stopwatch();
        }
        return last.get();
    }

    private NextEtcdStart readNow() {
        Optional<EtcdUnit> unit = EtcdUnit.reading(settings.local().peersFile().path());
        EtcdOptions given = unit.map(this::ofUnit).orElseGet(this::withoutUnit);
        EtcdOptions options = settings.local().peersFile().extended() ? given.besideExtendedPeersFile() : given;
        Optional<EtcdOption> otherDirectory =
                unit.filter(EtcdUnit::runsEtcdDirectly).flatMap(it -> findOtherDirectory(options));
        return new NextEtcdStart(options, databaseBytes(), otherDirectory, Optional.empty());
    }

    private EtcdOptions ofUnit(EtcdUnit unit) {
        Map<String, String> variables = new HashMap<>();
        if (precedesEtcd()) {
            variables.putAll(unit.variables());
            variables.putAll(ownVariables());
        } else {
            variables.putAll(
                    unit.hasAllVariables()
                            ? EtcdUnit.defaultVariables()
                            : runningEtcd().map(EtcdCommand::variables).orElse(Map.of()));
            variables.putAll(unit.variables());
        }
        EtcdCommand command = new EtcdCommand(unit.arguments(variables), variables, Path.of("/"));
        return optionsOf(command, unit.runsEtcdDirectly() && unit.hasAllVariables());
    }

    /** The next start may differ from the last one, so no default counts as known. */
    private EtcdOptions withoutUnit() {
        Optional<EtcdCommand> running = precedesEtcd() ? Optional.empty() : runningEtcd();
        Map<String, String> variables = ownVariables();
        running.ifPresent(etcd -> {
            variables.keySet().removeIf(name -> name.matches(EtcdOptions.PROXY_VARIABLES));
            variables.putAll(etcd.variables());
        });
        return optionsOf(
                new EtcdCommand(
                        running.map(EtcdCommand::arguments).orElse(List.of()),
                        variables,
                        running.map(EtcdCommand::directory).orElse(Path.of(""))),
                false);
    }

    private boolean precedesEtcd() {
        return settings.reconcile().mode() == ReconcileSettings.Mode.ONCE;
    }

    private static Map<String, String> ownVariables() {
        Map<String, String> variables = new HashMap<>(System.getenv());
        List.of(variables.getOrDefault(FROM_SETTINGS, "").split(" ")).forEach(variables::remove);
        return variables;
    }

    private Optional<EtcdCommand> runningEtcd() {
        try {
            return data.commandOfEtcd();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private EtcdOptions optionsOf(EtcdCommand command, boolean complete) {
        EtcdOptions options = EtcdOptions.of(command.arguments(), command.variables(), complete);
        if (settings.local().peersFile().format() == PeersFileFormat.ETCD_YAML) {
            // The peers file is etcd's configuration file, or becomes a part of it.
            return options.inFile(settings.local().peersFile().path().toString(), Optional.empty());
        }
        return command.configurationFile()
                .map(file -> options.inFile(file.toString(), valuesIn(file)))
                .orElse(options);
    }

    private static Optional<Map<String, String>> valuesIn(Path file) {
        try {
            return Optional.of(EtcdYaml.parse(SizeLimitedReader.readText(file, SizeLimitedReader.MIB)));
        } catch (IOException | IllegalArgumentException e) {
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
        } catch (IOException e) {
            return Files.notExists(one) != Files.notExists(other);
        }
    }

    private long databaseBytes() {
        try (DatabaseFile database = new DatabaseFile(data.files().database())) {
            return database.size();
        } catch (IOException e) {
            return 0;
        }
    }
}
