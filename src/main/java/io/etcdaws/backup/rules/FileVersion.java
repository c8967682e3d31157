package io.etcdaws.backup.rules;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * One content that a file in a bucket has had. The times are the store's, in whole seconds.
 *
 * @param ended when it was deleted or overwritten; empty if it is the present one
 */
public record FileVersion(String name, String id, Instant written, Optional<Instant> ended, boolean overwritten) {

    /** Whether the file had it when that second began. Nothing that happened in the second counts. */
    public boolean existedAt(Instant time) {
        Instant second = time.truncatedTo(ChronoUnit.SECONDS);
        return written.isBefore(second) && ended.filter(second::isAfter).isEmpty();
    }
}
