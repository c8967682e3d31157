package io.etcdaws.platform.config;

/** Removes what editors, web pages and Docker's {@code --env-file} leave around a value. */
final class UserTextCleaner {
    /** Each opening quote, followed by its closing one. */
    private static final String QUOTES = "\"\"''\u201c\u201d\u2018\u2019";

    /** No-break spaces, the zero-width space and the byte order mark. */
    private static final String INVISIBLE = "\u00a0\u202f\u200b\ufeff";

    private UserTextCleaner() {}

    static String strip(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isBlank(text.charAt(start))) {
            start++;
        }
        while (start < end && isBlank(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    private static boolean isBlank(char character) {
        return Character.isWhitespace(character) || INVISIBLE.indexOf(character) >= 0;
    }

    /** Also removes one pair of quotes, if it encloses the whole text. */
    static String unquote(String text) {
        String value = strip(text);
        for (int pair = 0; pair < QUOTES.length() && value.length() > 1; pair += 2) {
            if (value.charAt(0) == QUOTES.charAt(pair)
                    && value.indexOf(QUOTES.charAt(pair + 1), 1) == value.length() - 1) {
                return strip(value.substring(1, value.length() - 1));
            }
        }
        return value;
    }
}
