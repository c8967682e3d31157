package io.etcdaws.node.rules.reports;

import java.util.List;
import java.util.stream.Stream;

/** How a consumer reads the endpoints. */
public enum EndpointsFormat {
    PLAIN,
    ETCDCTL,
    KUBE_APISERVER,
    /** An {@code EnvironmentFile} of systemd, for etcdctl, an API server and an etcd gateway. */
    ENV;

    public static EndpointsFormat parse(String text) {
        return Stream.of(values())
                .filter(format -> format.name().replace('_', '-').equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "must be plain, etcdctl, kube-apiserver or env, not '" + text + "'"));
    }

    public String render(ClientEndpoints endpoints) {
        String urls = String.join(",", endpoints.urls());
        List<String> lines = switch (this) {
            case PLAIN -> endpoints.urls();
            case ETCDCTL -> List.of("export ETCDCTL_ENDPOINTS=" + urls);
            case KUBE_APISERVER -> List.of("--etcd-servers=" + urls);
            case ENV ->
                List.of(
                        "ETCDCTL_ENDPOINTS=" + urls,
                        "ETCD_SERVERS=--etcd-servers=" + urls,
                        "ETCD_GATEWAY_ENDPOINTS=" + String.join(",", endpoints.addresses()));
        };
        return String.join("\n", lines) + "\n";
    }
}
