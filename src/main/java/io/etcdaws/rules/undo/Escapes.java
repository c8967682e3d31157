package io.etcdaws.rules.undo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes any bytes as printable ASCII, and reads that again. In the strings of bytes, each character is one byte. */
public final class Escapes {
    private static final Pattern ESCAPE = Pattern.compile("\\\\(\\\\|x\\p{XDigit}{2})?");
    private static final int HEXADECIMAL = 16;

    private Escapes() {}

    /** A value, which cannot control a terminal in this form. */
    public static String ofValue(byte[] value) {
        return escape(new String(value, ISO_8859_1), "");
    }

    static String escape(String bytes, String special) {
        StringBuilder text = new StringBuilder();
        for (int at = 0; at < bytes.length(); at++) {
            char next = bytes.charAt(at);
            if (next < ' ' || next > '~' || next == '\\' || special.indexOf(next) >= 0) {
                text.append("\\x")
                        .append(Character.forDigit(next / HEXADECIMAL, HEXADECIMAL))
                        .append(Character.forDigit(next % HEXADECIMAL, HEXADECIMAL));
            } else {
                text.append(next);
            }
        }
        return text.toString();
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
