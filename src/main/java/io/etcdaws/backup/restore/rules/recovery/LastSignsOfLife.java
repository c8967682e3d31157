package io.etcdaws.backup.restore.rules.recovery;

import io.etcdaws.backup.rules.DataStateVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Holds the last signs of life of a group.
 *
 * @param signs the oldest first
 * @param members the cluster's members at the latest sign
 */
public record LastSignsOfLife(List<SignOfLife> signs, List<MemberPlacement> members) {
    public static final LastSignsOfLife NONE = new LastSignsOfLife(List.of(), List.of());

    private static final Duration MARGIN = Duration.ofMinutes(2);

    /** This time limits the number of signs that are kept. Each node writes 360 signs in it. */
    private static final Duration LONGEST_LAG = Duration.ofHours(1);

    public LastSignsOfLife {
        signs = signs.stream()
                .distinct()
                .sorted(Comparator.comparing(SignOfLife::at))
                .toList();
        members = List.copyOf(members);
    }

    public Optional<SignOfLife> latest() {
        return signs.stream().reduce((_, later) -> later);
    }

    /** Returns how long a sign is kept, which is as long as it can prove that data without the latest writes is recent. */
    public static Duration keptFor(Duration maxLoss) {
        return (maxLoss.compareTo(LONGEST_LAG) < 0 ? maxLoss : LONGEST_LAG).plus(MARGIN);
    }

    public LastSignsOfLife and(LastSignsOfLife other) {
        LastSignsOfLife later = other.end().isBefore(end()) ? this : other;
        return new LastSignsOfLife(
                Stream.concat(signs.stream(), other.signs.stream()).toList(), later.members);
    }

    /** Returns these signs without those that are too old to prove anything. */
    public LastSignsOfLife pruned(Duration maxLoss) {
        Instant end = end();
        return new LastSignsOfLife(
                signs.stream()
                        .filter(it -> it.at().plus(keptFor(maxLoss)).isAfter(end))
                        .toList(),
                members);
    }

    private Instant end() {
        return latest().map(SignOfLife::at).orElse(Instant.MIN);
    }

    /** Returns the latest time before which the data has every acknowledged write, or empty if no sign proves such a time. */
    Optional<Instant> completeUntil(DataStateVersion data) {
        return signs.stream()
                .filter(it -> hasWritesBefore(it, data))
                .map(SignOfLife::at)
                .max(Instant::compareTo);
    }

    private static boolean hasWritesBefore(SignOfLife sign, DataStateVersion data) {
        return data.isOf(sign.cluster()) && sign.revision() <= data.revision();
    }
}
