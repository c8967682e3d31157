package io.etcdaws.node.rules.setup;

import java.util.Map;
import java.util.regex.Pattern;

/** Writes a file for systemd's {@code EnvironmentFile=}, so that each value arrives unchanged. */
public final class EnvironmentFileBuilder {
    /** systemd removes backslashes, quotes and the space at both ends. */
    private static final Pattern NEEDS_QUOTES = Pattern.compile("[\\\\\"']|^\\s|\\s$");

    private static final Pattern HAS_OWN_QUOTES = Pattern.compile("\"[^\"\\\\]*\"|'[^']*'");

    private final StringBuilder text = new StringBuilder();

    EnvironmentFileBuilder comment(String comment) {
        text.append("# ").append(comment).append('\n');
        return this;
    }

    EnvironmentFileBuilder set(String key, String value) {
        boolean plain = !NEEDS_QUOTES.matcher(value).find();
        return line(key, plain ? value : '"' + value.replaceAll("[\\\\\"$`]", "\\\\$0") + '"');
    }

    /** Operators give whole lines, so a value that they have put in quotes stays as it is. */
    EnvironmentFileBuilder setAsGiven(Map<String, String> pairs) {
        pairs.forEach((key, value) -> {
            if (HAS_OWN_QUOTES.matcher(value).matches()) {
                line(key, value);
            } else {
                set(key, value);
            }
        });
        return this;
    }

    public static String withoutOwnQuotes(String value) {
        return HAS_OWN_QUOTES.matcher(value).matches() ? value.substring(1, value.length() - 1) : value;
    }

    private EnvironmentFileBuilder line(String key, String value) {
        text.append(key).append('=').append(value).append('\n');
        return this;
    }

    String text() {
        return text.toString();
    }
}
