package io.etcdaws.node.rules.takeover;

import io.etcdaws.model.etcd.EtcdOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The file of etcd's option {@code --config-file}, with each key turned into its flag.
 *
 * @param ignored the origins of the keys that etcd does not read
 * @param obstacles for the keys that etcd reads, but for which it has no flag
 */
public record EtcdConfigFileOptions(List<EtcdOption> options, List<String> ignored, List<String> obstacles) {
    /** The file has them in nanoseconds. */
    private static final String DURATIONS = "grpc-keepalive-.*|.*-(time|duration|(batch|sleep|notify)-interval)";

    private static final String OF_A_TLS_SECTION =
            "(client-)?(cert|key)-file|client-cert-auth|trusted-ca-file|auto-tls|allowed-(cn|hostname)|skip-client-san-verification";
    private static final String IN_ITS_SECTION =
            "(client|peer)-transport-security\\.(" + OF_A_TLS_SECTION + ")|socket-options\\.reuse-(port|address)";
    /** etcd also fills these fields by their names in Go. */
    private static final String WITHOUT_KEY = "(client|peer)tlsinfo\\..+|hostwhitelist.*|(listen|advertise)[a-z]+urls";

    /** The flags that the keys of a file may stand for. The keys are such as {@code peer-transport-security.cert-file}. */
    public static List<String> flagsToCheck(Set<String> keys) {
        return keys.stream()
                .map(key -> key.matches(IN_ITS_SECTION) ? flagOf(key) : lastPartOf(key))
                .filter(flag -> flag.matches("[a-z][a-z0-9-]*"))
                .distinct()
                .toList();
    }

    /**
     * Sorts the values of a file.
     *
     * @param known the keys that etcd's program has in any of its types, also outside its configuration
     * @param flags those of {@link #flagsToCheck} that etcd has
     */
    public static EtcdConfigFileOptions of(
            String path, Map<String, String> values, Set<String> known, Set<String> flags) {
        List<EtcdOption> options = new ArrayList<>();
        List<String> ignored = new ArrayList<>();
        List<String> obstacles = new ArrayList<>();
        values.forEach((key, value) -> {
            String origin = key + " in " + path;
            String flag = flagOf(key);
            boolean isKnown = known.containsAll(List.of(key.split("\\.")));
            if (isKnown
                    && isInItsPlace(key)
                    && (flags.contains(flag) || flag.matches(EtcdOptionTranslator.FOR_THE_FIRST_START))) {
                options.add(new EtcdOption(flag, key.matches(DURATIONS) ? value + "ns" : value, origin));
            } else if (!value.equals("false")
                    && (key.matches(WITHOUT_KEY) || (isKnown && isReadWithoutFlag(key, flags)))) {
                obstacles.add("etcd has no flag for " + origin
                        + ", so it would no longer apply. If you can do without it, remove it, and restart etcd");
            } else {
                ignored.add(origin);
            }
        });
        return new EtcdConfigFileOptions(List.copyOf(options), List.copyOf(ignored), List.copyOf(obstacles));
    }

    private static boolean isInItsPlace(String key) {
        return key.contains(".")
                ? key.matches(IN_ITS_SECTION + "|discovery-config\\..*")
                : !key.matches(OF_A_TLS_SECTION);
    }

    /** A key of one word is one of etcd's messages. A key that is a flag elsewhere stands in the wrong section. */
    private static boolean isReadWithoutFlag(String key, Set<String> flags) {
        return isInItsPlace(key)
                ? key.contains("-")
                : key.matches("[^.]*-[^.]*\\..*") && !flags.contains(lastPartOf(key));
    }

    private static String lastPartOf(String key) {
        return key.substring(key.lastIndexOf('.') + 1);
    }

    private static String flagOf(String key) {
        return key.replace("-transport-security.allowed-", "-cert-allowed-")
                .replace("client-transport-security.", "")
                .replace("peer-transport-security.", "peer-")
                .replace("socket-options.", "socket-")
                .replace("catch-up", "catchup");
    }
}
