package io.etcdaws.platform.config;

/** Parses a revision of etcd as people type it. */
public final class UserRevisionParser {
    private UserRevisionParser() {}

    /** An {@link IllegalArgumentException} names the text and says what is wrong with it. */
    public static long parse(String text) {
        if (!text.matches("[1-9][0-9]{0,17}")) {
            throw new IllegalArgumentException("'" + text + "' is not a revision, which is a number from 1");
        }
        return Long.parseLong(text);
    }
}
