package io.etcdaws.backup.rules.undo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.etcdaws.model.advice.ShellCommand;

/**
 * A key of etcd, which may have any bytes. It is printed in a form that can be typed again.
 *
 * @param bytes one character for each, so that keys sort as in etcd
 */
public record Key(String bytes) implements Comparable<Key> {
    public static Key of(byte[] bytes) {
        return new Key(new String(bytes, ISO_8859_1));
    }

    /** An {@link IllegalArgumentException} says what is wrong with the text. */
    public static Key parse(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("a key cannot be empty");
        }
        return new Key(Escapes.unescape(text));
    }

    public byte[] toBytes() {
        return bytes.getBytes(ISO_8859_1);
    }

    public boolean startsWith(Key prefix) {
        return bytes.startsWith(prefix.bytes);
    }

    /** The beginning that both have. */
    public Key sharedWith(Key other) {
        int length = 0;
        while (length < Math.min(bytes.length(), other.bytes.length())
                && bytes.charAt(length) == other.bytes.charAt(length)) {
            length++;
        }
        return new Key(bytes.substring(0, length));
    }

    @Override
    public int compareTo(Key other) {
        return bytes.compareTo(other.bytes);
    }

    /** As one word for a shell. */
    public String quoted() {
        return ShellCommand.quote(toString());
    }

    /** It is neither a pattern nor an option when it is typed again. */
    @Override
    public String toString() {
        String text = Escapes.escape(bytes, "*'");
        return text.startsWith("-") ? "\\x2d" + text.substring(1) : text;
    }
}
