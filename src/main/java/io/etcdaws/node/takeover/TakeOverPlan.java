package io.etcdaws.node.takeover;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.Machine.Access;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.certificates.KeyCopier;
import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SettingChanges;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.TlsMode;
import io.etcdaws.node.rules.takeover.EtcdOptionTranslator;
import io.etcdaws.node.rules.takeover.TakeOverPreflight;
import io.etcdaws.node.rules.takeover.TakenOverUnit;
import io.etcdaws.node.setup.EtcdUserPermissions;
import io.etcdaws.node.setup.EtcdutlCheck;
import io.etcdaws.node.setup.SettingsCheck;
import io.etcdaws.node.setup.SetupHost;
import io.etcdaws.node.setup.SetupOptionsReader;
import io.etcdaws.node.setup.SetupPlan;
import io.etcdaws.node.setup.SetupPlanner;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How a running etcd will be taken over. Making the plan proves all that can be proven without a change.
 *
 * @param files those that are written while the old unit runs, which does not read them
 * @param setup the ordinary run that follows when the member is back
 */
record TakeOverPlan(
        UnmanagedEtcd etcd,
        List<String> ignored,
        EtcdOptionTranslator translator,
        List<SetupPlan.File> files,
        SetupPlan setup,
        TakeOverCluster cluster,
        TakeOverPreflight preflight) {
    /** The given options follow the derived ones, and so override them. */
    static TakeOverPlan make(SetupHost host, List<String> given, TakeOver.Connector clusters)
            throws IOException, CommandFailedException, UsageException {
        UnmanagedEtcd etcd = UnmanagedEtcd.find(host);
        if (Files.exists(host.path(StoredSetupOptions.FILE))) {
            throw SetupHost.failure(
                    ProblemText.unchanged("etcd-aws setup has already configured this machine"),
                    Fix.of("to correct its settings, add them to", EtcdAwsCommand.SETUP_AGAIN));
        }
        EffectiveEtcdOptions used = EffectiveEtcdOptions.of(etcd);
        EtcdOptionTranslator translator = new EtcdOptionTranslator(used.options(), etcd.workingDirectory());
        refuse(Stream.of(
                        etcd.obstacles(),
                        used.obstacles(),
                        translator.obstacles(),
                        inaccessible(etcd, translator),
                        misplaced(etcd, translator))
                .flatMap(List::stream)
                .distinct()
                .toList());
        Map<String, Path> linked = new HashMap<>();
        for (Map.Entry<String, String> link : etcd.links().entrySet()) {
            EtcdUserPermissions.of(host.machine()).requireNoAccess(link.getValue());
            linked.put(link.getKey(), host.path(link.getValue()));
        }
        new EtcdutlCheck(host, linked).warn();
        List<String> words = new ArrayList<>();
        translator.settings().forEach(it -> words.addAll(List.of(it.option(), it.name() + "=" + it.value())));
        etcd.runtimeVariables().forEach((name, value) -> words.addAll(List.of("--etcd-set", name + "=" + value)));
        words.addAll(given);
        SetupOptions options = SetupOptionsReader.of(words);
        SetupPlan setup = new SetupPlanner(host, options, true, etcd.isRoot()).plan(true);
        if (!setup.changes().copies().isEmpty()) {
            new KeyCopier(host.machine()).outdated(options); // It fails if etcd could not use the copies.
        }
        List<SetupPlan.File> files = filesOf(etcd, setup);
        refuse(replaced(host, files));
        TakeOverCluster cluster =
                clusters.connect(new SettingsCheck(host, options, TlsMode.OFF).variablesIn(NodePaths.SETTINGS));
        TakeOverPreflight preflight = cluster.survey();
        SetupHost.refuse(preflight.whyNotReady().map(ProblemText::unchangedBecause));
        long needed = 2 * preflight.own().database().size();
        if (options.setting("ETCD_AWS_SNAPSHOT_LOCATION").isEmpty()
                && freeBytesAt(host.path(NodePaths.STATE)) < needed) {
            throw SetupHost.failure(
                    ProblemText.unchangedBecause("a snapshot could fill the disk of " + NodePaths.STATE),
                    Fix.of("free twice the size of the database, or add --set ETCD_AWS_SNAPSHOT_LOCATION=s3://BUCKET"));
        }
        return new TakeOverPlan(etcd, used.ignored(), translator, files, setup, cluster, preflight);
    }

    /** An earlier takeover may have left the same file. */
    private static List<String> replaced(SetupHost host, List<SetupPlan.File> files) throws IOException {
        List<String> found = new ArrayList<>();
        for (SetupPlan.File file : files) {
            if (!host.machine().read(file.path()).orElse(file.content()).equals(file.content())) {
                found.add(file.path() + " would be replaced. Move it away");
            }
        }
        return found;
    }

    private static long freeBytesAt(Path path) {
        return Files.exists(path) ? path.toFile().getUsableSpace() : freeBytesAt(path.resolveSibling(""));
    }

    private static void refuse(List<String> obstacles) throws CommandFailedException {
        if (!obstacles.isEmpty()) {
            throw SetupHost.failure(
                    ProblemText.unchangedBecause(
                            "this etcd cannot be kept as it is:\n  - " + String.join("\n  - ", obstacles)),
                    Fix.of("correct each of these, and run this again").then(UnmanagedEtcd.OTHER_WAY.after("or ")));
        }
    }

    private static List<String> inaccessible(UnmanagedEtcd etcd, EtcdOptionTranslator translator) throws IOException {
        EtcdUserPermissions user = EtcdUserPermissions.of(etcd.host().machine());
        List<String> parents = Stream.concat(Stream.of(translator.dataDirectory()), translator.logDirectory().stream())
                .map(it -> it.substring(0, it.lastIndexOf('/') + 1))
                .toList();
        List<String> found = new ArrayList<>(denied(user, "-w", "write", translator.filesToWrite()));
        found.addAll(denied(user, "-x", "run", List.of(etcd.programOfUnit())));
        found.addAll(denied(user, "-x", "enter", parents));
        return found;
    }

    private static List<String> misplaced(UnmanagedEtcd etcd, EtcdOptionTranslator translator) throws IOException {
        List<String> found = new ArrayList<>();
        List<String> needed = new ArrayList<>(translator.neededFiles());
        needed.add(etcd.program());
        String log = translator.dataDirectory() + "/member/wal";
        if (translator.logDirectory().isEmpty()) {
            needed.add(log);
            if (Files.isSymbolicLink(etcd.host().path(log))) {
                found.add(log + " is a link. Name its target with etcd's option wal-dir, and restart etcd");
            }
        }
        for (String file : needed) {
            if (Files.exists(etcd.host().path(file))) {
                etcd.inspect(file).obstacle().ifPresent(found::add);
            }
        }
        Path data = etcd.host().path(translator.dataDirectory());
        if (!Files.exists(data)
                || !etcd.running()
                        .dataDirectory()
                        .equals(Optional.of(data.toRealPath().toString()))) {
            found.add("etcd's options name " + translator.dataDirectory() + ", but it has another database open");
        }
        return found;
    }

    private static List<String> denied(EtcdUserPermissions user, String test, String verb, List<String> files)
            throws IOException {
        List<String> found = new ArrayList<>();
        for (String file : files) {
            if (!user.passes(test, file)) {
                found.add("the user etcd cannot " + verb + " " + file
                        + ". Give it access, also to the directories above");
            }
        }
        return found;
    }

    private static List<SetupPlan.File> filesOf(UnmanagedEtcd etcd, SetupPlan setup) throws IOException {
        List<SetupPlan.File> files = new ArrayList<>(List.of(setup.changes().stored()));
        setup.changes().files().stream()
                .filter(file -> !file.path().equals(TakenOverUnit.SWITCH))
                .forEach(files::add);
        TakenOverUnit.replacing(etcd.unit())
                .forEach((path, text) -> files.add(new SetupPlan.File(path, text, Access.PUBLIC, true, List.of())));
        return files;
    }

    UnfinishedTakeOver toRecord() throws IOException {
        return new UnfinishedTakeOver(
                etcd.unit(),
                translator.dataDirectory(),
                preflight.self().host(),
                TakeOverPreflight.identityOf(preflight.own()).orElseThrow(),
                Stream.of(
                                files.stream().map(SetupPlan.File::path),
                                setup.changes().copies().stream().map(KeyCopies::copyOf),
                                etcd.links().keySet().stream(),
                                etcd.readUnit().conflictsWithNewUnit()
                                        ? Stream.of(TakenOverUnit.maskOf(etcd.unit()))
                                        : Stream.<String>empty())
                        .flatMap(paths -> paths)
                        .toList());
    }

    /** Each option with its origin, and without its secrets. */
    List<EtcdOptionTranslator.Setting> shownSettings() throws IOException {
        List<EtcdOptionTranslator.Setting> all = new ArrayList<>();
        TakenOverUnit.ofMember(preflight.member())
                .forEach((name, value) ->
                        all.add(new EtcdOptionTranslator.Setting("keep", name, value, "the member list")));
        etcd.runtimeVariables()
                .forEach((name, value) ->
                        all.add(new EtcdOptionTranslator.Setting("keep", name, value, "etcd's environment")));
        Map<String, String> given = new LinkedHashMap<>(setup.options().settings());
        for (EtcdOptionTranslator.Setting setting : translator.settings()) {
            if (!setting.option().equals("--set") || given.remove(setting.name(), setting.value())) {
                all.add(setting);
            }
        }
        given.forEach(
                (name, value) -> all.add(new EtcdOptionTranslator.Setting("--set", name, value, "the command line")));
        return all.stream()
                .map(it -> new EtcdOptionTranslator.Setting(
                        it.option(), it.name(), SettingChanges.shown(it.name(), it.value()), it.origin()))
                .toList();
    }

    List<String> findings() throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add(etcd.unit() + " runs " + etcd.programOfUnit() + " as member " + preflight.member() + " of cluster "
                + preflight.own().cluster());
        shownSettings()
                .forEach(it -> lines.add(
                        "  " + it.option() + " " + it.name() + "=" + it.value() + " (from " + it.origin() + ")"));
        translator
                .leftOut()
                .forEach(origin -> lines.add("  leave out " + origin + ": a member with data does not need it"));
        ignored.forEach(origin -> lines.add("  leave out " + origin + ": this etcd ignores it"));
        etcd.readUnit().warnings(etcd.programOfUnit()).forEach(it -> lines.add("warning: " + it));
        lines.add(
                preflight.isAlone()
                        ? "warning: this is the only member, so clients cannot connect while etcd restarts"
                        : "all " + preflight.own().members().size()
                                + " members answer with these settings, and the others are a healthy quorum");
        return lines;
    }
}
