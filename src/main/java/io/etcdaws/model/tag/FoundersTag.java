package io.etcdaws.model.tag;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the tags about the founders of an announced cluster. One lists them, because EC2 forgets the address of a terminated founder, and the others
 * need it for their member list. That list proves nothing: it counts only if it gives the announced id.
 *
 * @param begun the values of the tags in which each founder says that it begins. They outlast the founder's disks
 */
public record FoundersTag(List<Founder> founders, Set<String> begun) {
    public static final FoundersTag NONE = new FoundersTag(List.of(), Set.of());

    /** The longest value of a tag. */
    private static final int LONGEST = 256;

    /** Names an instance, and the host in its peer URL. */
    public record Founder(InstanceId instance, HostAddress address) {
        @Override
        public String toString() {
            return instance + "=" + address.host();
        }
    }

    /** Leaves out the last founders if a tag cannot hold them all. */
    public FoundersTag {
        List<Founder> kept = new ArrayList<>(founders);
        while (text(kept).length() > LONGEST) {
            kept.removeLast();
        }
        founders = List.copyOf(kept);
        begun = Set.copyOf(begun);
    }

    private static FoundersTag of(InitialCluster cluster) {
        return new FoundersTag(
                cluster.entries().stream()
                        .flatMap(entry -> InstanceId.fromName(entry.name())
                                .map(id -> new Founder(
                                        id, PeerUrl.parse(entry.peerUrl()).host()))
                                .stream())
                        .toList(),
                Set.of());
    }

    /** Returns the key of the list for the cluster with this {@code group.cluster-tag}. */
    private static String keyBeside(String clusterTagKey) {
        return clusterTagKey.equals("etcd-aws:cluster-id") ? "etcd-aws:founders" : clusterTagKey + ":founders";
    }

    /** Reads these tags among those of a group. Words of another form are ignored. */
    public static FoundersTag in(Map<String, String> tags, String clusterTagKey) {
        String key = keyBeside(clusterTagKey);
        return new FoundersTag(
                Stream.of(tags.getOrDefault(key, "").split(" ", -1))
                        .flatMap(word -> parse(word).stream())
                        .toList(),
                tags.entrySet().stream()
                        .filter(tag -> tag.getKey().startsWith(key + ":"))
                        .map(Map.Entry::getValue)
                        .collect(Collectors.toSet()));
    }

    /**
     * Returns the tags that a founder writes before its peers file. Each founder has its own key, because AWS cannot change one tag from two nodes
     * safely. The key has the founder's position, so a later cluster uses no further keys.
     */
    public static Map<String, String> toWrite(
            String clusterTagKey, InstanceId founder, InitialCluster file, ClusterId cluster) {
        String key = keyBeside(clusterTagKey);
        int position =
                file.entries().stream().map(InitialCluster.Entry::name).toList().indexOf(file.name()) + 1;
        return new TreeMap<>(Map.of(key, text(of(file).founders()), key + ":" + position, mark(founder, cluster)));
    }

    /** Returns whether this instance may have got a peers file that forms this cluster. */
    public boolean hasBegun(InstanceId founder, ClusterId cluster) {
        return begun.contains(mark(founder, cluster));
    }

    private static String mark(InstanceId founder, ClusterId cluster) {
        return founder + " " + cluster;
    }

    private static Optional<Founder> parse(String word) {
        String[] parts = word.split("=", 2);
        try {
            return InstanceId.fromName(parts[0])
                    .filter(_ -> parts.length == 2)
                    .map(id -> new Founder(id, HostAddress.parse(parts[1])));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static String text(List<Founder> founders) {
        return founders.stream().map(Founder::toString).collect(Collectors.joining(" "));
    }
}
