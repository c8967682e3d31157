package io.etcdaws.node.takeover;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Wording;
import io.etcdaws.node.rules.takeover.EtcdOption;
import io.etcdaws.node.rules.takeover.OptionsFile;
import io.etcdaws.node.setup.EtcdUser;
import io.etcdaws.node.setup.Host;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.files.LimitedFile;
import io.etcdaws.platform.files.Links;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The options that a running etcd has used. Its own program says which ones it knows, so no list of them can become outdated.
 *
 * @param ignored the origins of those that it was given, but has not used
 */
record UsedOptions(List<EtcdOption> options, List<String> ignored) {
    /** etcd reads this variable before all options, and has no flag for it. */
    private static final String ARCHITECTURE = "unsupported-arch";

    /** With a configuration file, etcd ignores its flags and variables. */
    static UsedOptions of(ForeignEtcd etcd) throws IOException, CommandFailed {
        Map<String, EtcdOption> given = EtcdOption.ofProcess(etcd.arguments(), etcd.environment());
        List<EtcdOption> used =
                new ArrayList<>(Stream.ofNullable(given.remove(ARCHITECTURE)).toList());
        List<String> ignored = new ArrayList<>();
        EtcdOption file = given.remove("config-file");
        Collection<EtcdOption> read = given.values();
        if (file != null) {
            OptionsFile content = readFile(
                    etcd, Path.of(etcd.workingDirectory()).resolve(file.value()).toString());
            read.forEach(option -> ignored.add(option.origin()));
            ignored.addAll(content.ignored());
            read = content.options();
        }
        EtcdUser user = EtcdUser.of(etcd.host().machine());
        for (EtcdOption option : read) {
            // etcd checks its flags before it prints its version. The variable ETCD_VERSION means nothing to it.
            if (option.name().equals("version")
                    || user.run(etcd.program(), "--version", "--" + option.name())
                            .errors()
                            .contains("flag provided but not defined")) {
                ignored.add(option.origin());
            } else {
                used.add(option);
            }
        }
        return new UsedOptions(used, ignored);
    }

    private static OptionsFile readFile(ForeignEtcd etcd, String file) throws IOException, CommandFailed {
        Host host = etcd.host();
        if (etcd.mayHaveChanged(file)) {
            throw Host.failure(
                    Wording.unchanged(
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
        try {
            return OptionsFile.parse(file, LimitedFile.readText(Links.resolve(host.path(file)), LimitedFile.MIB), keys);
        } catch (IllegalArgumentException e) {
            throw Host.failure(
                    Wording.unchanged("cannot read " + e.getMessage() + " of " + file),
                    Fix.of("write each value on one line, without anchors, tags or escapes, and restart etcd"));
        }
    }
}
