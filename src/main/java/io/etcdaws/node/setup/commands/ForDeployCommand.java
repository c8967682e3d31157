package io.etcdaws.node.setup.commands;

import io.etcdaws.node.rules.setup.EtcdHelp;
import io.etcdaws.node.rules.setup.SettingChanges;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.SetupOptionsValidator;
import io.etcdaws.node.setup.SettingsCheck;
import io.etcdaws.node.setup.SetupOptionsReader;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.CommandLineOverrides;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.config.Settings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the templates' parameter {@code Settings} on the operator's machine, before any node gets it. */
public final class ForDeployCommand implements ReadOnlyCommand {
    private static final Option<String> SETTINGS = Option.text("--settings", "TEXT", "The settings, as for setup.");
    private static final Option<String> EARLIER = Option.text("--earlier", "TEXT", "The settings that they replace.");
    private static final Option<Path> ETCD = Option.of(
            "--etcd-program", "FILE", Path::of, "The etcd of the nodes. It is not run: only the help in it is read.");

    /** These name files of a node, or require one. */
    private static final String OF_THE_NODE = "(ETCD_AWS_)?AWS_CA_BUNDLE|ETCD_AWS_ETCD_(USERNAME|PASSWORD_FILE)";

    private static final CommandLineOverrides PERIODIC = new CommandLineOverrides(
            Mode.PLAN, true, Optional.empty(), Optional.empty(), Optional.empty(), false, Optional.empty());

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "setup for-deploy", "For scripts/deploy: check the parameter Settings, and print any warnings.")
                .withOptions(SETTINGS, EARLIER, ETCD)
                .withExample("setup for-deploy --settings ETCD_AWS_CHANGES_RETENTION=72h", "Check one setting.");
    }

    @Override
    public CommandReport run(CommandSession session) throws IOException, UsageException {
        SetupOptions options = optionsOf(session.invocation().value(SETTINGS));
        refuse(SetupOptionsValidator.first(options));
        Map<String, String> environment = new HashMap<>(options.settings());
        environment.keySet().removeIf(name -> name.matches(OF_THE_NODE));
        Settings settings = Settings.load(PERIODIC, environment);
        List<String> warnings = new ArrayList<>(settings.warnings());
        if (!options.etcdSettings().isEmpty()) {
            EtcdHelp help = helpIn(session.invocation().value(ETCD));
            if (help.names().isEmpty()) {
                warnings.add("cannot check the settings of etcd, because its program has no help; continuing");
            } else {
                check(options.etcdSettings(), help);
            }
        }
        SetupOptions earlier = optionsOf(session.invocation().value(EARLIER));
        refuse(new SettingChanges(earlier.settings(), options.settings()).whyBackupIsChanged(options, ""));
        return CommandReport.of(warnings, Map.of("warnings", warnings));
    }

    private static SetupOptions optionsOf(Optional<String> settings) {
        return SetupOptionsReader.of(List.of(SETTINGS.name(), settings.orElse("")));
    }

    private static EtcdHelp helpIn(Optional<Path> program) throws IOException {
        try (Stream<String> lines =
                program.isEmpty() ? Stream.empty() : Files.lines(program.get(), StandardCharsets.ISO_8859_1)) {
            return EtcdHelp.of(lines);
        }
    }

    private static void check(Map<String, String> settings, EtcdHelp help) throws UsageException {
        for (String name : settings.keySet()) {
            if (name.startsWith("ETCD_") && !help.knows(name)) {
                throw new UsageException(SettingsCheck.describeUnknown(name, help));
            }
        }
        refuse(help.whyRefused(settings.keySet(), settings));
    }

    private static void refuse(Optional<String> why) throws UsageException {
        if (why.isPresent()) {
            throw new UsageException(why.get());
        }
    }
}
