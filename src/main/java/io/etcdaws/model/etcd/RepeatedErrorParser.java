package io.etcdaws.model.etcd;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the error that etcd's log repeats. It knows no cause: it only knows which lines say nothing about one. */
public final class RepeatedErrorParser {
    /** An error that has not come back within this time is over. */
    private static final Duration CURRENT = Duration.ofMinutes(1);

    private static final Pattern TIME =
            Pattern.compile("^(?:\\{\"level\":\"\\w+\",\"ts\":\")?(\\d{4}-\\d\\d-\\d\\d)[T ](\\d\\d:\\d\\d:\\d\\d)");

    /** The level in the log of etcd before 3.5, and the text after the name of the package. */
    private static final Pattern PLAIN = Pattern.compile("^[-0-9 :.]+ ([A-Z]) \\| (?:\\S+: )?(.*)");

    private static final Pattern LEVEL = Pattern.compile("^\\{\"level\":\"(\\w+)\"");

    /** Help texts, stack traces, and the raft library of etcd before 3.5. */
    private static final Pattern NO_MESSAGE = Pattern.compile("^\\s|^raft\\d|^goroutine |^[^\\s(]++\\(.*\\)$");

    /** etcd also logs mere hints as warnings. */
    private static final Pattern FAILURE = Pattern.compile(
            "(?i)\\b(?:fail\\w*|errors?|cannot|could not|unable|reject\\w*|mismatch|unhealthy|denied|not found|no such|slow|expected less)\\b");

    /** What any etcd logs when it has no leader or stops, and what its clients cause. */
    private static final Pattern SYMPTOM = Pattern.compile(
            "publish|took too long|/health|client endpoint|etcdserver: |context canceled|read index|grpc|EOF|use of closed|Server closed");

    /** A peer that is down, or a stranger at a port, causes these on a healthy member, too. */
    private static final Pattern COMMON =
            Pattern.compile("connection (?:refused|reset)|broken pipe|rejected connection|deadline exceeded");

    private static final Pattern NUMBER = Pattern.compile("[0-9a-f]*[0-9][0-9a-f]*");

    private record Repeated(String latest, int times) {}

    /** An error with a reason comes first, then one that a healthy member does not log, then one about etcd's own requests. */
    private static final Comparator<Repeated> MOST_TELLING = Comparator.comparing(
                    (Repeated it) -> it.latest.contains(": "))
            .thenComparing(it -> !COMMON.matcher(it.latest).find())
            .thenComparing(it -> !it.latest.startsWith("rejected"))
            .thenComparing(Repeated::times);

    private RepeatedErrorParser() {}

    /** Returns the lines of the last minute in which etcd has logged. The oldest line comes first. */
    public static List<String> current(List<String> lines) {
        Optional<Instant> newest = Optional.empty();
        for (int at = lines.size() - 1; at >= 0; at--) {
            Optional<Instant> time = timeOf(lines.get(at));
            newest = newest.or(() -> time);
            if (time.isPresent() && time.get().plus(CURRENT).isBefore(newest.orElseThrow())) {
                return lines.subList(at + 1, lines.size());
            }
        }
        return lines;
    }

    /** Only differences count, so the time zone does not matter. */
    private static Optional<Instant> timeOf(String line) {
        Matcher time = TIME.matcher(line);
        try {
            return time.find()
                    ? Optional.of(Instant.parse(time.group(1) + "T" + time.group(2) + "Z"))
                    : Optional.empty();
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    /** Returns the most telling error since etcd last began to serve, unless a restart has ended it. Errors that differ only in their numbers count as one. */
    public static Optional<String> in(List<String> lines) {
        Optional<String> exit = EtcdExitErrorParser.in(lines);
        Map<String, Repeated> errors = new LinkedHashMap<>();
        Set<String> ofLastRun = errorsIn(EtcdExitErrorParser.ofLastRun(lines))
                .map(RepeatedErrorParser::withoutNumbers)
                .collect(Collectors.toSet());
        errorsIn(lines)
                .filter(text -> ofLastRun.contains(withoutNumbers(text)))
                .forEach(text -> errors.merge(
                        withoutNumbers(text),
                        new Repeated(text, 1),
                        (earlier, later) -> new Repeated(later.latest, earlier.times + 1)));
        return errors.values().stream()
                .filter(it -> it.times > 1 && exit.stream().noneMatch(error -> error.contains(lastPartOf(it.latest))))
                .max(MOST_TELLING)
                .map(Repeated::latest);
    }

    private static Stream<String> errorsIn(List<String> lines) {
        return EtcdExitErrorParser.sinceServing(lines)
                .flatMap(line -> errorIn(line).stream())
                .filter(SYMPTOM.asPredicate().negate())
                .map(EtcdExitErrorParser::asQuote);
    }

    private static String withoutNumbers(String error) {
        return NUMBER.matcher(error).replaceAll("0");
    }

    /** Go puts the cause at the end of an error. */
    private static String lastPartOf(String error) {
        return error.substring(error.lastIndexOf(": ") + 1).strip();
    }

    /** A line without a level comes from Go, from systemd, or from a script around etcd. */
    private static Optional<String> errorIn(String line) {
        Matcher level = LEVEL.matcher(line);
        if (level.find()) {
            return errorAt(level.group(1), EtcdExitErrorParser.textOf(line));
        }
        Matcher plain = PLAIN.matcher(line);
        if (plain.find()) {
            return errorAt(plain.group(1), plain.group(2));
        }
        return NO_MESSAGE.matcher(line).find() ? Optional.empty() : errorAt("warn", line);
    }

    private static Optional<String> errorAt(String level, String text) {
        return switch (level) {
            case "error", "E" -> Optional.of(text);
            case "warn", "W" -> Optional.of(text).filter(FAILURE.asPredicate());
            default -> Optional.empty();
        };
    }
}
