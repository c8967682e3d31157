package io.etcdaws.node.rules.setup;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Checks what the templates' parameter {@code Settings} may contain. A rolling update gives it to one new node after another. */
final class StackSettingsValidator {
    private static final String WITHOUT_PREFIX = "HTTPS?_PROXY|NO_PROXY|JVM_OPTIONS";
    private static final String OF_ETCD_AWS = "ETCD_AWS_.+|AWS_.+|" + WITHOUT_PREFIX;

    /** etcd's runtime reads these. */
    private static final String OF_GO = "GO(GC|MEMLIMIT|MAXPROCS|DEBUG|TRACEBACK)";

    /** With another value, a new node would not find its data, its group or the members, or would form a second cluster. */
    private static final String MANAGED = String.join(
            "|",
            "ETCD_AWS_(GROUP_(NAME|CLUSTER_TAG|.*_HOOK)|PROXY_.*|PEERS_FILE_(PATH|FORMAT|EXTENDED))",
            "ETCD_(AWS_ETCD_)?((DATA|WAL)_DIR|(CLIENT|PEER|SERVER|CLIENT_HTTP)_(PORT|SCHEME))",
            "ETCD_AWS_ETCD_(CLUSTER_TOKEN|TOKEN_FILE|TLS_(CA|CERT|KEY)_FILE)",
            "ETCD_(NAME|CONFIG_FILE|FORCE_NEW_CLUSTER|PROXY|DISCOVERY.*|INITIAL_CLUSTER.*|AUTH_TOKEN)",
            "ETCD_(LISTEN|(INITIAL_)?ADVERTISE)_(PEER|CLIENT|CLIENT_HTTP)_URLS",
            "ETCD_(PEER_)?((CERT|KEY|TRUSTED_CA)_FILE|CLIENT_CERT_AUTH|AUTO_TLS)");

    /** The stack's checks, permissions or volumes depend on these. */
    private static final String WITH_PARAMETER =
            "ETCD_QUOTA_BACKEND_BYTES|ETCD_AWS_SNAPSHOT_LOCATION|ETCD_AWS_BOOTSTRAP_(RESTORE_FROM|ACCEPT_DATA_LOSS)";

    /** The addresses at which the stack and its load balancer check a node. */
    private static final Map<String, List<String>> ASKED_BY_THE_STACK = Map.of(
            "ETCD_AWS_MANAGEMENT_ADDRESS", List.of("127.0.0.1:2378", "0.0.0.0:2378"),
            "ETCD_LISTEN_METRICS_URLS", List.of("http://0.0.0.0:2381"));

    private StackSettingsValidator() {}

    /**
     * The option of {@code setup} that takes this setting. A wrong one causes an {@link IllegalArgumentException}, whose message has no
     * value, because that may be a secret.
     */
    static String optionFor(String word) {
        String[] parts = word.split("=", 2);
        String name = parts[0];
        if (parts.length < 2 || !name.matches("[\\w.-]+")) {
            throw new IllegalArgumentException(
                    "each setting must be NAME=VALUE. Separate them with spaces, and put a value with spaces in quotes");
        }
        if (!name.matches("[A-Z0-9_]+") || !name.matches("ETCD_.+|" + OF_GO + "|" + OF_ETCD_AWS)) {
            String key = name.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_").replaceFirst("^_*(ETCD_AWS_)?", "");
            String meant = key.matches(OF_GO + "|" + WITHOUT_PREFIX)
                    ? key
                    : "ETCD_AWS_" + key + " for a setting of etcd-aws, or ETCD_" + key.replaceFirst("^ETCD_", "")
                            + " for one of etcd";
            throw new IllegalArgumentException(name + " is not the name of a variable. Write " + meant);
        }
        if (parts[1].matches(".*[,;]ETCD_[A-Z0-9_]+=.*")) {
            throw new IllegalArgumentException(
                    "the value of " + name + " includes the next setting. Separate them with spaces");
        }
        if (name.matches(MANAGED)) {
            throw new IllegalArgumentException(
                    name
                            + " is managed by etcd-aws, and a node with another value could not join the cluster. Leave it out");
        }
        List<String> allowed = ASKED_BY_THE_STACK.getOrDefault(name, List.of(parts[1]));
        if (!allowed.contains(parts[1])) {
            throw new IllegalArgumentException(name + " must be " + String.join(" or ", allowed)
                    + ", because the stack asks there whether a node is ready");
        }
        if (name.matches(WITH_PARAMETER)) {
            throw new IllegalArgumentException(
                    name + " is set by the stack. Use its parameter for the quota, the snapshots or the restore");
        }
        return name.matches(OF_ETCD_AWS) ? "--set" : "--etcd-set";
    }
}
