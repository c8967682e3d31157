package io.etcdaws.membership.peersfile;

import io.etcdaws.membership.rules.settings.CheckedOption;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The variables of etcd that one-shot mode has last judged, in a file beside the peers file. With them, a command that cannot read
 * etcd's variables comes to the same verdict. docs/maintainers/formats.md has the format.
 */
public record LastEtcdVariablesFile(Path peersFile) {
    private static final Logger log = LoggerFactory.getLogger(LastEtcdVariablesFile.class);

    /** The rules only ask whether these are set, and their URLs may have a secret. */
    private static final String SECRET = "(?i)HTTPS?_PROXY|ETCD_DISCOVERY.*";

    public Map<String, String> read() {
        return switch (file().read(LastEtcdVariablesFile::parse)) {
            case Known(var variables) -> variables;
            // Only a plan relies on them, and each start writes them again.
            case Absent(), Unreadable<?> _ -> Map.of();
        };
    }

    private static Map<String, String> parse(String text) {
        Map<String, String> variables = new TreeMap<>();
        text.lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> variables.put(parts[0], parts[1]));
        return variables;
    }

    /** Keeps the variables that the rules check. A failure must not keep etcd from starting. */
    public void write(Map<String, String> variables) {
        Map<String, String> kept = new TreeMap<>(variables);
        kept.entrySet().removeIf(it -> !isChecked(it.getKey()) || it.getValue().isEmpty());
        kept.replaceAll((name, value) -> name.matches(SECRET) ? "***" : value.replaceAll("\\R", " "));
        try {
            if (!kept.equals(read())) {
                file().write(kept.entrySet().stream()
                        .map(it -> it.getKey() + "=" + it.getValue() + "\n")
                        .collect(Collectors.joining()));
            }
        } catch (IOException e) {
            log.debug("cannot keep the variables of etcd's start: {}", e.getMessage());
        }
    }

    /** Without a unit, the data directory is not judged. */
    private static boolean isChecked(String name) {
        return name.matches(EtcdOptions.PROXY_VARIABLES + "|ETCD_CONFIG_FILE")
                || Stream.of(CheckedOption.values())
                        .anyMatch(it ->
                                it != CheckedOption.DATA_DIR && it.variable().equals(name));
    }

    private NoteFile file() {
        return NoteFile.beside(peersFile, ".variables");
    }
}
