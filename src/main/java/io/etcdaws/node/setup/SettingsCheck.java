package io.etcdaws.node.setup;

import static java.util.function.Predicate.not;

import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.node.rules.setup.EtcdHelp;
import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.ProxyForwarder;
import io.etcdaws.node.rules.setup.SettingsFiles;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.TlsMode;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.CommandLineOverrides;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.EnvironmentFile;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.config.SimilarNameFinder;
import io.etcdaws.platform.etcd.credentials.CredentialFiles;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.files.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Refuses settings with which etcd or etcd-aws would not start. Writes only to the host's private directory. */
public record SettingsCheck(SetupHost host, SetupOptions options, TlsMode tls) {
    private static final String CA_BUNDLE = "(ETCD_AWS_)?AWS_CA_BUNDLE";
    private static final String INPUT_FILE = KeyCopies.FILE_VARIABLE + "|" + CA_BUNDLE;

    /** Periodic mode reads one file. One-shot mode runs in etcd's unit, and also gets the variables of etcd. */
    void requireLoadable() throws IOException, UsageException {
        try {
            Map<String, String> variables = variablesIn(NodePaths.SETTINGS);
            load(Mode.PERIODIC, variables);
            if (!options.isProxy() && !options.etcdSettings().isEmpty()) {
                variables.putAll(variablesIn(NodePaths.ETCD_SETTINGS));
                load(Mode.ONCE, variables);
            }
        } catch (ConfigurationException | CredentialsException e) {
            throw refusal(String.valueOf(e.getMessage()).replace(host.work().toString(), ""));
        }
    }

    /** As the launcher passes them on. */
    public Map<String, String> variablesIn(String file) {
        String content = SettingsFiles.of(options, tls, ProxyForwarder.NONE).getOrDefault(file, "");
        Map<String, String> variables = new TreeMap<>();
        EnvironmentFile.parse(file, content).assignments().forEach(it -> variables.put(it.name(), it.value()));
        variables.remove("ETCD_AWS_JAVA_HOME");
        return variables;
    }

    /** Those of etcd-aws, for a look at the group before this run has made the node's certificates. */
    public Map<String, String> variablesWithoutCredentials() {
        Map<String, String> variables = variablesIn(NodePaths.SETTINGS);
        variables.keySet().removeIf(name -> name.matches(KeyCopies.FILE_VARIABLE + "|ETCD_AWS_ETCD_USERNAME"));
        return variables;
    }

    private void load(Mode mode, Map<String, String> given) throws IOException, UsageException, CredentialsException {
        Map<String, String> variables = new HashMap<>(given);
        boolean hasAllFiles = true;
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            String file = variable.getValue();
            if (!variable.getKey().matches(INPUT_FILE) || !file.startsWith("/")) {
                continue;
            }
            if (comesLater(variable.getKey(), file)) {
                hasAllFiles = false;
                variable.setValue(variable.getKey().matches(CA_BUNDLE) ? "" : standInFor(file));
            } else {
                variable.setValue(host.path(file).toString());
            }
        }
        CommandLineOverrides none = new CommandLineOverrides(
                mode,
                mode == Mode.PERIODIC,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty());
        Settings settings = Settings.load(none, variables);
        if (hasAllFiles) {
            new CredentialFiles(settings.etcd()).load();
        }
    }

    /** This run makes the node's own certificates, and an image may get its files when it boots. */
    private boolean comesLater(String name, String file) throws IOException, UsageException {
        if (tls.isOn() && Stream.of(PkiFile.values()).anyMatch(own -> own.path().equals(file))) {
            return true;
        }
        boolean canBeCopied = options.describesMember() && !tls.isOn() && name.matches(KeyCopies.FILE_VARIABLE);
        if (Files.isRegularFile(host.path(file))
                && (canBeCopied || EtcdUserPermissions.of(host.machine()).passes("-r", file))) {
            return false;
        }
        String problem = "etcd's user cannot read " + file + ", which " + name + " names";
        if (options.starts() || new EtcdDataSearch(host).hasMember(options.dataDirectory())) {
            throw refusal(problem);
        }
        host.say("warning: " + problem + ". etcd does not start without it");
        return true;
    }

    private String standInFor(String file) throws IOException {
        Path standIn = Path.of(host.work().toString(), Path.of(file).normalize().toString());
        host.machine().createDirectories(standIn.resolveSibling(""));
        AtomicFile.replace(standIn, new byte[0]);
        return standIn.toString();
    }

    /** Checks etcd's new settings with the help in its program. etcd ignores a variable that it does not know. */
    void requireAcceptedBy(Path etcd) throws IOException, UsageException {
        Map<String, String> all = variablesIn(NodePaths.ETCD_SETTINGS);
        all.values().removeIf(String::isEmpty);
        Map<String, String> changed = new TreeMap<>(all);
        changed.keySet().retainAll(options.etcdSettings().keySet());
        new InstalledSettings(host).in(NodePaths.ETCD_SETTINGS).forEach(changed::remove);
        options.settings().keySet().stream()
                .filter(name -> isOnlyForEtcd(name) && !all.containsKey(name))
                .filter(name ->
                        options.setting(name).filter(not(String::isEmpty)).isPresent())
                .forEach(name -> host.say("warning: " + name
                        + " has no effect, because --set is for etcd-aws. Give a setting of etcd with --etcd-set"));
        if (changed.isEmpty() || !Files.isRegularFile(etcd)) {
            return;
        }
        try (Stream<String> lines = Files.lines(etcd, StandardCharsets.ISO_8859_1)) {
            EtcdHelp help = EtcdHelp.of(lines.filter(line -> line.startsWith("  --")));
            if (help.names().isEmpty()) {
                return;
            }
            Optional<String> why = help.whyRefused(changed.keySet(), all);
            if (why.isPresent()) {
                throw refusal(why.get());
            }
            for (String name : changed.keySet()) {
                if (isOnlyForEtcd(name) && !help.knows(name)) {
                    refuseTypoOrWarn(name, help);
                }
            }
        }
    }

    private static boolean isOnlyForEtcd(String name) {
        return name.startsWith("ETCD_") && !Settings.reads(name);
    }

    /** One launch template can serve several releases of etcd, so a name that another release may have must not fail a boot. */
    private void refuseTypoOrWarn(String name, EtcdHelp help) throws UsageException {
        String unknown = describeUnknown(name, help);
        if (SimilarNameFinder.mistyped(name, help.names()).isPresent()) {
            throw new UsageException(Problem.of(ProblemText.unchangedBecause(unknown)));
        }
        host.say("warning: " + unknown);
    }

    /** Says that etcd has no such setting, and which one the operator may mean. */
    public static String describeUnknown(String name, EtcdHelp help) {
        String own = name.replaceFirst("ETCD_", "ETCD_AWS_");
        return "this version of etcd has no setting " + name
                + SimilarNameFinder.clause(name, Settings.isVariable(own) ? List.of(own) : help.names());
    }

    private static UsageException refusal(String why) {
        return new UsageException(
                Problem.of(ProblemText.unchangedBecause("this node could not start with these settings: " + why)));
    }
}
