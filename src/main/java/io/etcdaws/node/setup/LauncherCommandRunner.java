package io.etcdaws.node.setup;

import io.etcdaws.node.ProgramRunner.Result;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs other commands of etcd-aws through the launcher, which gives them the node's settings and etcd's user. */
public record LauncherCommandRunner(SetupHost host, SetupOptions options) {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    Result run(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(NodePaths.LAUNCHER));
        command.addAll(arguments);
        return host.programs().show(command, host.errors()::println);
    }

    /** The log indents the further lines of a message, such as an advised command. */
    public static String lastMessage(Result result) {
        return result.output()
                .strip()
                .lines()
                .reduce("", (earlier, line) -> line.startsWith(" ") ? earlier + "\n" + line : line);
    }

    /** To the snapshot location, or else to the data directory. */
    Result saveSnapshot(String... more) throws IOException {
        return saveSnapshotIn(NodePaths.DATA, "before-upgrade-", more);
    }

    /** To the snapshot location, or else in place of the earlier files with this prefix. */
    public Result saveSnapshotIn(String directory, String prefix, String... more) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("snapshot", "save"));
        arguments.addAll(List.of(more));
        if (options.setting("ETCD_AWS_SNAPSHOT_LOCATION").isPresent()) {
            return run(arguments);
        }
        List<Path> older;
        try (Stream<Path> files = Files.list(host.path(directory))) {
            older = files.filter(file -> String.valueOf(file.getFileName()).matches(prefix + ".*\\.db"))
                    .toList();
        }
        String file = directory + "/" + prefix + TIME.format(Threads.wallClock()) + ".db";
        arguments.add(file);
        Result result = run(arguments);
        // Keeps the previous snapshot unless a new one was saved.
        if (result.succeeded() && Files.exists(host.path(file), LinkOption.NOFOLLOW_LINKS)) {
            for (Path old : older) {
                if (!old.equals(host.path(file))) {
                    DurableFiles.delete(old);
                }
            }
        }
        return result;
    }
}
