package io.etcdaws.backup.rules;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a file with recorded changes: {@code LAST_FIRST_TIME_RANK.changes}. The last revision comes first, so that the store lists
 * all that follows a revision without what precedes it.
 *
 * @param at when the last revision was seen, in whole milliseconds
 * @param rank of the node that wrote it, see {@link RecorderElection}
 * @param gap whether the file, ending in {@code .gap}, only says why these revisions were not recorded
 */
public record ChangeFileName(long first, long last, Instant at, int rank, boolean gap) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);
    private static final Pattern FORM =
            Pattern.compile("([0-9]{19})_([0-9]{1,19})_([0-9T.-]+Z)_([0-9]{1,4})\\.(changes|gap)");

    public ChangeFileName {
        at = at.truncatedTo(ChronoUnit.MILLIS);
    }

    /** Reads the spelling of {@link #toString}; empty for anything else. */
    public static Optional<ChangeFileName> parse(String name) {
        Matcher parts = FORM.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            ChangeFileName file = new ChangeFileName(
                    Long.parseLong(parts.group(2)),
                    Long.parseLong(parts.group(1)),
                    TIME.parse(parts.group(3), Instant::from),
                    Integer.parseInt(parts.group(4)),
                    parts.group(5).equals("gap"));
            return Optional.of(file)
                    .filter(it -> it.first <= it.last && it.toString().equals(name));
        } catch (DateTimeParseException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    /** The names of exactly those files that have a later revision sort after this text. */
    public static String after(long revision) {
        return padded(revision + 1);
    }

    /** Whether it has the change that follows a revision. Files of two recorders may overlap. */
    public boolean continues(long revision) {
        return !gap && first <= revision + 1 && revision < last;
    }

    /** Whether these files and gaps, in their order, name each revision from the next one to their last. */
    public static boolean followWithoutHole(List<ChangeFileName> files, long revision) {
        long reached = revision;
        for (ChangeFileName file : files) {
            if (file.first > reached + 1) {
                return false;
            }
            reached = file.last;
        }
        return true;
    }

    /** The same, with another first revision. */
    public ChangeFileName from(long revision) {
        return new ChangeFileName(revision, last, at, rank, gap);
    }

    @Override
    public String toString() {
        return padded(last) + "_" + first + "_" + TIME.format(at) + "_" + rank + (gap ? ".gap" : ".changes");
    }

    private static String padded(long revision) {
        String digits = Long.toString(revision);
        return "0".repeat(Math.max(0, 19 - digits.length())) + digits;
    }
}
