package io.etcdaws.model.aws;

import java.util.Locale;
import java.util.regex.Pattern;

/** The schemes of locations and sources, which people type in any case. */
public final class LocationUrlSchemes {
    private static final Pattern KNOWN = Pattern.compile("(?i)^((s3|https|file):/|ssm:|secretsmanager:)");

    private LocationUrlSchemes() {}

    /** Leaves all that follows the scheme as it is. */
    public static String inLowerCase(String text) {
        return KNOWN.matcher(text).replaceFirst(it -> it.group().toLowerCase(Locale.ROOT));
    }
}
