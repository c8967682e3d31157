package io.etcdaws.backup.rules.undo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.etcdaws.model.advice.ShellCommand;

/**
 * A key of etcd, which may have any bytes. It is printed in a form that can be typed again.
 *
 * @param bytes one character for each, so that keys sort as in etcd
 */
public record EtcdKey(String bytes) implements Comparable<EtcdKey> {
    public static EtcdKey of(byte[] bytes) {
        return new EtcdKey(new String(bytes, ISO_8859_1));
    }

    /** An {@link IllegalArgumentException} says what is wrong with the text. */
    public static EtcdKey parse(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("a key cannot be empty");
        }
        return new EtcdKey(TerminalEscaper.unescape(text));
    }

    public byte[] toBytes() {
        return bytes.getBytes(ISO_8859_1);
    }

    public boolean startsWith(EtcdKey prefix) {
        return bytes.startsWith(prefix.bytes);
    }

    /** The beginning that both have. */
    public EtcdKey sharedWith(EtcdKey other) {
        int length = 0;
        while (length < Math.min(bytes.length(), other.bytes.length())
                && bytes.charAt(length) == other.bytes.charAt(length)) {
            length++;
        }
        return new EtcdKey(bytes.substring(0, length));
    }

    @Override
    public int compareTo(EtcdKey other) {
        return bytes.compareTo(other.bytes);
    }

    /** As one word for a shell. */
    public String quoted() {
        return ShellCommand.quote(toString());
    }

    /** It is neither a pattern nor an option when it is typed again. */
    @Override
    public String toString() {
        String text = TerminalEscaper.escape(bytes, "*'");
        return text.startsWith("-") ? "\\x2d" + text.substring(1) : text;
    }
}
