package io.etcdaws.platform.config;

import io.etcdaws.model.aws.LocationUrlSchemes;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads where snapshots are kept. */
public final class SnapshotLocations {
    public static final String ALLOWED = "s3://bucket/prefix, /directory or file:///directory";

    private SnapshotLocations() {}

    /** Something with a scheme, such as {@code https://}, is never meant as a file. */
    public static boolean isUrl(String text) {
        return text.matches("(?s)[A-Za-z][A-Za-z0-9+.-]*:/.*");
    }

    /** Reads a URL, the ARN of a bucket, or an absolute path. Empty if it is invalid, or has a part that would not be used. */
    public static Optional<URI> parse(String text) {
        return read(text).filter(it -> it.getQuery() == null && it.getFragment() == null);
    }

    /** Earlier releases have ignored the query and the fragment of the setting, so the backup is in the path before them. */
    public static Optional<URI> parseSetting(String text) {
        return read(text).map(it -> URI.create(it.toString().replaceFirst("[?#].*", "")));
    }

    /** Where a file or an id can also be meant, a path is only a location if it names a directory without etcd's own data. */
    public static Optional<URI> parseArgument(String text) {
        if (!UserTextCleaner.unquote(text).matches("(?s)[./].*")) {
            return parse(text);
        }
        Path path = Path.of(text).toAbsolutePath();
        boolean isLocation = Files.isDirectory(path)
                && !Files.isRegularFile(path.resolve("db"))
                && Stream.of("member", "snap", "wal").map(path::resolve).allMatch(Files::notExists);
        return isLocation ? parse(path.normalize().toString()) : Optional.empty();
    }

    private static Optional<URI> read(String typed) {
        String text = LocationUrlSchemes.inLowerCase(UserTextCleaner.unquote(typed))
                .replaceFirst("^arn:aws[a-z-]*:s3:::", "s3://")
                .replaceFirst("^file://localhost/", "file:///");
        try {
            if (text.startsWith("/")) {
                Path path = Path.of(text);
                return UserPathCheck.looksMistyped(path)
                        ? Optional.empty()
                        : Optional.of(new URI("file", "", path.toString(), null, null));
            }
            // A space may be in the path, but not before a comment or a second URL.
            URI location = new URI(text.matches("\\w+://[^/ ]*/[^#?:]*") ? text.replace(" ", "%20") : text);
            boolean ofBucket = "s3".equals(location.getScheme()) && location.getAuthority() != null;
            boolean ofDirectory = "file".equals(location.getScheme())
                    && location.getAuthority() == null
                    && location.getPath() != null;
            return ofBucket || ofDirectory ? Optional.of(location) : Optional.empty();
        } catch (URISyntaxException | InvalidPathException _) {
            return Optional.empty();
        }
    }
}
