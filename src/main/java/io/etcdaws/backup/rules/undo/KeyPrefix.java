package io.etcdaws.backup.rules.undo;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The beginning of keys. A {@code *} in it stands for any bytes but a slash.
 *
 * @param parts what is before, between and after the stars
 */
public record KeyPrefix(List<EtcdKey> parts, Pattern pattern) {
    /** An {@link IllegalArgumentException} says what is wrong with the text. */
    public static KeyPrefix parse(String text) {
        if (text.isEmpty()) {
            // Otherwise a variable that a script did not set would select everything.
            throw new IllegalArgumentException("a prefix cannot be empty. Write '*' for all keys");
        }
        List<EtcdKey> parts = Stream.of(text.split("\\*+", -1))
                .map(part -> new EtcdKey(TerminalEscaper.unescape(part)))
                .toList();
        String pattern = parts.stream().map(part -> Pattern.quote(part.bytes())).collect(Collectors.joining("[^/]*"));
        return new KeyPrefix(parts, Pattern.compile(pattern));
    }

    public static KeyPrefix of(EtcdKey beginning) {
        return parse(beginning.bytes().isEmpty() ? "*" : beginning.toString());
    }

    public boolean matches(EtcdKey key) {
        return pattern.matcher(key.bytes()).lookingAt();
    }

    /** All keys that match begin with this. */
    EtcdKey beginning() {
        return parts.getFirst();
    }

    @Override
    public String toString() {
        return parts.stream().map(EtcdKey::toString).collect(Collectors.joining("*"));
    }
}
