package io.etcdaws.model.etcd;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a snapshot in its group, such as {@code cdf818194e3a8c32/2026-12-17T123000Z}.
 *
 * @param cluster whose data it is
 * @param at when it was taken or, for the regular ones, when it was due; in whole seconds. Two nodes that save at the same
 *     time therefore use the same name
 */
public record SnapshotId(ClusterId cluster, Instant at) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String CLUSTER = "[0-9a-f]{1,16}";
    private static final Pattern FORM = Pattern.compile("(" + CLUSTER + ")/([0-9T-]+Z)");

    public SnapshotId {
        at = at.truncatedTo(ChronoUnit.SECONDS);
    }

    /** Reads the spelling of {@link #toString}; empty for anything else. */
    public static Optional<SnapshotId> parse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        try {
            SnapshotId id =
                    new SnapshotId(ClusterId.parseHex(matcher.group(1)), TIME.parse(matcher.group(2), Instant::from));
            return id.toString().equals(text) ? Optional.of(id) : Optional.empty();
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    /** The cluster of the snapshots whose names begin with the first part of this path; empty if none can. */
    public static Optional<ClusterId> clusterOf(String path) {
        return Optional.of(path.split("/", 2)[0])
                .filter(first -> first.matches(CLUSTER))
                .map(ClusterId::parseHex);
    }

    @Override
    public String toString() {
        return cluster + "/" + TIME.format(at);
    }
}
