package io.etcdaws.platform.config;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads settings from the environment: ETCD_AWS_ variables, and those of etcd-aws-cluster and the AWS tools. Empty
 * variables count as not set.
 */
final class EnvironmentVariables {
    static final String ETCD_DATA_DIR = "ETCD_DATA_DIR";

    static final String ETCD_WAL_DIR = "ETCD_WAL_DIR";
    static final String PREFIX = "ETCD_AWS_";
    private static final String CURL_OPTIONS = "ETCD_CURLOPTS";

    /** Other variables and their keys; later ones override earlier ones. */
    private static final List<Map.Entry<String, String>> BORROWED = List.of(
            Map.entry("AWS_DEFAULT_REGION", "aws.region"),
            Map.entry("AWS_REGION", "aws.region"),
            Map.entry("AWS_CA_BUNDLE", "aws.ca-bundle"),
            Map.entry("AWS_EC2_METADATA_SERVICE_ENDPOINT", "metadata.endpoint"),
            Map.entry("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", "metadata.endpoint-mode"),
            Map.entry(ETCD_DATA_DIR, "etcd.data-dir"),
            Map.entry(ETCD_WAL_DIR, "etcd.wal-dir"),
            Map.entry("ETCD_CLIENT_PORT", "etcd.client-port"),
            Map.entry("ETCD_SERVER_PORT", "etcd.peer-port"),
            Map.entry("ETCD_CLIENT_SCHEME", "etcd.client-scheme"),
            Map.entry("ETCD_PEER_SCHEME", "etcd.peer-scheme"),
            Map.entry("PROXY_ASG", "proxy.group"),
            Map.entry("RETRY_TIMES", "etcd.change-attempts"));

    private final Map<String, String> environment;

    EnvironmentVariables(Map<String, String> environment) {
        this.environment = new TreeMap<>(environment);
    }

    static boolean reads(String name) {
        return name.startsWith(PREFIX)
                || name.equals(CURL_OPTIONS)
                || BORROWED.stream().map(Map.Entry::getKey).anyMatch(name::equals);
    }

    static String nameOf(String key) {
        return PREFIX + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    /**
     * Later values override earlier ones.
     *
     * @throws ConfigurationException for an unknown ETCD_AWS_ variable
     */
    List<ConfiguredValue> given(Set<String> keys) {
        List<ConfiguredValue> given = new ArrayList<>();
        BORROWED.forEach(borrowed -> add(given, borrowed.getKey(), borrowed.getValue()));
        if (isSet("ASG_BY_TAG")) {
            given.add(new ConfiguredValue("proxy.by-tag", String.valueOf(byTag()), origin("ASG_BY_TAG")));
        }
        if (isSet(CURL_OPTIONS)) {
            given.addAll(CurlOptionsParser.parse(value(CURL_OPTIONS)));
        }
        Map<String, String> names = new TreeMap<>();
        keys.forEach(key -> names.put(nameOf(key), key));
        requireKnown(names.keySet());
        names.forEach((name, key) -> add(given, name, key));
        return given;
    }

    private void add(List<ConfiguredValue> given, String variable, String key) {
        if (isSet(variable)) {
            given.add(new ConfiguredValue(
                    key, environment.getOrDefault(variable, "").strip(), origin(variable)));
        }
    }

    private boolean isSet(String variable) {
        return !value(variable).isEmpty();
    }

    private String value(String variable) {
        return UserTextCleaner.unquote(environment.getOrDefault(variable, ""));
    }

    static String origin(String variable) {
        return "environment variable " + variable;
    }

    /**
     * Whether etcd's own variable names a directory that does not exist here. A container may have it at another path, so
     * the configuration file then counts.
     */
    static boolean namesUnseenDirectory(ConfiguredValue given) {
        return Set.of(origin(ETCD_DATA_DIR), origin(ETCD_WAL_DIR)).contains(given.origin())
                && !new File(given.value()).isDirectory();
    }

    /** etcd-aws-cluster accepted any text as yes. */
    private boolean byTag() {
        return !Set.of("false", "no", "off", "0").contains(value("ASG_BY_TAG").toLowerCase(Locale.ROOT));
    }

    private void requireKnown(Set<String> names) {
        for (String variable : environment.keySet()) {
            if (variable.startsWith(PREFIX) && !names.contains(variable)) {
                throw new ConfigurationException(
                        "unknown environment variable " + variable + SimilarNameFinder.clause(variable, names));
            }
        }
    }
}
