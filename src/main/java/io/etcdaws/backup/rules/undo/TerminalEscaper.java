package io.etcdaws.backup.rules.undo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes any bytes as text that cannot control or deceive a terminal, and reads that again. In the strings of bytes, each character is one byte. */
public final class TerminalEscaper {
    private static final Pattern ESCAPE = Pattern.compile("\\\\(\\\\|x\\p{XDigit}{2})?");
    private static final int HEXADECIMAL = 16;

    /** Without spaces, controls and direction marks. An accent that is a character of its own makes two keys look the same. */
    private static final Pattern PRINTABLE = Pattern.compile("[\\p{L}\\p{M}\\p{N}\\p{P}\\p{S}&&\\P{IsInherited}]");

    private static final Pattern INVISIBLE = Pattern.compile(
            "[\\u115f\\u1160\\u17b4\\u17b5\\u180b-\\u180f\\u2800\\u3164\\uffa0\\ufffc\\ufffd\\x{1d159}]");

    /** Quotes, dashes, dots, slashes, and styled letters. */
    private static final Pattern LIKE_ASCII = Pattern.compile(
            "[\\u02b9-\\u02bd\\u037e\\u2010-\\u2013\\u2018\\u2019\\u2024\\u2044\\u212a\\u2160-\\u217f\\u2212"
                    + "\\u2215-\\u2217\\u2571\\u2572\\u29f5-\\u29f9\\ufe68\\uff07\\uff0d-\\uff0f\\uff3c\\x{1d400}-\\x{1d7ff}]");

    private static final Pattern LIKE_LATIN =
            Pattern.compile("[\\p{IsCyrillic}\\p{IsGreek}\\p{IsArmenian}\\p{IsCherokee}]");
    private static final Pattern MARK = Pattern.compile("\\p{M}");

    private TerminalEscaper() {}

    /** A value, which cannot control a terminal in this form. */
    public static String ofValue(byte[] value) {
        return escape(new String(value, ISO_8859_1), "");
    }

    /** Also escapes what is only shown to people as it is. Programs read each character of JSON's keys and values as one byte. */
    public static String inAscii(String escaped) {
        StringBuilder text = new StringBuilder();
        for (byte next : escaped.getBytes(UTF_8)) {
            text.append(next < 0 ? ofValue(new byte[] {next}) : Character.toString(next));
        }
        return text.toString();
    }

    static String escape(String bytes, String special) {
        StringBuilder text = new StringBuilder();
        for (int at = 0; at < bytes.length(); ) {
            char next = bytes.charAt(at);
            int end = Math.min(bytes.length(), at + lengthInUtf8(next));
            if (next >= ' ' && next <= '~' && next != '\\' && special.indexOf(next) < 0) {
                text.append(next);
            } else if (end > at + 1 && isShown(bytes, at, end, text)) {
                text.append(decode(bytes, at, end));
            } else {
                text.append("\\x")
                        .append(Character.forDigit(next / HEXADECIMAL, HEXADECIMAL))
                        .append(Character.forDigit(next % HEXADECIMAL, HEXADECIMAL));
                end = at + 1;
            }
            at = end;
        }
        return text.toString();
    }

    private static int lengthInUtf8(char first) {
        return Math.max(1, Integer.numberOfLeadingZeros(~(first << 24)));
    }

    private static String decode(String bytes, int from, int to) {
        return new String(bytes.substring(from, to).getBytes(ISO_8859_1), UTF_8);
    }

    private static boolean isShown(String bytes, int from, int to, CharSequence before) {
        String character = decode(bytes, from, to);
        boolean besideLatin = isLatin(bytes, from - 1) || isLatin(bytes, to);
        boolean afterAscii = before.isEmpty() || before.charAt(before.length() - 1) <= '~';
        return PRINTABLE.matcher(character).matches()
                && !INVISIBLE.matcher(character).matches()
                && !LIKE_ASCII.matcher(character).matches()
                && !(besideLatin && LIKE_LATIN.matcher(character).matches())
                && !(afterAscii && MARK.matcher(character).matches());
    }

    private static boolean isLatin(String bytes, int at) {
        return at >= 0 && at < bytes.length() && bytes.charAt(at) <= 'z' && Character.isLetter(bytes.charAt(at));
    }

    /** Other characters stand for their bytes in UTF-8. */
    static String unescape(String text) {
        if (text.indexOf('\uFFFD') >= 0) {
            throw new IllegalArgumentException(
                    "it has a byte that is not UTF-8. Write it in hexadecimal, such as \\xff");
        }
        return ESCAPE.matcher(new String(text.getBytes(UTF_8), ISO_8859_1))
                .replaceAll(escape -> Matcher.quoteReplacement(byteOf(escape.group())));
    }

    private static String byteOf(String escape) {
        return switch (escape) {
            case "\\" ->
                throw new IllegalArgumentException(
                        "a backslash must begin a byte such as \\x0a. Write \\\\ for a backslash");
            case "\\\\" -> "\\";
            default -> Character.toString(Integer.parseInt(escape.substring(2), HEXADECIMAL));
        };
    }
}
