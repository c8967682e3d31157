package io.etcdaws.model.tag;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.LogPosition;
import io.etcdaws.model.etcd.StoppedRevision;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The newest data that a restore may replace. In the group's tag it is {@code CLUSTER@REVISION[@INSTANCE]} or {@code CLUSTER@REVISION@log:TERM:INDEX},
 * among the replaced clusters. Earlier versions drop the log, which only makes the limit stricter.
 *
 * @param exceededOn an instance that has newer data, and therefore does not confirm the restore
 * @param log the end of the log that the restoring node has looked at, or {@link #ANY_LOG}
 */
public record ReplaceableRevisionLimit(
        ClusterId cluster, long revision, Optional<InstanceId> exceededOn, Optional<LogPosition> log) {
    /** The operator has asked for older data, so the writes that only a log has do not count. */
    public static final LogPosition ANY_LOG = LogPosition.UNKNOWN;

    private static final Pattern TEXT =
            Pattern.compile("([0-9a-f]{1,16})@([0-9]{1,18})(?:@log:([0-9]{1,18}):([0-9]{1,18})|@(\\S+))?");

    public ReplaceableRevisionLimit(ClusterId cluster, long revision) {
        this(cluster, revision, Optional.empty(), Optional.empty());
    }

    public static Optional<ReplaceableRevisionLimit> parse(String word) {
        Matcher parts = TEXT.matcher(word);
        return parts.matches()
                ? Optional.of(new ReplaceableRevisionLimit(
                        new ClusterId(Long.parseUnsignedLong(parts.group(1), 16)),
                        Long.parseLong(parts.group(2)),
                        Optional.ofNullable(parts.group(5)).flatMap(InstanceId::fromName),
                        Optional.ofNullable(parts.group(3))
                                .map(term -> new LogPosition(Long.parseLong(term), Long.parseLong(parts.group(4))))))
                : Optional.empty();
    }

    public boolean isExceededBy(long other) {
        return other > revision;
    }

    /**
     * Returns whether a stopped member may have an acknowledged write that the restore has not seen. Revisions alone cannot compare two logs, because a
     * transaction may change nothing. Two survivors would then refuse each other's restores.
     */
    public boolean isExceededBy(StoppedRevision data) {
        return givesUpLogs()
                ? isExceededBy(data.saved())
                : isExceededBy(data.most())
                        && log.filter(it -> it.covers(data.log())).isEmpty();
    }

    private boolean givesUpLogs() {
        return log.equals(Optional.of(ANY_LOG));
    }

    public ReplaceableRevisionLimit exceeded(InstanceId on) {
        return new ReplaceableRevisionLimit(cluster, revision, Optional.of(on), Optional.empty());
    }

    public ReplaceableRevisionLimit withLog(Optional<LogPosition> end) {
        return new ReplaceableRevisionLimit(cluster, revision, exceededOn, end);
    }

    @Override
    public String toString() {
        return cluster + "@" + revision
                + exceededOn
                        .map(on -> "@" + on)
                        .or(() -> log.map(it -> "@log:" + it.term() + ":" + it.index()))
                        .orElse("");
    }
}
