package io.etcdaws.model;

/** Keeps the secrets of URLs out of messages. */
public final class PasswordRedactor {
    private PasswordRedactor() {}

    /** The text without the login and the query of each URL in it. A query may be a signature. */
    public static String hidden(String text) {
        return text.replaceAll("://([^/\\s:]*:\\S*|[^/\\s]*)@", "://***@")
                .replaceAll("://(?!\\*{3}@\\S*/)([^/:\\n]*:(?!\\d+/)(?:(?!://).)*|[^/\\n]*)@", "://***@") // with spaces
                .replaceAll("(https?://[^\\s?]*\\?)\\S*[^\\s:;,.']", "$1***");
    }
}
