package io.etcdaws.model;

import java.util.Map;
import java.util.TreeMap;

/**
 * Tells apart the clusters that share a group. Each has a tag with its own key.
 *
 * @param own this node's {@code group.cluster-tag}
 * @param others the group's other tags that name a cluster by its id, by their keys
 */
public record ClusterTagKeys(String own, Map<String, ClusterTag> others) {
    /** A group with one cluster, and the default key. */
    public static final ClusterTagKeys DEFAULT = new ClusterTagKeys("etcd-aws:cluster-id", Map.of());

    public ClusterTagKeys {
        others = Map.copyOf(others);
    }

    public static ClusterTagKeys in(Map<String, String> tags, String own) {
        Map<String, ClusterTag> others = new TreeMap<>();
        tags.forEach((key, value) -> {
            ClusterTag tag = ClusterTag.parse(value);
            if (!key.equals(own) && tag.hasId()) {
                others.put(key, tag);
            }
        });
        return new ClusterTagKeys(own, others);
    }
}
