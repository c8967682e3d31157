package io.etcdaws.membership.rules.initial;

import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Computes the ids that etcd derives from an initial cluster.
 *
 * <p>A member id is the first 8 bytes of the SHA-1 of the sorted peer URLs and the token. The cluster id is the first 8
 * bytes of the SHA-1 of the sorted member ids. Source: {@code computeMemberId} and {@code genID} in etcd's {@code
 * membership} package.
 */
public final class BootstrapIdCalculator {
    private static final MemberId OF_DEFAULTS = MemberId.parseHex("8e9e05c52164694d");

    private BootstrapIdCalculator() {}

    /** Returns whether the data has the ids that etcd gets without options, as when a package starts it. They are the same on every machine. */
    public static boolean areDefaults(DataDirectory data) {
        return data.identity().filter(ids -> ids.member().equals(OF_DEFAULTS)).isPresent();
    }

    /** Returns the id of the cluster that members with these peer URLs form with this {@code --initial-cluster-token}. */
    public static ClusterId of(Collection<List<PeerUrl>> members, String token) {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * members.size());
        members.stream().map(urls -> memberId(urls, token)).sorted().forEach(id -> bytes.putLong(id.value()));
        return new ClusterId(firstBytesOfSha1(bytes.array()));
    }

    /**
     * Returns the token of a new cluster. All nodes that form it compute the same token, and no other cluster has it, because
     * instance ids are never reused. So no member can confuse two clusters.
     *
     * @param base the configured part
     * @param names the members' names, which are their instance ids
     * @param predecessor the cluster that the operator gave up for this one
     */
    public static String token(String base, Collection<String> names, Optional<String> predecessor) {
        String all = String.join(",", names.stream().sorted().toList())
                + predecessor.map(id -> "/" + id).orElse("");
        return base + "-" + Long.toHexString(firstBytesOfSha1(all.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns whether the member has formed its cluster alone. */
    public static boolean isSoleFounder(DataDirectory.Identity ids) {
        return ids.cluster()
                .equals(new ClusterId(firstBytesOfSha1(ByteBuffer.allocate(Long.BYTES)
                        .putLong(ids.member().value())
                        .array())));
    }

    /** Returns the id of a member with these peer URLs. */
    public static MemberId memberId(List<PeerUrl> urls, String token) {
        StringBuilder text = new StringBuilder();
        urls.stream().map(PeerUrl::text).sorted().forEach(text::append);
        return new MemberId(firstBytesOfSha1(text.append(token).toString().getBytes(StandardCharsets.UTF_8)));
    }

    private static long firstBytesOfSha1(byte[] bytes) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(bytes))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-1", e);
        }
    }
}
