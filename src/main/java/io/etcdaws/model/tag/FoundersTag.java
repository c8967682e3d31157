package io.etcdaws.model.tag;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.PeerUrl;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Holds the tag that lists the founders of an announced cluster. EC2 forgets the address of a terminated founder, and the others need it for their
 * member list. The tag proves nothing: a list counts only if it gives the announced id.
 *
 * @param old whether the tag says that it was written more than {@link #RECENT} ago
 */
public record FoundersTag(List<Founder> founders, boolean old) {
    public static final FoundersTag NONE = new FoundersTag(List.of(), false);

    /** Long enough for the slowest first boot. */
    private static final Duration RECENT = Duration.ofHours(1);

    private static final String AT = "at=";

    /** The longest value of a tag, without the time. */
    private static final int LONGEST = 256 - "at=1767225600 ".length();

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
            kept.remove(kept.size() - 1);
        }
        founders = List.copyOf(kept);
    }

    public static FoundersTag of(InitialCluster cluster) {
        return new FoundersTag(
                cluster.entries().stream()
                        .flatMap(entry -> InstanceId.fromName(entry.name())
                                .map(id -> new Founder(
                                        id, PeerUrl.parse(entry.peerUrl()).host()))
                                .stream())
                        .toList(),
                false);
    }

    /** Returns the key of this tag for the cluster with this {@code group.cluster-tag}. */
    public static String keyBeside(String clusterTagKey) {
        return clusterTagKey.equals("etcd-aws:cluster-id") ? "etcd-aws:founders" : clusterTagKey + ":founders";
    }

    /** Reads the tag among those of a group. Words of another form are ignored. */
    public static FoundersTag in(Map<String, String> tags, String clusterTagKey, Instant now) {
        List<String> words =
                List.of(tags.getOrDefault(keyBeside(clusterTagKey), "").split(" ", -1));
        boolean old = words.stream()
                .filter(word -> word.matches(AT + "\\d{1,12}"))
                .map(word -> Instant.ofEpochSecond(Long.parseLong(word.substring(AT.length()))))
                .anyMatch(at -> at.plus(RECENT).isBefore(now));
        return new FoundersTag(
                words.stream().flatMap(word -> parse(word).stream()).toList(), old);
    }

    /** Returns the value of the tag that is written at this time. */
    public String writtenAt(Instant now) {
        return AT + now.getEpochSecond() + " " + this;
    }

    private static Optional<Founder> parse(String word) {
        String[] parts = word.split("=", 2);
        try {
            return InstanceId.fromName(parts[0])
                    .filter(any -> parts.length == 2)
                    .map(id -> new Founder(id, HostAddress.parse(parts[1])));
        } catch (IllegalArgumentException notAnAddress) {
            return Optional.empty();
        }
    }

    private static String text(List<Founder> founders) {
        return founders.stream().map(Founder::toString).collect(Collectors.joining(" "));
    }

    @Override
    public String toString() {
        return text(founders);
    }
}
