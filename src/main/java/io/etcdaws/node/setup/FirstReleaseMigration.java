package io.etcdaws.node.setup;

import io.etcdaws.node.Machine;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Upgrades a node that {@code scripts/install} of the first release has set up. */
record FirstReleaseMigration(SetupHost host) {
    static final String OPTIONS = NodePaths.CONFIGURATION + "/install.options";
    static final String REPLACED = NodePaths.CONFIGURATION + "/replaced";

    /** It copied these to where they hide those of the package. */
    private static final List<String> COPIED_UNITS = List.of(
            SystemdUnits.PERIODIC,
            "etcd-aws-once.service",
            "etcd-aws-metrics.service",
            "etcd-aws-metrics.timer",
            "etcd-gateway.service",
            "etcd-gateway-restart.path",
            "etcd-gateway-restart.service");

    /** The file with the options of the last run, which may be its own. */
    static String lastOptions(Machine machine) throws IOException {
        Path old = machine.path(OPTIONS);
        Path stored = machine.path(StoredSetupOptions.FILE);
        return Files.exists(old)
                        && (!Files.exists(stored)
                                || Files.getLastModifiedTime(old).compareTo(Files.getLastModifiedTime(stored)) > 0)
                ? OPTIONS
                : StoredSetupOptions.FILE;
    }

    /** Its options, and then its units. */
    List<String> filesToSetAside() {
        if (!Files.isRegularFile(host.path(OPTIONS), LinkOption.NOFOLLOW_LINKS)) {
            return List.of();
        }
        return Stream.concat(
                        Stream.of(OPTIONS),
                        COPIED_UNITS.stream()
                                .map(unit -> NodePaths.UNITS + "/" + unit)
                                .filter(file -> Files.isRegularFile(host.path(file))))
                .toList();
    }

    /** Runs after the options and etcd's units are written in today's form. */
    void upgrade(List<String> files, SetupUndoLog undoLog) throws IOException {
        if (!files.isEmpty()) {
            host.say("upgrading a node that scripts/install has set up; its options and units are kept in " + REPLACED);
            undoLog.keep(REPLACED);
            host.machine().createDirectories(host.path(REPLACED));
        }
        for (String file : files) {
            String name = file.substring(file.lastIndexOf('/') + 1);
            Path kept = host.path(REPLACED).resolve(name);
            undoLog.keep(kept);
            if (file.equals(OPTIONS)) {
                // It stays until the end, so that another run continues after a crash.
                DurableFiles.copy(host.path(file), kept);
            } else {
                host.systemd().disable(name, undoLog);
                undoLog.keep(file);
                DurableFiles.copy(host.path(file), kept);
                DurableFiles.delete(host.path(file));
            }
        }
        if (files.contains(OPTIONS)) {
            undoLog.keep(OPTIONS);
            DurableFiles.delete(host.path(OPTIONS));
        }
    }
}
