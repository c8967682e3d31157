package io.etcdaws.backup.restore.rules.stages;

import io.etcdaws.backup.restore.rules.RequestedData;
import java.time.Instant;
import java.util.Optional;

/**
 * Describes the data that a command asks for, in enough detail to recognize that command again.
 *
 * @param exact the source, with exact times
 * @param typed the source with the times as the operator has typed them. "A minute ago" stays the same text
 * @param fileWritten when the source was last modified, if it is a file that the restore does not change itself
 * @param revokesLeases whether the leases of that data end
 * @param oldUsers whether the users of that data come back
 */
public record RestoreRequestIdentity(
        RequestedData exact, String typed, Optional<Instant> fileWritten, boolean revokesLeases, boolean oldUsers) {
    boolean repeats(RestoreRequestIdentity earlier) {
        return exact.equals(earlier.exact) || typed.equals(earlier.typed);
    }

    boolean hasNewerFileThan(RestoreRequestIdentity earlier) {
        return fileWritten.isPresent() && earlier.fileWritten.stream().allMatch(fileWritten.get()::isAfter);
    }

    boolean hasExactTimes() {
        return typed.equals(exact.toString());
    }
}
