package io.etcdaws.membership;

import static java.util.Map.entry;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.etcdaws.membership.InitialCluster.Entry;
import io.etcdaws.membership.Policy.JoinAs;
import io.etcdaws.membership.Policy.Role;
import java.io.File;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A file in {@code src/test/resources/scenarios}: one node's observation and the expected decision.
 *
 * @param title the expected behavior, as a sentence
 * @param scene the observation and policy
 * @param expected the expected decision
 */
record Scenario(String title, Scene scene, Expected expected) {
    /**
     * The expected decision.
     *
     * @param decision as {@link Decisions#format} formats it
     * @param rule the rule's name
     * @param file the file's entries, sorted by name; empty if none is written
     * @param reason a part of the text shown to operators
     */
    record Expected(String decision, String rule, List<Entry> file, String reason) {}

    private static final Set<String> OTHER_KEYS = Set.of("title", "why", "self", "decision", "rule", "file", "reason");

    /** Applies each key to the scene. Lists and maps are read entry by entry, maps as {@code name value}. */
    private static final Map<String, BiConsumer<Scene, String>> KEYS = Map.ofEntries(
            entry("nodes", Scene::nodes),
            entry("data", Scene::data),
            entry("peers-file", flag(Scene::peersFile)),
            entry("mode", Scenario::mode),
            entry("role", (scene, line) -> scene.role(choice(Role.class, line))),
            entry("join-as", (scene, line) -> scene.joinAs(choice(JoinAs.class, line))),
            entry("force-new-cluster", Scene::givenUp),
            entry("notice", (scene, line) -> scene.notice(choice(Notice.Kind.class, line))),
            entry("noticed-for", (scene, line) -> scene.noticed(Lines.duration(line))),
            entry("transferred", flag(Scene::transferred)),
            entry("lifecycle-handled", flag(Scene::lifecycleHandled)),
            entry("overdue", Scene::overdue),
            entry("learners-idle", named(Scene::learnerIdle)),
            entry("lost", Scene::lost),
            entry("desired", (scene, line) -> scene.desired(Integer.parseInt(line))),
            entry("stable-for", (scene, line) -> scene.stableFor(Lines.duration(line))),
            entry("scans", (scene, line) -> scene.scans(Integer.parseInt(line))),
            entry("mark", Scene::mark),
            entry("mark-refused", flag(Scene::markRefused)),
            entry("unmarked-for", (scene, line) -> scene.unmarked(Lines.duration(line))),
            entry("cluster", Scene::cluster),
            entry("cluster-seen", Scene::clusterSeen),
            entry("instances", Scene::instances),
            entry("members", Scene::member),
            entry("lists", named(Scene::list)),
            entry("peers", named(Scene::peer)),
            entry("sightings", named(Scene::sighting)));

    private interface Named {
        void read(Scene scene, String name, String value);
    }

    private static BiConsumer<Scene, String> named(Named key) {
        return (scene, line) -> {
            String[] nameAndValue = line.split(" ", 2);
            key.read(scene, nameAndValue[0], nameAndValue[1]);
        };
    }

    private static BiConsumer<Scene, String> flag(Consumer<Scene> key) {
        return (scene, line) -> {
            if (Boolean.parseBoolean(line)) {
                key.accept(scene);
            }
        };
    }

    private static void mode(Scene scene, String mode) {
        switch (mode) {
            case "periodic" -> scene.periodic();
            case "settled" -> scene.settled();
            default -> throw new IllegalArgumentException("is none of periodic, settled");
        }
    }

    private static <E extends Enum<E>> E choice(Class<E> type, String line) {
        return Enum.valueOf(type, line.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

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
                    new Expected(
                            config.getString("decision"),
                            rule,
                            entries.stream().map(Scenario::fileEntry).toList(),
                            config.getString("reason")));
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
        BiConsumer<Scene, String> known = KEYS.get(key);
        if (known == null) {
            throw new IllegalArgumentException(file.getName() + ": " + key + ": no such key");
        }
        try {
            lines.forEach(line -> known.accept(scene, line));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file.getName() + ": " + key + ": " + e.getMessage(), e);
        }
    }

    /** {@code c} stands for the entry of node c. */
    private static Entry fileEntry(String text) {
        String[] nameAndUrl =
                (text.contains("=") ? text : Lines.instanceId(text) + "=" + Lines.peerUrl(text)).split("=", 2);
        return new Entry(nameAndUrl[0], nameAndUrl[1]);
    }
}
