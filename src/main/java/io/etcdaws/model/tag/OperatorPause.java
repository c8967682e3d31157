package io.etcdaws.model.tag;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.InstanceId;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An operator's request that no node changes a member by its own judgement. It is the tag {@code FROM UNTIL WHO REASON} on the group. A
 * pause without length ends the one before it.
 *
 * @param by one word, such as {@code alice@i-0123456789abcdef0}
 * @param confirmed the ends of the ids of the instances that obey it. They have a tag of their own, so that no node can undo a command
 */
public record OperatorPause(Instant from, Instant until, String by, String reason, List<String> confirmed) {

    public static final String TAG = "etcd-aws:pause";
    public static final String CONFIRMATION_TAG = "etcd-aws:pause-seen";
    public static final Duration LONGEST = Duration.ofDays(7);
    public static final Fix TO_END = Fix.of("when the work is done, end the pause", EtcdAwsCommand.RESUME);

    /** A tag has 256 characters. */
    private static final int MOST_CONFIRMATIONS = 24;

    private static final int END_OF_ID = 8;

    public OperatorPause {
        confirmed = List.copyOf(confirmed);
    }

    /** Reads the values of both tags. Returns empty if the first is no pause. */
    public static Optional<OperatorPause> parse(String text, String confirmations) {
        String[] words = text.strip().split(" ", 4);
        if (words.length < 3) {
            return Optional.empty();
        }
        try {
            Instant from = Instant.parse(words[0]);
            List<String> seen = List.of(confirmations.split(" ", -1));
            return Optional.of(new OperatorPause(
                    from,
                    Instant.parse(words[1]),
                    words[2],
                    words.length > 3 ? words[3] : "",
                    seen.getFirst().equals(from.toString()) ? seen.subList(1, seen.size()) : List.of()));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    public String tag() {
        return (from + " " + until + " " + by + " " + reason).strip();
    }

    /** A wrong clock cannot make it last longer than its length, counted from when this process first saw it. */
    public boolean holds(Instant wallClock, Duration seenFor) {
        return wallClock.isBefore(until)
                && seenFor.compareTo(Duration.between(from, until)) < 0
                && seenFor.compareTo(LONGEST) < 0;
    }

    public boolean isResume() {
        return !until.isAfter(from);
    }

    public boolean isConfirmedBy(InstanceId instance) {
        return confirmed.contains(endOf(instance));
    }

    /** The other tag, with one more instance. If two nodes write it at once, one of them repeats that in its next round. */
    public String confirmationWith(InstanceId instance) {
        return from + " "
                + Stream.concat(Stream.of(endOf(instance)), confirmed.stream())
                        .limit(MOST_CONFIRMATIONS)
                        .collect(Collectors.joining(" "));
    }

    private static String endOf(InstanceId instance) {
        return instance.value().substring(Math.max(0, instance.value().length() - END_OF_ID));
    }

    public String describe() {
        return by + " has paused the group until " + until + (reason.isEmpty() ? "" : " (" + reason + ")");
    }
}
