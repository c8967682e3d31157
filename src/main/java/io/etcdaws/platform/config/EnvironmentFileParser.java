package io.etcdaws.platform.config;

import io.etcdaws.platform.config.EnvironmentFile.Assignment;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the text of an {@link EnvironmentFile}, with the grammar of systemd's env-file.c. */
final class EnvironmentFileParser {
    private static final Pattern NAME = Pattern.compile("(?:export[ \t]+)?([A-Za-z_][A-Za-z0-9_]*)[ \t]*");
    private static final Pattern ONLY_EXPORT = Pattern.compile("export[ \t][ \t\\w]*");
    private static final Pattern ASSIGNMENT_IN_LINE = Pattern.compile("[ \t][A-Z][A-Z0-9_]*=");
    private static final Pattern ASSIGNMENT_IN_NEXT_LINE =
            Pattern.compile("[\r\n][ \t]*+(export[ \t]+)?[A-Z][A-Z0-9_]*[ \t]*=");
    private static final String BLANKS = " \t";
    private static final String LINE_ENDS = "\r\n";

    private final String file;
    private final String text;
    private final List<Assignment> assignments = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private int position;

    /** Where the present assignment starts, and in which line. */
    private int start;

    private int line = 1;

    EnvironmentFileParser(String file, String text) {
        this.file = file;
        this.text = text;
    }

    EnvironmentFile parse() {
        while (findStart()) {
            if (isAt("#;")) {
                takeUntil(LINE_ENDS);
            } else {
                takeAssignment();
            }
        }
        return new EnvironmentFile(List.copyOf(assignments), List.copyOf(warnings));
    }

    private boolean findStart() {
        // Files that were joined have a byte order mark in the middle, and web pages indent with no-break spaces.
        skip(BLANKS + LINE_ENDS + "\ufeff\u00a0");
        for (; start < position; start++) {
            if (text.charAt(start) == '\n' || (text.charAt(start) == '\r' && !text.startsWith("\n", start + 1))) {
                line++;
            }
        }
        return position < text.length();
    }

    private void takeAssignment() {
        String before = takeUntil("=" + LINE_ENDS);
        Matcher name = NAME.matcher(before);
        if (before.indexOf('\0') >= 0) {
            throw refusal("is not text in UTF-8. Save the file as UTF-8");
        }
        if (!isAt("=")) {
            if (!ONLY_EXPORT.matcher(before).matches()) {
                doubt("is not NAME=VALUE. Correct it, or put # before it");
            }
            return;
        }
        position++;
        String value = takeValue();
        if (!name.matches() || name.group(1).equals("Environment")) {
            doubt("does not begin with the name of a variable. Write NAME=VALUE, or put # before it");
        } else if (value.indexOf('\0') >= 0 || value.indexOf('\ufffd') >= 0) {
            throw refusal("is not text in UTF-8. Save the file as UTF-8");
        } else {
            assignments.add(new Assignment(name.group(1), value));
        }
    }

    /** Quotes count only at the start of a value, and after other quotes. */
    private String takeValue() {
        int from = position;
        StringBuilder value = new StringBuilder();
        boolean quoted = false;
        for (skip(BLANKS); isAt("'\""); skip(BLANKS)) {
            takeQuoted(value);
            quoted = true;
        }
        int unquotedFrom = position;
        takeUnquoted(value);
        String unquoted = text.substring(unquotedFrom - 1, position);
        String comment =
                "has # after a value, which systemd reads as part of the value. Move a comment to its own line, or put the whole value in quotes";
        if (quoted && text.startsWith("#", unquotedFrom)) {
            doubt(comment);
        } else if (unquoted.contains(" #") || unquoted.contains("\t#")) {
            warnings.add(where() + comment);
        }
        if (ASSIGNMENT_IN_NEXT_LINE.matcher(text).region(from, position).find()) {
            doubt("has a value that includes the next assignment. Close its quote, or remove the backslash at its end");
        } else if (ASSIGNMENT_IN_LINE.matcher(unquoted).find(quoted ? 0 : 1)) {
            warnings.add(
                    where()
                            + "has a value that includes another assignment. Write one per line, or put the whole value in quotes");
        }
        return value.toString();
    }

    private void takeQuoted(StringBuilder value) {
        char quote = text.charAt(position++);
        while (position < text.length()) {
            char character = text.charAt(position++);
            if (character == quote) {
                return;
            }
            if (quote == '"' && character == '\\' && isAt("\"\\`$")) {
                value.append(text.charAt(position++));
            } else if (quote != '"' || character != '\\' || !skipContinuation()) {
                value.append(character);
            }
        }
        throw refusal("has a quote that is not closed");
    }

    private void takeUnquoted(StringBuilder value) {
        int kept = value.length();
        while (position < text.length() && !isAt(LINE_ENDS)) {
            char character = text.charAt(position++);
            if (character != '\\') {
                value.append(character);
            } else if (!skipContinuation() && position < text.length()) {
                value.append(text.charAt(position++));
            }
            if (BLANKS.indexOf(character) < 0) {
                kept = value.length();
            }
        }
        value.setLength(kept);
    }

    /** After a backslash. */
    private boolean skipContinuation() {
        if (isAt("\r")) {
            throw refusal(
                    "continues after a Windows line end, which systemd does not support. Write the value in one line");
        }
        boolean continues = isAt("\n");
        if (continues) {
            position++;
        }
        return continues;
    }

    private String takeUntil(String characters) {
        int from = position;
        while (position < text.length() && !isAt(characters)) {
            position++;
        }
        return text.substring(from, position);
    }

    private void skip(String characters) {
        while (isAt(characters)) {
            position++;
        }
    }

    private boolean isAt(String characters) {
        return position < text.length() && characters.indexOf(text.charAt(position)) >= 0;
    }

    /** A lost setting of etcd-aws is an error. Other lines only give a warning, because an error keeps etcd from starting. */
    private void doubt(String problem) {
        String statement = text.substring(start, position);
        if (statement.contains(EnvironmentVariables.PREFIX) || statement.contains("PROXY_ASG")) {
            throw refusal(problem);
        }
        warnings.add(where() + problem);
    }

    private ConfigurationException refusal(String problem) {
        return new ConfigurationException(where() + problem);
    }

    private String where() {
        return file + ", line " + line + " ";
    }
}
