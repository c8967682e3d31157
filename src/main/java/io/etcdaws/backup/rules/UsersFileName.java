package io.etcdaws.backup.rules;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a file with the users and roles of a cluster: {@code VERSION_REVISION_TIME.users}. Their last change was at or before that revision
 * and that time.
 */
public record UsersFileName(long version, long revision, Instant at) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);
    private static final Pattern FORM = Pattern.compile("0([0-9]{18})_([0-9]{1,19})_([0-9T.-]+Z)\\.users");

    public UsersFileName {
        at = at.truncatedTo(ChronoUnit.MILLIS);
    }

    /** Reads the spelling of {@link #toString}; empty for anything else. */
    public static Optional<UsersFileName> parse(String name) {
        Matcher parts = FORM.matcher(name);
        try {
            return parts.matches()
                    ? Optional.of(new UsersFileName(
                            Long.parseLong(parts.group(1)),
                            Long.parseLong(parts.group(2)),
                            TIME.parse(parts.group(3), Instant::from)))
                    : Optional.empty();
        } catch (DateTimeParseException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    /** The names of exactly those files that have this version or a later one sort after this text. */
    public static String from(long version) {
        return String.format(Locale.ROOT, "%019d", version);
    }

    @Override
    public String toString() {
        return from(version) + "_" + revision + "_" + TIME.format(at) + ".users";
    }
}
