package io.etcdaws.model.tag;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The newest data that a restore may replace. In the group's tag it is {@code CLUSTER@REVISION[@INSTANCE]}, among the replaced clusters,
 * where earlier versions pass it on without reading it.
 *
 * @param exceededOn an instance that has newer data, and therefore does not confirm the restore
 */
public record ReplaceableRevisionLimit(ClusterId cluster, long revision, Optional<InstanceId> exceededOn) {

    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{1,16})@([0-9]{1,18})(?:@(\\S+))?");

    public ReplaceableRevisionLimit(ClusterId cluster, long revision) {
        this(cluster, revision, Optional.empty());
    }

    public static Optional<ReplaceableRevisionLimit> parse(String word) {
        Matcher parts = TEXT.matcher(word);
        return parts.matches()
                ? Optional.of(new ReplaceableRevisionLimit(
                        new ClusterId(Long.parseUnsignedLong(parts.group(1), 16)),
                        Long.parseLong(parts.group(2)),
                        Optional.ofNullable(parts.group(3)).flatMap(InstanceId::fromName)))
                : Optional.empty();
    }

    public boolean isExceededBy(long other) {
        return other > revision;
    }

    public ReplaceableRevisionLimit exceeded(InstanceId on) {
        return new ReplaceableRevisionLimit(cluster, revision, Optional.of(on));
    }

    @Override
    public String toString() {
        return cluster + "@" + revision + exceededOn.map(on -> "@" + on).orElse("");
    }
}
