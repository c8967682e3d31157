package io.etcdaws.model.etcd;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds in etcd's output why it has exited. The result has no time in it, so that it is the same after each start. */
public final class EtcdExitErrorParser {
    private static final int LONGEST = 300;

    /** Go's runtime, the parser of the flags, and the log of etcd before 3.5. */
    private static final Pattern PLAIN = Pattern.compile(
            "^((?:panic: |fatal error: |flag provided but not defined|invalid value ).*)|^[-0-9 :.]+ (?:C \\| \\S+|E \\| etcdmain:(?= error verifying)) (.*)");

    private static final Pattern FATAL =
            Pattern.compile("\"level\":\"(?:fatal|panic)\"|\"msg\":\"failed to verify flags\"");
    private static final Pattern TEXT =
            Pattern.compile("\"(?:msg|error|environment-variable)\":\"((?:[^\"\\\\]++|\\\\.)*+)\"");

    /** Such a line names a client's keys or user, and says nothing about this member. journald cuts a long one into pieces. */
    private static final Pattern OF_CLIENT = Pattern.compile(
            "\\brequest \"|\"(?:request|request content|user|user-name)\":|authentication request| [EW] \\| auth: "
                    + "|\\bkey:\\\\\"|\" with (?:response|result) \"");

    /** What etcd logs first in each run. */
    private static final Pattern START =
            Pattern.compile("\"msg\":\"Running: \"|recognized and used environment variable|etcdmain: etcd Version: ");

    private static final Pattern SHADOWED = Pattern.compile("conflicting environment variable.*?\\b(ETCD_[A-Z0-9_]+)");

    private EtcdExitErrorParser() {}

    /** The variable that etcd refuses because it also has the flag, if that is the error. */
    public static Optional<String> shadowedVariable(String error) {
        return SHADOWED.matcher(error).results().map(found -> found.group(1)).findFirst();
    }

    /** The last error that ends etcd, unless etcd has served since. The oldest line comes first. */
    public static Optional<String> in(List<String> lines) {
        return sinceServing(lines)
                .flatMap(line -> errorIn(line).stream())
                // After it has logged a panic with its cause, etcd prints the first words again.
                .reduce((earlier, later) ->
                        later.startsWith("panic: ") && earlier.startsWith(later.substring(7)) ? earlier : later)
                .map(EtcdExitErrorParser::asQuote);
    }

    /** Returns the lines since etcd last began to serve, without those about a client's request. */
    static Stream<String> sinceServing(List<String> all) {
        List<String> lines =
                all.stream().filter(OF_CLIENT.asPredicate().negate()).toList();
        int served = IntStream.range(0, lines.size())
                .filter(at -> lines.get(at).contains("ready to serve client requests"))
                .max()
                .orElse(0);
        return lines.stream().skip(served);
    }

    /** Returns the lines from the beginning of the run that has last exited with an error, or else of the present run. */
    static List<String> ofLastRun(List<String> lines) {
        int end = IntStream.range(0, lines.size())
                .filter(at -> errorIn(lines.get(at)).isPresent())
                .max()
                .orElse(lines.size());
        int start = IntStream.range(0, end)
                .filter(at -> START.matcher(lines.get(at)).find())
                .max()
                .orElse(0);
        return lines.subList(start, lines.size());
    }

    /** Makes etcd's text short, and harmless for a terminal. Others can choose parts of it. */
    static String asQuote(String error) {
        String text = error.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", " ").replaceAll("://[^/\\s]*@", "://***@");
        return text.length() > LONGEST ? text.substring(0, LONGEST) + "..." : text;
    }

    private static Optional<String> errorIn(String line) {
        Matcher plain = PLAIN.matcher(line);
        if (plain.find()) {
            return Optional.ofNullable(plain.group(1)).or(() -> Optional.ofNullable(plain.group(2)));
        }
        return FATAL.matcher(line).find() ? Optional.of(textOf(line)) : Optional.empty();
    }

    /** Returns the message and the error of a line in JSON. */
    static String textOf(String line) {
        List<String> texts = new ArrayList<>();
        for (Matcher text = TEXT.matcher(line); text.find(); ) {
            texts.add(text.group(1).replace("\\\"", "\""));
        }
        return String.join(": ", texts);
    }
}
