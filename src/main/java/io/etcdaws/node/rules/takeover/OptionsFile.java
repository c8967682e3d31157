package io.etcdaws.node.rules.takeover;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The file of etcd's option {@code --config-file}, with each key turned into its flag.
 *
 * @param ignored the origins of the keys that etcd does not read
 */
public record OptionsFile(List<EtcdOption> options, List<String> ignored) {
    /** The file has them in nanoseconds. */
    private static final String DURATIONS = "grpc-keepalive-.*|.*-(time|duration|(batch|sleep|notify)-interval)";

    private static final String ONLY_IN_A_SECTION =
            "(client-)?(cert|key)-file|client-cert-auth|trusted-ca-file|auto-tls";

    /**
     * Reads the text of a file.
     *
     * @param known the keys that this version of etcd reads, in any section
     * @throws IllegalArgumentException names the line that cannot be read
     */
    public static OptionsFile parse(String path, String text, Set<String> known) {
        List<EtcdOption> options = new ArrayList<>();
        List<String> ignored = new ArrayList<>();
        SimpleYaml.parse(text).forEach((key, value) -> {
            String origin = key + " in " + path;
            if (key.matches(ONLY_IN_A_SECTION) || !known.containsAll(List.of(key.split("\\.")))) {
                ignored.add(origin);
            } else {
                options.add(new EtcdOption(flagOf(key), key.matches(DURATIONS) ? value + "ns" : value, origin));
            }
        });
        return new OptionsFile(List.copyOf(options), List.copyOf(ignored));
    }

    private static String flagOf(String key) {
        return key.replace("-transport-security.allowed-", "-cert-allowed-")
                .replace("client-transport-security.", "")
                .replace("peer-transport-security.", "peer-")
                .replace("socket-options.", "socket-")
                .replace("catch-up", "catchup");
    }
}
