package io.etcdaws.platform.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Merges the defaults, the configuration file, the environment and the command line. */
final class SettingsSources {
    static final String ROOT = "etcd-aws";

    private static final String PEKKO = "pekko";

    private static final Set<ConfigValueType> NOT_SINGLE =
            Set.of(ConfigValueType.OBJECT, ConfigValueType.LIST, ConfigValueType.NULL);

    static final Config DEFAULTS = ConfigFactory.parseResources(
                    SettingsSources.class.getClassLoader(), "application.conf")
            .resolve();

    private final Set<String> keys = new TreeSet<>();

    /** The same with {@link #ROOT}. */
    private final Set<String> paths = new TreeSet<>();

    SettingsSources() {
        DEFAULTS.getConfig(ROOT).entrySet().forEach(entry -> keys.add(entry.getKey()));
        keys.forEach(key -> paths.add(ROOT + "." + key));
    }

    Set<String> keys() {
        return keys;
    }

    /** An unreadable file or an unknown key causes a {@link ConfigurationException}. */
    SettingsReader read(CommandLineOverrides overrides, Map<String, String> environment) {
        List<ConfiguredValue> values = new ArrayList<>(new EnvironmentVariables(environment).given(keys));
        overrides
                .timeout()
                .map(Durations::spell)
                .ifPresent(it -> values.add(new ConfiguredValue("once.timeout", it, "option --timeout")));
        overrides
                .group()
                .ifPresent(group -> Map.of("proxy.group", group, "proxy.by-tag", "false", "group.name", "")
                        .forEach((key, value) -> values.add(new ConfiguredValue(key, value, "option --group"))));
        Config given = ConfigFactory.empty();
        Set<String> warnings = new LinkedHashSet<>();
        if (overrides.file().isPresent()) {
            given = new ConfigurationFile(overrides.file().get(), warnings).read();
            requireKnown("", given.root());
        }
        for (ConfiguredValue value : values) {
            String path = ROOT + "." + value.key();
            boolean inFile = given.hasPath(path) && !given.getString(path).isBlank();
            if (!(inFile && EnvironmentVariables.namesUnseenDirectory(value))) {
                given = ConfigValueFactory.fromAnyRef(value.value(), value.origin())
                        .atPath(path)
                        .withFallback(given);
            }
        }
        Config ofGroup =
                ConfigFactory.parseMap(overrides.ofGroup(), "the group's tags").atPath(ROOT);
        return new SettingsReader(given, given.withFallback(ofGroup).withFallback(DEFAULTS), warnings);
    }

    private void requireKnown(String prefix, ConfigObject section) {
        section.forEach((name, value) -> {
            String path = prefix + ConfigUtil.joinPath(name);
            String told = path + " (" + SettingsReader.describe(value.origin()) + ") ";
            if (paths.contains(path)) {
                if (NOT_SINGLE.contains(value.valueType())) {
                    throw new ConfigurationException(told + "must be a single value");
                }
            } else if (!path.equals(PEKKO) && !isSection(path)) {
                throw new ConfigurationException(told + "is unknown" + suggestion(path));
            } else if (!(value instanceof ConfigObject inner)) {
                throw new ConfigurationException(told + "must be a section with keys in braces");
            } else if (!path.equals(PEKKO)) {
                requireKnown(path + ".", inner);
            }
        });
    }

    private boolean isSection(String path) {
        return paths.stream().anyMatch(known -> known.startsWith(path + "."));
    }

    private String suggestion(String path) {
        if (isSection(ROOT + "." + path)) {
            return "; did you mean " + ROOT + "." + path + "?";
        }
        Set<String> candidates = new TreeSet<>(Set.of(ROOT, PEKKO));
        for (String known : paths) {
            candidates.add(known);
            candidates.add(known.replaceFirst("\\.[^.]*$", ""));
        }
        return SimilarNameFinder.clause(path, candidates);
    }
}
