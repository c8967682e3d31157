package io.etcdaws.model.tag;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the founders of an announced cluster, because EC2 forgets the address of a terminated founder, and the others need it for their member list.
 * The list proves nothing: it counts only if it gives the announced id.
 */
public record FoundersTag(List<Founder> founders) {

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
    }

    public static FoundersTag of(InitialCluster cluster) {
        return new FoundersTag(cluster.entries().stream()
                .flatMap(entry ->
                        InstanceId.fromName(entry.name())
                                .map(id -> new Founder(
                                        id, PeerUrl.parse(entry.peerUrl()).host()))
                                .stream())
                .toList());
    }

    /** Words of another form are ignored. */
    public static FoundersTag parse(String text) {
        return new FoundersTag(Stream.of(text.split(" ", -1))
                .flatMap(word -> founderIn(word).stream())
                .toList());
    }

    @Override
    public String toString() {
        return text(founders);
    }

    private static Optional<Founder> founderIn(String word) {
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
