package io.etcdaws.backup.restore;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the delta snapshots that Gardener keeps beside a full snapshot. Only its own tool can apply them. */
final class GardenerDeltas {
    /** Gardener names a file by its kind, its first and last revision, and its time. */
    private static final Pattern NAME = Pattern.compile("(Full|Incr)-\\d+-(\\d{1,18})-\\d+(\\..*)?");

    private GardenerDeltas() {}

    /** Returns the last revision of the deltas, if this is a full snapshot and they are later. */
    static Optional<Long> lastRevisionAfter(Path snapshot) {
        OptionalLong full = lastRevision("Full", String.valueOf(snapshot.getFileName()));
        if (full.isEmpty()) {
            return Optional.empty();
        }
        return Stream.ofNullable(snapshot.resolveSibling(".").toFile().list())
                .flatMap(Stream::of)
                .flatMap(name -> lastRevision("Incr", name).stream().boxed())
                .filter(revision -> revision > full.getAsLong())
                .max(Comparator.naturalOrder());
    }

    private static OptionalLong lastRevision(String kind, String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches() && parts.group(1).equals(kind)
                ? OptionalLong.of(Long.parseLong(parts.group(2)))
                : OptionalLong.empty();
    }
}
