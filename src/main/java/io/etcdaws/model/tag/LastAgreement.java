package io.etcdaws.model.tag;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the group remembers about its voters' data: who has last agreed, who has received a database since, and whether a dispute is open. The text
 * is {@code CLUSTER DISPUTES.RENEWALS [disputed=N] VOTER…}.
 *
 * <p>AWS cannot change a tag from two nodes safely. So each node keeps a copy, and writes the {@link #merged} record until the tag has it.
 *
 * @param disputes how many disputes have been opened
 * @param renewals how often an agreement has changed the record
 * @param needed present while a dispute is open: this many witnesses must agree to end it
 * @param voters and learners, by the last eight digits of their ids, because a tag is short
 */
public record LastAgreement(
        ClusterId cluster, int disputes, int renewals, OptionalInt needed, Map<String, Standing> voters) {
    private static final Pattern TEXT =
            Pattern.compile("([0-9a-f]{1,16}) (\\d{1,9})\\.(\\d{1,9})(?: disputed=(\\d{1,2}))?( .*)?");
    private static final Pattern VOTER = Pattern.compile("([0-9a-f]{1,8})(?:\\+(\\w+)|=(copy|outvoted))?");

    /** So many fit into a tag. Any further voter is no witness. */
    private static final int MOST_VOTERS = 11;

    /** A dispute is later than each agreement before it, however late that agreement is written. */
    private static final Comparator<LastAgreement> BY_AGE = Comparator.comparingInt(LastAgreement::disputes)
            .thenComparing(it -> !it.isDisputed())
            .thenComparingInt(LastAgreement::renewals);

    /**
     * What is known about the data of one voter.
     *
     * @param received stands for the databases that its etcd had received when it agreed. It is empty if there were none
     */
    public record Standing(Kind kind, String received) {
        public static final Standing COPY = new Standing(Kind.COPY, "");
        public static final Standing OUTVOTED = new Standing(Kind.OUTVOTED, "");

        private static final Comparator<Standing> BY_DOUBT =
                Comparator.comparing(Standing::kind).thenComparing(Standing::received);

        /** In the order of growing doubt. */
        public enum Kind {
            AGREED,
            /** It has received the leader's database since it agreed. */
            COPY,
            /** A majority had other data. */
            OUTVOTED
        }

        public static Standing agreed(String received) {
            return new Standing(Kind.AGREED, received);
        }

        @Override
        public String toString() {
            return switch (kind) {
                case AGREED -> received.isEmpty() ? "" : "+" + received;
                case COPY -> "=copy";
                case OUTVOTED -> "=outvoted";
            };
        }
    }

    public LastAgreement {
        TreeMap<String, Standing> kept = new TreeMap<>(voters);
        while (kept.size() > MOST_VOTERS) {
            kept.pollLastEntry();
        }
        voters = Collections.unmodifiableMap(kept);
    }

    /** Returns the record of a cluster that has none yet. These voters count until they are seen to have received a database. */
    public static LastAgreement assumed(ClusterId cluster, Collection<MemberId> voters) {
        return new LastAgreement(cluster, 0, 0, OptionalInt.empty(), Map.of())
                .with(voters.stream().collect(Collectors.toMap(id -> id, _ -> Standing.agreed(""))));
    }

    /** Returns empty if the text is no such record. Words of another form are ignored. */
    public static Optional<LastAgreement> parse(String text) {
        Matcher parts = TEXT.matcher(text.strip());
        if (!parts.matches()) {
            return Optional.empty();
        }
        Map<String, Standing> voters = new TreeMap<>();
        Stream.of(Objects.toString(parts.group(5), "").split(" ", -1))
                .map(VOTER::matcher)
                .filter(Matcher::matches)
                .forEach(word -> voters.put(word.group(1), standingIn(word)));
        return Optional.of(new LastAgreement(
                ClusterId.parseHex(parts.group(1)),
                Integer.parseInt(parts.group(2)),
                Integer.parseInt(parts.group(3)),
                Stream.ofNullable(parts.group(4)).mapToInt(Integer::parseInt).findFirst(),
                voters));
    }

    private static Standing standingIn(Matcher word) {
        if (word.group(3) == null) {
            return Standing.agreed(Objects.toString(word.group(2), ""));
        }
        return word.group(3).equals("copy") ? Standing.COPY : Standing.OUTVOTED;
    }

    private static String keyOf(MemberId id) {
        return Integer.toHexString((int) id.value());
    }

    public boolean isDisputed() {
        return needed.isPresent();
    }

    /** Returns empty for a member that has joined since. */
    public Optional<Standing> standingOf(MemberId id) {
        return Optional.ofNullable(voters.get(keyOf(id)));
    }

    public boolean isOutvoted(MemberId id) {
        return standingOf(id).equals(Optional.of(Standing.OUTVOTED));
    }

    public LastAgreement with(Map<MemberId, Standing> changed) {
        Map<String, Standing> all = new TreeMap<>(voters);
        changed.forEach((id, standing) -> all.put(keyOf(id), standing));
        return new LastAgreement(cluster, disputes, renewals, needed, all);
    }

    /** Returns the record after an agreement, which ends a dispute. It is the same one if the agreement has shown nothing new. */
    public LastAgreement renewed(Map<MemberId, Standing> all) {
        LastAgreement next =
                new LastAgreement(cluster, disputes, renewals + 1, OptionalInt.empty(), Map.of()).with(all);
        return renewals > 0 && !isDisputed() && next.voters.equals(voters) ? this : next;
    }

    /** Opens a dispute that only this many witnesses can end, unless one is open. */
    public LastAgreement disputed(int witnesses) {
        return isDisputed()
                ? this
                : new LastAgreement(cluster, disputes + 1, renewals, OptionalInt.of(witnesses), voters);
    }

    /** Returns the later of two records of this cluster. If they are of the same age, the doubts of both count. The order does not matter. */
    public LastAgreement merged(LastAgreement other) {
        int order = BY_AGE.compare(this, other);
        if (order != 0) {
            return order > 0 ? this : other;
        }
        Map<String, Standing> all = new TreeMap<>(voters);
        other.voters.forEach((key, standing) -> all.merge(key, standing, BinaryOperator.maxBy(Standing.BY_DOUBT)));
        return new LastAgreement(
                cluster,
                disputes,
                renewals,
                IntStream.concat(needed.stream(), other.needed.stream()).max(),
                all);
    }

    @Override
    public String toString() {
        return cluster + " " + disputes + "." + renewals
                + (isDisputed() ? " disputed=" + needed.getAsInt() : "")
                + voters.entrySet().stream()
                        .map(it -> " " + it.getKey() + it.getValue())
                        .collect(Collectors.joining());
    }
}
