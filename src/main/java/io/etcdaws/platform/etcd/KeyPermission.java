package io.etcdaws.platform.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;

/** Allows a role to use a range of keys. Its ends are in base64, as in etcd's JSON, because the end of a prefix need not be text. */
public record KeyPermission(Right right, String from, String to) {
    /** Their names and numbers are those of etcd's API. */
    public enum Right {
        READ(0),
        WRITE(1),
        READWRITE(2);

        private final int number;

        Right(int number) {
            this.number = number;
        }

        public int number() {
            return number;
        }
    }

    static KeyPermission of(Right right, String from, String to) {
        return new KeyPermission(right, encoded(from.getBytes(UTF_8)), encoded(to.getBytes(UTF_8)));
    }

    /** The prefix must not be empty. No byte of UTF-8 is the highest one, so the last byte can always be raised. */
    public static KeyPermission ofPrefix(Right right, String prefix) {
        byte[] end = prefix.getBytes(UTF_8);
        end[end.length - 1]++;
        return new KeyPermission(right, encoded(prefix.getBytes(UTF_8)), encoded(end));
    }

    private static String encoded(byte[] key) {
        return Base64.getEncoder().encodeToString(key);
    }
}
