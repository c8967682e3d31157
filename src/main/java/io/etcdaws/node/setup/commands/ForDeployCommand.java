package io.etcdaws.node.setup.commands;

import io.etcdaws.node.rules.setup.EtcdHelp;
import io.etcdaws.node.rules.setup.SetupOptionsValidator;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.setup.SetupOptionsReader;
import io.etcdaws.platform.cli.Misuse;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.Query;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
import io.etcdaws.platform.config.Overrides;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.config.Suggestion;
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
public final class ForDeployCommand implements Query {
    private static final Option<String> SETTINGS = Option.text("--settings", "TEXT", "The settings, as for setup.");
    private static final Option<Path> ETCD = Option.of(
            "--etcd-program", "FILE", Path::of, "The etcd of the nodes. It is not run: only the help in it is read.");

    /** These name files of a node, or require one. */
    private static final String OF_THE_NODE = "(ETCD_AWS_)?AWS_CA_BUNDLE|ETCD_AWS_ETCD_(USERNAME|PASSWORD_FILE)";

    private static final Overrides PERIODIC = new Overrides(
            Mode.PLAN, true, Optional.empty(), Optional.empty(), Optional.empty(), false, Optional.empty());

    @Override
    public Usage usage() {
        return Usage.of("setup for-deploy", "For scripts/deploy: check the parameter Settings, and print any warnings.")
                .withOptions(SETTINGS, ETCD)
                .withExample("setup for-deploy --settings ETCD_AWS_CHANGES_RETENTION=72h", "Check one setting.");
    }

    @Override
    public Report run(Session session) throws IOException, Misuse {
        SetupOptions options = SetupOptionsReader.of(
                List.of(SETTINGS.name(), session.invocation().value(SETTINGS).orElse("")));
        Optional<String> mistake = SetupOptionsValidator.first(options);
        if (mistake.isPresent()) {
            throw new Misuse(mistake.get());
        }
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
        return Report.of(warnings, Map.of("warnings", warnings));
    }

    private static EtcdHelp helpIn(Optional<Path> program) throws IOException {
        try (Stream<String> lines =
                program.isEmpty() ? Stream.empty() : Files.lines(program.get(), StandardCharsets.ISO_8859_1)) {
            return EtcdHelp.of(lines);
        }
    }

    private static void check(Map<String, String> settings, EtcdHelp help) throws Misuse {
        for (String name : settings.keySet()) {
            if (!help.knows(name)) {
                String own = name.replaceFirst("ETCD_", "ETCD_AWS_");
                throw new Misuse("this version of etcd has no setting " + name
                        + Suggestion.clause(name, Settings.isVariable(own) ? List.of(own) : help.names()));
            }
        }
        Optional<String> why = help.whyRefused(settings.keySet(), settings);
        if (why.isPresent()) {
            throw new Misuse(why.get());
        }
    }
}
