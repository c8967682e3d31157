package io.etcdaws.node.takeover;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.etcd.EtcdOption;
import io.etcdaws.node.rules.takeover.EtcdConfigFileOptions;
import io.etcdaws.node.setup.EtcdUserPermissions;
import io.etcdaws.node.setup.SetupHost;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.etcd.options.EtcdYaml;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.files.SymlinkGuard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options that a running etcd has used. Its own program says which ones it knows, so no list of them can become outdated.
 *
 * @param ignored the origins of those that it was given, but has not used
 * @param obstacles for those that it has used, but that cannot be kept
 */
record EffectiveEtcdOptions(List<EtcdOption> options, List<String> ignored, List<String> obstacles) {
    /** etcd reads this variable before all options, and has no flag for it. */
    private static final String ARCHITECTURE = "unsupported-arch";

    /** With a configuration file, etcd ignores its flags and variables. */
    static EffectiveEtcdOptions of(UnmanagedEtcd etcd) throws IOException, CommandFailedException {
        Map<String, EtcdOption> given = EtcdOption.ofProcess(etcd.arguments(), etcd.environment());
        List<EtcdOption> used =
                new ArrayList<>(Stream.ofNullable(given.remove(ARCHITECTURE)).toList());
        List<String> ignored = new ArrayList<>();
        EtcdOption file = given.remove("config-file");
        if (file != null) {
            EtcdConfigFileOptions content = readFile(
                    etcd, Path.of(etcd.workingDirectory()).resolve(file.value()).toString());
            given.values().forEach(option -> ignored.add(option.origin()));
            ignored.addAll(content.ignored());
            used.addAll(content.options());
            return new EffectiveEtcdOptions(used, ignored, content.obstacles());
        }
        Set<String> flags = flagsAmong(given.keySet(), etcd);
        for (EtcdOption option : given.values()) {
            if (flags.contains(option.name())) {
                used.add(option);
            } else {
                ignored.add(option.origin());
            }
        }
        return new EffectiveEtcdOptions(used, ignored, List.of());
    }

    /** etcd checks its flags before it prints its version. The variable ETCD_VERSION means nothing to it. */
    private static Set<String> flagsAmong(Collection<String> names, UnmanagedEtcd etcd) throws IOException {
        EtcdUserPermissions user = EtcdUserPermissions.of(etcd.host().machine());
        Set<String> flags = new HashSet<>();
        for (String name : names) {
            if (!name.equals("version")
                    && !user.run(etcd.program(), "--version", "--" + name)
                            .errors()
                            .contains("flag provided but not defined")) {
                flags.add(name);
            }
        }
        return flags;
    }

    private static EtcdConfigFileOptions readFile(UnmanagedEtcd etcd, String file)
            throws IOException, CommandFailedException {
        SetupHost host = etcd.host();
        if (etcd.mayHaveChanged(file)) {
            throw SetupHost.failure(
                    ProblemText.unchanged(
                            file + " is newer than the start of etcd, so the settings that etcd uses are unknown"),
                    Fix.of("restart etcd while the other members are healthy, and run this again"));
        }
        // Go keeps the key of each field in the program.
        Set<String> keys = host.programs()
                .require(
                        "grep",
                        "-aoE",
                        "json:\"[a-z0-9-]+",
                        host.path(etcd.program()).toString())
                .lines()
                .map(line -> line.substring(line.indexOf('"') + 1))
                .collect(Collectors.toSet());
        Map<String, String> values;
        try {
            values = EtcdYaml.parse(
                    SizeLimitedReader.readText(SymlinkGuard.resolve(host.path(file)), SizeLimitedReader.MIB));
        } catch (IllegalArgumentException e) {
            throw SetupHost.failure(
                    ProblemText.unchanged("cannot read " + file + ": " + e.getMessage()),
                    Fix.of("write its values in a simpler way, and restart etcd"));
        }
        return EtcdConfigFileOptions.of(
                file, values, keys, flagsAmong(EtcdConfigFileOptions.flagsToCheck(values.keySet()), etcd));
    }
}
