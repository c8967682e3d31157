package io.etcdaws.backup.restore.rules;

import io.etcdaws.model.etcd.ClusterId;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Says which data a restore or an export asks for.
 *
 * @param asOf the time as of which the backup is read, or empty for the present
 */
public record RequestedData(DataName source, PointInTime until, Optional<Instant> asOf) {
    public static final RequestedData LATEST = of(DataName.LATEST);

    private static final Pattern STORED = Pattern.compile(
            "(?s)(?<source>.*?)(?: --at (?<at>\\S+)| --revision (?<revision>\\d+)(?:@(?<cluster>\\w+))?)?(?: --as-of (?<asOf>\\S+))?");

    public RequestedData {
        boolean mayHaveMoments = switch (source) {
            case DataName.Latest _, DataName.Place _ -> true;
            case DataName.OfSnapshot _, DataName.OfNamedSnapshot _, DataName.OfInstance _, DataName.StandardInput _ ->
                false;
        };
        if (!mayHaveMoments && !until.isLatest()) {
            throw new IllegalArgumentException(source + " has no other moments");
        }
    }

    public static RequestedData of(DataName source) {
        return new RequestedData(source, PointInTime.LATEST, Optional.empty());
    }

    /** Reads the form in which the record of a restore stores the data. Any other text is the name of a file. */
    public static RequestedData parse(String stored) {
        Matcher parts = STORED.matcher(stored);
        try {
            if (parts.matches()) {
                return new RequestedData(
                        DataName.parse(parts.group("source")),
                        momentIn(parts),
                        Optional.ofNullable(parts.group("asOf")).map(Instant::parse));
            }
        } catch (IllegalArgumentException | DateTimeException _) {
            // The words that look like options are part of the file's name.
        }
        return of(new DataName.Place(stored));
    }

    private static PointInTime momentIn(Matcher parts) {
        if (parts.group("at") != null) {
            return PointInTime.at(Instant.parse(parts.group("at")));
        }
        if (parts.group("revision") == null) {
            return PointInTime.LATEST;
        }
        long revision = Long.parseLong(parts.group("revision"));
        return parts.group("cluster") == null
                ? PointInTime.atRevision(revision)
                : PointInTime.atRevision(revision, ClusterId.parseHex(parts.group("cluster")));
    }

    /** Returns the form in which the record of a restore stores the data, and messages show it. */
    @Override
    public String toString() {
        return source + until.asOption() + asOf.map(time -> " --as-of " + time).orElse("");
    }
}
