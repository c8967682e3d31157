package io.etcdaws.node.setup;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SettingChanges;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.StoredMemberFacts;
import io.etcdaws.node.rules.takeover.TakenOverUnit;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.config.EnvironmentFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Compares the settings of this node, including those that were edited by hand, with those of a run. */
public record InstalledSettings(SetupHost host) {
    public Map<String, String> ofEtcdAws() throws IOException {
        return in(NodePaths.SETTINGS);
    }

    Map<String, String> in(String file) throws IOException {
        return EnvironmentFile.soundVariables(host.machine().read(file).orElse(""));
    }

    /** Empty for a file that is new, or has no settings. */
    List<String> changesIn(String file, String content) throws IOException {
        boolean isOptions = file.equals(StoredSetupOptions.FILE);
        Function<String, Map<String, String>> parser = isOptions
                ? text -> SetupOptionsReader.of(text.lines().toList()).byName()
                : EnvironmentFile::soundVariables;
        Optional<String> present =
                host.machine().read(isOptions ? FirstReleaseMigration.lastOptions(host.machine()) : file);
        if (!isOptions && !file.endsWith(".env")) {
            return List.of();
        }
        return present.map(it -> new SettingChanges(parser.apply(it), parser.apply(content)).describe(file))
                .orElse(List.of());
    }

    /** The map has the new content of each settings file. */
    void requireSurvivable(Map<String, String> files, SetupOptions options) throws IOException, CommandFailedException {
        Map<String, String> before = new HashMap<>();
        Map<String, String> after = new HashMap<>();
        for (String file : List.of(NodePaths.SETTINGS, NodePaths.ETCD_SETTINGS)) {

            before.putAll(in(file));
            after.putAll(EnvironmentFile.soundVariables(files.getOrDefault(file, "")));
        }
        SettingChanges changes = new SettingChanges(before, after);
        EtcdDataSearch search = new EtcdDataSearch(host);
        Optional<String> directory =
                changes.dataDirectories().stream().filter(search::hasMember).findFirst();
        StoredMemberFacts data =
                search.read(directory.orElse(changes.dataDirectories().getFirst()));
        if (directory.isPresent() || new DataVolume(host).isUnmounted()) {
            SetupHost.refuse(changes.whyFatal(data));
            SetupHost.refuse(changes.whyBackupIsChanged(options, "--set ").map(ProblemText::unchanged));
        }
        if (Files.exists(host.path(TakenOverUnit.SWITCH))) {
            SetupHost.refuse(TakenOverUnit.whyFatal(changes));
        }
        changes.harmfulSettings(data)
                .forEach(it -> host.say("warning: " + it.problem().text()));
    }
}
