package io.etcdaws.model.etcd;

import java.util.List;

/** The releases of etcd that every message recommends. They have each fix of their minor version that docs/start/requirements.md lists. */
public final class RecommendedEtcdReleases {
    /** The first such release of each minor version, the oldest first. */
    private static final List<String> FIRST = List.of("3.5.37", "3.6.18", "3.7.5");

    public static final String TEXT = String.join(", ", FIRST) + ", or a later patch release";

    private RecommendedEtcdReleases() {}

    public static boolean include(String version) {
        return EtcdVersion.isNewer(version, FIRST.getLast())
                || FIRST.stream()
                        .anyMatch(first -> EtcdVersion.parse(first).equals(EtcdVersion.parse(version))
                                && !EtcdVersion.isNewer(first, version));
    }
}
