package io.etcdaws.node.rules.setup;

import java.util.Optional;
import java.util.stream.Stream;

/** Where the command {@code metrics} asks the etcd on its machine. It has no certificate, so it needs plain HTTP. */
public final class MetricsUrl {
    public static final String VARIABLE = "ETCD_LISTEN_METRICS_URLS";
    /** etcd's drop-in opens it. */
    public static final String DEFAULT = "http://127.0.0.1:2381";

    private MetricsUrl() {}

    /** The URL with the host of the member's client URL in place of {@link UnitOverride#OWN_HOST}. */
    public static String onOwnHost(String url, String clientUrl) {
        return url.replace("//" + UnitOverride.OWN_HOST + ":", clientUrl.replaceFirst(".*(//.*:).*", "$1"));
    }

    /** Chooses from the value of {@link #VARIABLE}. */
    public static Optional<String> among(String urls) {
        return Stream.of(urls.split(","))
                .map(String::strip)
                .filter(url -> url.startsWith("http://"))
                .map(url -> url.replaceFirst("^http://(0\\.0\\.0\\.0|\\[::])?:", "http://127.0.0.1:"))
                .findFirst();
    }
}
