package io.etcdaws.backup.rules.recovery;

import io.etcdaws.backup.rules.DataVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The last signs of life of a group.
 *
 * @param signs the oldest first
 * @param members the cluster's members at the latest sign
 */
public record LastSigns(List<SignOfLife> signs, List<Seat> members) {
    public static final LastSigns NONE = new LastSigns(List.of(), List.of());

    /** An earlier sign cannot prove that data is recent. */
    public static final Duration KEPT = Duration.ofMinutes(3);

    public LastSigns {
        signs = signs.stream()
                .distinct()
                .sorted(Comparator.comparing(SignOfLife::at))
                .toList();
        members = List.copyOf(members);
    }

    public Optional<SignOfLife> latest() {
        return signs.stream().reduce((earlier, later) -> later);
    }

    /** The signs of both, as far as they are still of use. */
    public LastSigns and(LastSigns other) {
        LastSigns later = other.end().isBefore(end()) ? this : other;
        return new LastSigns(
                Stream.concat(signs.stream(), other.signs.stream())
                        .filter(it -> it.at().plus(KEPT).isAfter(later.end()))
                        .toList(),
                later.members);
    }

    private Instant end() {
        return latest().map(SignOfLife::at).orElse(Instant.MIN);
    }

    /** The latest time before which this data has every acknowledged write. */
    Optional<Instant> completeUntil(DataVersion data) {
        return signs.stream()
                .filter(it -> hasWritesBefore(it, data))
                .map(SignOfLife::at)
                .max(Instant::compareTo);
    }

    private static boolean hasWritesBefore(SignOfLife sign, DataVersion data) {
        return data.isOf(sign.cluster()) && sign.revision() <= data.revision();
    }
}
