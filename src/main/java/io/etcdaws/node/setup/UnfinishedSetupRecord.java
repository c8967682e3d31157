package io.etcdaws.node.setup;

import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** What a run of {@code setup} is about to change. The file outlives only a run that is killed. */
record UnfinishedSetupRecord(SetupHost host) {
    private static final String FILE = NodePaths.PROGRAM + "/setup.unfinished";

    enum Kind {
        /** The boot and the process of etcd when a run began. */
        ETCD,
        /** A path that did not exist. */
        NEW,
        /** A file that has a spare. */
        KEPT,
        /** A changed file whose spare was given up. */
        CHANGED
    }

    record Entry(Kind kind, String value) {}

    /** Leaves out a line that was not written to its end. */
    List<Entry> read() throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (String line : host.machine().read(FILE).orElse("").lines().toList()) {
            for (Kind kind : Kind.values()) {
                if (line.startsWith(kind + " ") && line.endsWith(";")) {
                    entries.add(new Entry(kind, line.substring(line.indexOf(' ') + 1, line.length() - 1)));
                }
            }
        }
        return entries;
    }

    void add(Kind kind, Path path) throws IOException {
        add(kind, "/" + host.machine().root().relativize(path));
    }

    void add(Kind kind, String value) throws IOException {
        Path file = host.path(FILE);
        try {
            DurableFiles.append(file, "\n" + kind + " " + value + ";");
        } catch (IOException e) {
            throw FileErrors.at(file, e);
        }
    }

    void delete() throws IOException {
        DurableFiles.delete(host.path(FILE));
    }
}
