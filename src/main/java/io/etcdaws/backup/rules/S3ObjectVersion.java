package io.etcdaws.backup.rules;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * One content that a file in a bucket has had. The times are the store's, in whole seconds.
 *
 * @param ended when it was deleted or overwritten; empty if it is the present one
 * @param etag S3 may give the same content another one, for example under another encryption key
 */
public record S3ObjectVersion(
        String name, String id, Instant written, Optional<Instant> ended, boolean overwritten, long size, String etag) {

    /**
     * What became of the contents that etcd-aws has written to one name. It overwrites nothing, so each lasts until its last unchanged copy
     * ends, and other content that replaces it does not count.
     *
     * @param versions the oldest first
     */
    public static List<S3ObjectVersion> originals(
            List<S3ObjectVersion> versions, BiPredicate<S3ObjectVersion, S3ObjectVersion> sameContent) {
        List<S3ObjectVersion> originals = new ArrayList<>();
        int from = 0;
        while (from < versions.size()) {
            S3ObjectVersion first = versions.get(from);
            int to = versions.size() - 1;
            while (to > from && !sameContent.test(first, versions.get(to))) {
                to--;
            }
            S3ObjectVersion last = versions.get(to);
            originals.add(new S3ObjectVersion(
                    last.name, last.id, first.written, last.ended, last.overwritten, last.size, last.etag));
            from = last.overwritten ? versions.size() : to + 1;
        }
        return originals;
    }

    /** Whether the file had it when that second began. Nothing that happened in the second counts. */
    public boolean existedAt(Instant time) {
        Instant second = time.truncatedTo(ChronoUnit.SECONDS);
        return writtenBefore(time) && ended.filter(second::isAfter).isEmpty();
    }

    /** Whether it was written before that second began. */
    public boolean writtenBefore(Instant time) {
        return written.isBefore(time.truncatedTo(ChronoUnit.SECONDS));
    }
}
