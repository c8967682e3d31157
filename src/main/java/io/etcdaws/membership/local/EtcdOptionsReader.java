package io.etcdaws.membership.local;

import io.etcdaws.membership.rules.settings.CheckedOption;
import io.etcdaws.model.etcd.EtcdOption;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.platform.etcd.options.EtcdCommand;
import io.etcdaws.platform.etcd.options.EtcdYaml;
import io.etcdaws.platform.etcd.options.PeersFileFormat;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import io.etcdaws.platform.files.SizeLimitedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Combines etcd's command with its configuration file and the peers file, as etcd does.
 *
 * @param uniqueToken whether the peers file of a new cluster has a token
 * @param version asked only if it matters
 */
record EtcdOptionsReader(PeersFileSettings peersFile, boolean uniqueToken, Supplier<Optional<EtcdVersion>> version) {
    /** Returns the options of a unit. {@code variables} may have more than the {@code certain} ones. */
    EtcdOptions of(EtcdUnit unit, Map<String, String> variables, Set<String> certain) {
        EtcdCommand command = new EtcdCommand(unit.arguments(variables), variables, Path.of("/"));
        EtcdOptions options =
                EtcdOptions.of(command.arguments(), variables, unit.runsEtcdDirectly() && unit.hasAllVariables());
        Set<String> written = namesInPeersFile();
        written.removeIf(name -> unit.unset().contains(EtcdOption.variableOf(name)));
        boolean wrongFormat = peersFile.format() != PeersFileFormat.DOCKER && unit.givesDockerTheFile(peersFile.path());
        EtcdOptions.Proven proven = unit.passesAllOn()
                ? new EtcdOptions.Proven(command.arguments(), certain, false)
                : new EtcdOptions.Proven(List.of(), Set.of(), wrongFormat);
        return read(command, options.with(proven), written);
    }

    /** Returns the options of a command that may differ from the next one, so that no default counts as known. */
    EtcdOptions of(EtcdCommand command) {
        return read(command, EtcdOptions.of(command.arguments(), command.variables(), false), namesInPeersFile());
    }

    private EtcdOptions read(EtcdCommand command, EtcdOptions ofCommand, Set<String> written) {
        // In these two formats, the peers file is etcd's configuration file, or becomes a part of it.
        if (peersFile.format() == PeersFileFormat.ETCD_YAML) {
            return ofCommand.inFile(peersFile.path().toString(), Optional.empty());
        }
        Optional<EtcdOptions> ofFile =
                command.configurationFile().map(file -> ofCommand.inFile(file.toString(), valuesIn(file)));
        EtcdOptions options = ofFile.isPresent() && peersFile.format() != PeersFileFormat.JSON
                ? ofFile.get()
                : ofFile.orElse(ofCommand).besidePeersFile(written);
        return CheckedOption.needVersion(options)
                ? version.get().map(options::with).orElse(options)
                : options;
    }

    private Set<String> namesInPeersFile() {
        Set<String> names = new HashSet<>(EtcdOptions.namesInPeersFile(peersFile.extended()));
        if (peersFile.extended() && peersFile.dataDirectory().isPresent()) {
            names.add(CheckedOption.DATA_DIR.flag());
        }
        if (uniqueToken) {
            names.add("initial-cluster-token");
        }
        return names;
    }

    /** A value keeps its quotes where etcd refuses them. */
    private static Optional<Map<String, String>> valuesIn(Path file) {
        try {
            String text = SizeLimitedReader.readText(file, SizeLimitedReader.MIB);
            Map<String, String> values = new HashMap<>(EtcdYaml.parse(text));
            Set<String> quoted = EtcdYaml.quotedKeys(text);
            Stream.of(CheckedOption.values())
                    .filter(it -> it.forbidsQuotes() && quoted.contains(it.flag()))
                    .forEach(it -> values.put(it.flag(), '"' + values.getOrDefault(it.flag(), "") + '"'));
            return Optional.of(values);
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
