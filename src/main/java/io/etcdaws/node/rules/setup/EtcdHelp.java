package io.etcdaws.node.rules.setup;

import io.etcdaws.membership.rules.settings.RefusedOptionRules;
import io.etcdaws.model.etcd.EtcdOptions;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings that one release of etcd lists in its help, each with its default. etcd ignores an unknown variable, and does not start
 * with a value of the wrong type.
 */
public record EtcdHelp(Map<String, String> defaults) {
    private static final Pattern OPTION = Pattern.compile("^ {2}--([a-z0-9-]+)(?: '([^']*)'$| (\\d+)$| |$)");
    private static final String FLAG = "1|0|t|f|T|F|true|false|True|False|TRUE|FALSE";
    private static final String DURATION = "0|(\\d+(\\.\\d+)?(ns|us|ms|s|m|h))+";

    private record Special(String pattern, String requirement) {}

    /** etcd reads these, too, or they take more than their default shows. */
    private static final Map<String, Special> SPECIAL = Map.of(
            "ETCD_UNSUPPORTED_ARCH", new Special("\\w+", "the name of an architecture, such as arm64"),
            "ETCD_AUTO_COMPACTION_RETENTION",
                    new Special("\\d+|" + DURATION, "a duration in s, m or h, such as 24h, or a number"),
            "ETCD_AUTO_COMPACTION_MODE", new Special("periodic|revision", "periodic or revision"),
            "ETCD_LOG_LEVEL",
                    new Special("(?i)debug|info|warn|error|panic|fatal", "debug, info, warn, error, panic or fatal"));

    private static final Set<String> UNLISTED_BEFORE_3_5 =
            Set.of("ETCD_LOG_OUTPUT", "ETCD_ENABLE_GRPC_GATEWAY", "ETCD_UNSAFE_NO_FSYNC");

    public static EtcdHelp of(Stream<String> lines) {
        Map<String, String> defaults = new HashMap<>();
        lines.map(OPTION::matcher)
                .filter(Matcher::find)
                .forEach(option -> defaults.put(
                        "ETCD_" + option.group(1).toUpperCase(Locale.ROOT).replace('-', '_'),
                        Optional.ofNullable(option.group(2))
                                .or(() -> Optional.ofNullable(option.group(3)))
                                .orElse("")));
        return new EtcdHelp(Map.copyOf(defaults));
    }

    public Set<String> names() {
        return defaults.keySet();
    }

    public boolean knows(String name) {
        boolean isBefore35 = defaults.containsKey("ETCD_LOG_PACKAGE_LEVELS");
        return defaults.containsKey(name)
                || SPECIAL.containsKey(name)
                || (isBefore35 && UNLISTED_BEFORE_3_5.contains(name));
    }

    /** Why etcd would not start because of these names among the settings. */
    public Optional<String> whyRefused(Collection<String> names, Map<String, String> settings) {
        for (String name : names) {
            String value = settings.getOrDefault(name, "");
            Optional<String> requirement = unmetBy(name, value);
            if (requirement.isPresent()) {
                return Optional.of(name + " must be " + requirement.get() + ", not " + value);
            }
        }
        return new RefusedOptionRules(EtcdOptions.of(List.of(), settings, true), Optional.empty())
                .hasInvalidTimeouts()
                .map(it -> it.problem().text());
    }

    /** What the value must be, if it is something else. */
    private Optional<String> unmetBy(String name, String value) {
        String usual = defaults.getOrDefault(name, "");
        Special special = SPECIAL.get(name);
        if (special != null) {
            return unless(value.matches(special.pattern()), special.requirement());
        }
        if (usual.matches("true|false")) {
            return unless(value.matches(FLAG), "true or false");
        }
        if (usual.matches("\\d+")) {
            return unless(
                    SizeSettingParser.isReadByEtcd(value) && (!value.startsWith("-") || SizeSettingParser.isSize(name)),
                    "a number without a unit, such as " + usual);
        }
        return unless(
                !usual.matches(DURATION) || value.matches(DURATION), "a duration in ms, s, m or h, such as " + usual);
    }

    private static Optional<String> unless(boolean holds, String requirement) {
        return holds ? Optional.empty() : Optional.of(requirement);
    }
}
