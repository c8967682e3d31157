package io.etcdaws.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;

/** Reads where snapshots are kept. */
public final class SnapshotLocations {
    public static final String ALLOWED = "s3://bucket/prefix or file:///directory";

    private SnapshotLocations() {}

    /** Something with a scheme, such as {@code https://}, is never meant as a file. */
    public static boolean isUrl(String text) {
        return text.matches("(?s)[A-Za-z][A-Za-z0-9+.-]*:/.*");
    }

    /** Parses a location; empty if it is invalid. */
    public static Optional<URI> parse(String text) {
        try {
            URI location = new URI(text);
            boolean ofBucket = "s3".equals(location.getScheme()) && location.getAuthority() != null;
            boolean ofDirectory = "file".equals(location.getScheme())
                    && location.getAuthority() == null
                    && location.getPath() != null;
            return ofBucket || ofDirectory ? Optional.of(location) : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }
}
