package io.etcdaws.model;

import java.util.regex.Pattern;

/** Writes names into commands that an operator may paste into a shell. */
public final class Shell {
    private static final Pattern PLAIN = Pattern.compile("[\\w@%+:,./-][\\w@%+:,./=-]*");

    private Shell() {}

    /** One word that a shell does not expand. Plain names stay as they are. */
    public static String quote(String text) {
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
