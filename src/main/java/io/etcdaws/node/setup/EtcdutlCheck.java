package io.etcdaws.node.setup;

import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.platform.datadir.MissingEtcdutlAdvice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Warns if this node will have etcd, but no program that restores a snapshot. etcd runs without one, so {@code setup} goes on.
 *
 * @param coming the programs that this run installs, by the path where they belong
 */
public record EtcdutlCheck(SetupHost host, Map<String, Path> coming) {
    public void warn() throws IOException {
        if (pathOf("etcd").isPresent() && pathOf("etcdutl").isEmpty()) {
            problemWithoutEtcdutl().ifPresent(problem -> host.say("warning: " + problem));
        }
    }

    private Optional<Problem> problemWithoutEtcdutl() throws IOException {
        Optional<String> etcdctl = pathOf("etcdctl");
        return etcdctl.isPresent()
                ? MissingEtcdutlAdvice.missingBeside(versionOf(etcdctl.get()))
                : Optional.of(MissingEtcdutlAdvice.NO_TOOL);
    }

    private Optional<String> pathOf(String name) {
        return Stream.of(NodePaths.BINARIES, "/usr/bin")
                .map(directory -> directory + "/" + name)
                .filter(path -> coming.containsKey(path) || Files.exists(host.path(path)))
                .findFirst();
    }

    /** Root runs no program that etcd's user can change. */
    private Optional<String> versionOf(String etcdctl) throws IOException {
        if (!coming.containsKey(etcdctl)
                && EtcdUserPermissions.of(host.machine()).accessTo(etcdctl).isPresent()) {
            return Optional.empty();
        }
        Path program = coming.getOrDefault(etcdctl, host.path(etcdctl));
        return EtcdVersion.printedIn(host.programs()
                .run(List.of(program.toString(), "version"), Map.of("ETCDCTL_API", "3"))
                .output());
    }
}
