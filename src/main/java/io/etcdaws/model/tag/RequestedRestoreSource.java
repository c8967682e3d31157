package io.etcdaws.model.tag;

import io.etcdaws.model.etcd.ClusterId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The data that an operator has asked a restore for, so that another node can advise the same restore. In the group's tag it is {@code
 * data:latest} or {@code data:CLUSTER:REVISION}, among the replaced clusters, where earlier versions pass it on without reading it. The ending
 * {@code :revoke} stands for {@code --revoke-leases}. A version that lacks this option then cannot read the word, so it advises no wrong command.
 *
 * @param revision of the group's own backup or nodes; empty for the latest data
 */
public record RequestedRestoreSource(Optional<Revision> revision, boolean revokesLeases) {
    public static final RequestedRestoreSource LATEST = new RequestedRestoreSource(Optional.empty(), false);

    private static final String REVOKE = ":revoke";
    private static final Pattern TEXT =
            Pattern.compile("data:(?:latest|([0-9a-f]{1,16}):([0-9]{1,18}))(" + REVOKE + ")?");

    /** A revision, and the cluster that had it. */
    public record Revision(ClusterId cluster, long number) {}

    public static RequestedRestoreSource at(ClusterId cluster, long revision) {
        return new RequestedRestoreSource(Optional.of(new Revision(cluster, revision)), false);
    }

    public RequestedRestoreSource revokingLeases(boolean revokes) {
        return new RequestedRestoreSource(revision, revokes);
    }

    public static Optional<RequestedRestoreSource> parse(String word) {
        Matcher parts = TEXT.matcher(word);
        if (!parts.matches()) {
            return Optional.empty();
        }
        RequestedRestoreSource data = parts.group(1) == null
                ? LATEST
                : at(ClusterId.parseHex(parts.group(1)), Long.parseLong(parts.group(2)));
        return Optional.of(data.revokingLeases(parts.group(3) != null));
    }

    @Override
    public String toString() {
        return "data:" + revision.map(it -> it.cluster() + ":" + it.number()).orElse("latest")
                + (revokesLeases ? REVOKE : "");
    }
}
