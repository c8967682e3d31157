package io.etcdaws.node.rules.setup;

import java.util.List;
import java.util.Map;

/** What forwards the clients of a proxy to the members. */
public enum ProxyForwarder {
    HAPROXY,
    GATEWAY,
    NONE;

    static final String HAPROXY_SETTING = "ETCD_AWS_PROXY_HAPROXY_DIR";

    /**
     * A new proxy gets HAProxy, and an existing one keeps what it has.
     *
     * @param present the settings of etcd-aws before this run
     */
    public static boolean wantsHaproxy(SetupOptions options, Map<String, String> present) {
        return options.isProxy()
                && options.forwarder()
                        .map(HAPROXY::equals)
                        .orElse(present.containsKey(HAPROXY_SETTING) || !present.containsKey("PROXY_ASG"));
    }

    /** A new proxy that cannot get HAProxy is set up as earlier releases did it, unless the options name HAProxy. */
    public static ProxyForwarder choose(
            SetupOptions options, Map<String, String> present, boolean hasHaproxy, boolean hasEtcd) {
        if (!options.isProxy()) {
            return NONE;
        }
        if (wantsHaproxy(options, present) && (hasHaproxy || present.containsKey(HAPROXY_SETTING))) {
            return HAPROXY;
        }
        return options.forwarder().orElse(hasEtcd ? GATEWAY : NONE);
    }

    /** Whether the output of {@code haproxy -v} names version 2.6 or later. */
    public static boolean isSupportedHaproxy(String version) {
        return version.matches("(?s)HAProxy version (2\\.[6-9]|[3-9]\\.|\\d\\d).*");
    }

    public List<String> units() {
        return switch (this) {
            case HAPROXY -> List.of(SystemdUnits.HAPROXY);
            case GATEWAY -> List.of("etcd-gateway-restart.path", "etcd-gateway.service");
            case NONE -> List.of();
        };
    }
}
