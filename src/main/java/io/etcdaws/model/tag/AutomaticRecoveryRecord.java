package io.etcdaws.model.tag;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The record of an automatic recovery. It is a word in the group's tag, among the replaced clusters, where earlier versions pass it on
 * without reading it. Its numbers have the base 36, because a tag is short.
 *
 * @param at when the restore began
 * @param revision the last revision of the lost cluster that was restored
 * @param completeUntil the data has every write that was acknowledged before this time
 * @param lostAt when the instances of the quorum were terminated, or stopped for good
 */
public record AutomaticRecoveryRecord(Instant at, Source source, long revision, Instant completeUntil, Instant lostAt) {
    private static final int RADIX = 36;
    private static final int START_OF_ID = 6;
    private static final String WORD = "auto:";
    private static final Pattern FIELDS =
            Pattern.compile("([bm]):([0-9a-z]{1,7}):([0-9a-z]{1,12}):([0-9a-z]{1,7}):([0-9a-z]{1,7})");

    public enum Source {
        BACKUP,
        MEMBER
    }

    /** Keeps whole seconds, and rounds so that it promises no more. */
    public AutomaticRecoveryRecord {
        at = at.truncatedTo(ChronoUnit.SECONDS);
        completeUntil = completeUntil.isAfter(at) ? at : completeUntil.truncatedTo(ChronoUnit.SECONDS);
        lostAt = lostAt.isBefore(completeUntil)
                ? completeUntil
                : lostAt.plusMillis(999).truncatedTo(ChronoUnit.SECONDS);
    }

    /** The time whose writes may be lost. */
    public Duration unproven() {
        return Duration.between(completeUntil, lostAt);
    }

    /** Such as "revision 812 from the backup". */
    public String data() {
        return "revision " + revision + " from " + (source == Source.BACKUP ? "the backup" : "the last member");
    }

    public String loss() {
        return "Writes since " + completeUntil + " may be lost. The quorum was stopped or terminated "
                + unproven().toSeconds() + " s later";
    }

    public String describe() {
        return "at " + at + ", with " + data() + ". " + loss();
    }

    public static boolean isWord(String word) {
        return word.startsWith(WORD);
    }

    /** The word names the restored cluster, because earlier versions also pass it on to later clusters. */
    public String wordFor(String cluster) {
        return startFor(cluster)
                + (source == Source.BACKUP ? "b:" : "m:")
                + LongStream.of(
                                at.getEpochSecond(),
                                revision,
                                Duration.between(completeUntil, at).toSeconds(),
                                unproven().toSeconds())
                        .mapToObj(it -> Long.toString(it, RADIX))
                        .collect(Collectors.joining(":"));
    }

    /** Empty unless the word is the record of that cluster. */
    public static Optional<AutomaticRecoveryRecord> parse(String word, String cluster) {
        String start = startFor(cluster);
        Matcher fields = FIELDS.matcher(word.startsWith(start) ? word.substring(start.length()) : "");
        if (!fields.matches()) {
            return Optional.empty();
        }
        IntToLongFunction number = group -> Long.parseLong(fields.group(group), RADIX);
        Instant at = Instant.ofEpochSecond(number.applyAsLong(2));
        Instant completeUntil = at.minusSeconds(number.applyAsLong(4));
        return Optional.of(new AutomaticRecoveryRecord(
                at,
                fields.group(1).equals("b") ? Source.BACKUP : Source.MEMBER,
                number.applyAsLong(3),
                completeUntil,
                completeUntil.plusSeconds(number.applyAsLong(5))));
    }

    private static String startFor(String cluster) {
        return WORD + cluster.substring(0, Math.min(START_OF_ID, cluster.length())) + ":";
    }
}
