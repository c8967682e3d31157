package io.etcdaws.node.rules.certificates;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Decides when a source may be written, and which answers of AWS are believed. AWS is eventually consistent. */
public final class TlsSourceWriteRules {
    /** The pauses while a write spreads within AWS. */
    public static final List<Duration> WRITE_PAUSES = seconds(1, 2, 4, 8, 15);

    private TlsSourceWriteRules() {}

    /** AWS may not find a new value, or not apply a new permission yet. So one answer does not prove that a secret is empty. */
    public static List<Duration> readPauses(TlsSource source) {
        return switch (source.kind()) {
            case SECRET, PARAMETER, BUCKET -> seconds(1, 2);
            case SERVER, FILE -> List.of();
        };
    }

    /** Whether a new authority may be stored there. A node that trusts one already must never create another. */
    public static boolean mayFill(TlsSourceContent found, InstalledPkiFiles installed) {
        return found.isEmpty() && found.source().isWritable() && !installed.has(PkiFile.CA);
    }

    /**
     * The id of the version that replaces this one. All machines, also those with an older release, compute the same id. Secrets Manager
     * accepts it once, so the first writer wins.
     */
    public static String nextVersion(TlsSourceContent replaced) {
        byte[] line = replaced.version().map(id -> id + "\n").orElse("").getBytes(StandardCharsets.UTF_8);
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(line));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /** Whether this error code of a write means that another machine has written first. */
    public static boolean hasLost(String errorCode) {
        return errorCode.equals("ResourceExistsException");
    }

    /** Whether a write with this error code may succeed later, because the secret or the permission is new. */
    public static boolean mayPass(String errorCode) {
        return Stream.of("ResourceNotFound", "AccessDenied", "Throttling").anyMatch(errorCode::startsWith);
    }

    /** After a write, Secrets Manager may still answer with the version that was replaced, or with none. */
    public static boolean isStale(TlsSourceContent found, TlsSourceContent replaced) {
        return found.source().kind() == TlsSource.Kind.SECRET
                && (found.isEmpty() || found.version().equals(replaced.version()));
    }

    private static List<Duration> seconds(Integer... each) {
        return Stream.of(each).map(count -> Duration.ofSeconds(count)).toList();
    }
}
