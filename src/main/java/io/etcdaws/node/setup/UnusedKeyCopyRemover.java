package io.etcdaws.node.setup;

import io.etcdaws.node.Machine;
import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.platform.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Deletes the {@link KeyCopies} that the settings no longer name. Each copy goes by the path of its original. */
record UnusedKeyCopyRemover(SetupHost host) {
    /** The copies that are unused with these new settings and originals. */
    List<String> find(List<SetupPlan.File> settings, List<String> originals) throws IOException {
        Path directory = host.path(KeyCopies.DIRECTORY);
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        String used = Stream.concat(
                        settings.stream().map(SetupPlan.File::content),
                        originals.stream().map(KeyCopies::copyOf))
                .collect(Collectors.joining("\n"));
        try (Stream<Path> files =
                Files.find(directory, Integer.MAX_VALUE, (_, attributes) -> attributes.isRegularFile())) {
            return files.map(file -> "/" + directory.relativize(file))
                    .filter(original -> !KeyCopies.namesCopy(used, original))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Returns the deleted files. etcd reads its keys again for each connection, so a copy stays if one of these units still runs with it.
     * It then goes into {@link KeyCopies#UNUSED}.
     */
    List<String> remove(List<String> unused, List<String> units) throws IOException {
        List<String> deleted = new ArrayList<>();
        List<String> staying = new ArrayList<>();
        for (String original : unused) {
            String copy = KeyCopies.copyOf(original);
            if (mayBeRead(original, units)) {
                staying.add(original);
                host.say(copy + " is still in use. The next start of etcd deletes it");
            } else if (DurableFiles.delete(host.path(copy))) {
                deleted.add(copy);
            }
        }
        if (staying.isEmpty()) {
            DurableFiles.delete(host.path(KeyCopies.UNUSED));
        } else {
            host.machine().put(KeyCopies.UNUSED, String.join("\n", staying) + "\n", Machine.Access.PUBLIC);
        }
        return deleted;
    }

    private boolean mayBeRead(String original, List<String> units) throws IOException {
        for (String unit : units) {
            long process = host.systemd().mainProcess(unit);
            if (process != 0
                    && variablesOf(process)
                            .map(it -> KeyCopies.namesCopy(it, original))
                            .orElse(true)) {
                return true;
            }
        }
        return false;
    }

    /** Empty if they cannot be read. */
    private Optional<String> variablesOf(long process) {
        try {
            return Optional.of(
                    new String(Files.readAllBytes(host.path("/proc/" + process + "/environ")), StandardCharsets.UTF_8));
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
