package io.etcdaws.membership.rules;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.etcdaws.model.etcd.InitialCluster.Entry;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A file in {@code src/test/resources/scenarios}: one node's observation and the expected decision.
 *
 * @param title the expected behavior, as a sentence
 * @param scene the observation and policy
 * @param decision the expected decision, as {@link Decisions#format} formats it
 * @param rule the name of the rule that decides
 * @param file the peers file's entries, sorted by name; empty if none is written
 * @param reason a part of the text shown to operators
 */
record Scenario(String title, Scene scene, String decision, String rule, List<Entry> file, String reason) {
    private static final Set<String> OTHER_KEYS = Set.of("title", "why", "self", "decision", "rule", "file", "reason");

    /** Reads a scenario. Errors name the file and the key. */
    static Scenario read(File file) {
        try {
            Config config = ConfigFactory.parseFile(file).resolve();
            if (config.getString("why").isBlank()) {
                throw new IllegalArgumentException(file.getName() + ": why: must say why this matters");
            }
            Scene scene = Scene.of(config.getString("self"));
            new TreeMap<>(config.root().unwrapped()).forEach((key, value) -> {
                if (!OTHER_KEYS.contains(key)) {
                    read(file, key, lines(value), scene);
                }
            });
            String rule = config.hasPath("rule")
                    ? config.getString("rule")
                    : file.getName().split("\\.", 2)[0];
            List<String> entries = config.hasPath("file") ? config.getStringList("file") : List.of();
            return new Scenario(
                    config.getString("title"),
                    scene,
                    config.getString("decision"),
                    rule,
                    entries.stream().map(Scenario::fileEntry).toList(),
                    config.getString("reason"));
        } catch (ConfigException e) {
            throw new IllegalArgumentException(file.getName() + ": " + e.getMessage(), e);
        }
    }

    private static Stream<String> lines(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(one -> one.getKey() + " " + one.getValue())
                    .sorted();
        }
        return value instanceof List<?> list ? list.stream().map(String::valueOf) : Stream.of(String.valueOf(value));
    }

    private static void read(File file, String key, Stream<String> lines, Scene scene) {
        try {
            lines.forEach(line -> scene.set(key, line));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file.getName() + ": " + key + ": " + e.getMessage(), e);
        }
    }

    /** {@code c} stands for the entry of node c. */
    static Entry fileEntry(String text) {
        String[] nameAndUrl =
                (text.contains("=") ? text : Lines.instanceId(text) + "=" + Lines.peerUrl(text)).split("=", 2);
        return new Entry(nameAndUrl[0], nameAndUrl[1]);
    }
}
