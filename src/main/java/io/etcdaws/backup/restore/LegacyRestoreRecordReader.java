package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.rules.MachineBoot;
import io.etcdaws.backup.restore.rules.RequestedData;
import io.etcdaws.backup.restore.rules.stages.RestoreRecord;
import io.etcdaws.backup.restore.rules.stages.RestoreRequestIdentity;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.FileTooLargeException;
import io.etcdaws.platform.files.SizeLimitedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Reads the six files that versions up to 0.4.0 wrote in place of a {@link RestoreRecord}. Those versions flushed none of them, so each may be empty
 * or missing.
 */
record LegacyRestoreRecordReader(Path directory) {
    private static final List<String> NAMES = List.of("request", "typed", "goes-back", "lost-at", "kept", "boot");

    /**
     * Returns the record that the files amount to, or empty if no restore has left any. The files do not name their cluster, so it is taken from the
     * prepared data, or from the present data once the prepared data has moved.
     */
    Optional<RestoreRecord> read(Optional<ClusterId> prepared, Optional<ClusterId> present)
            throws IOException, RestoreRecordFile.Damaged {
        Path data = directory.resolve("data");
        if (!Files.exists(data) && NAMES.stream().map(directory::resolve).noneMatch(Files::exists)) {
            return Optional.empty();
        }
        boolean placed = Files.exists(data) && !Files.exists(data.resolve("member"));
        return Optional.of(new RestoreRecord(
                (placed ? present : prepared).orElseThrow(RestoreRecordFile.Damaged::new),
                Optional.empty(),
                request(),
                note("goes-back").isPresent(),
                note("lost-at").flatMap(ReplaceableRevisionLimit::parse),
                Optional.empty(),
                note("kept")
                        .filter(name ->
                                name.matches("member[.]old-\\w+") && Files.exists(directory.resolveSibling(name))),
                placed
                        ? new RestoreRecord.Placing(
                                Files.getLastModifiedTime(data).toInstant(),
                                note("boot").flatMap(MachineBoot::parse))
                        : new RestoreRecord.Claiming()));
    }

    /**
     * Returns the request, or empty if its files are incomplete. Without the typed times, a repeated command with a relative time would look like
     * another command.
     */
    private Optional<RestoreRequestIdentity> request() throws IOException {
        Optional<String> exact = note("request");
        Optional<String> typed = note("typed").or(() -> exact.filter(it -> !it.matches(".* --(at|as-of) .*")));
        if (exact.isEmpty() || typed.isEmpty()) {
            return Optional.empty();
        }
        Instant begun = Files.getLastModifiedTime(directory.resolve("request")).toInstant();
        return Optional.of(new RestoreRequestIdentity(
                RequestedData.parse(exact.get()), typed.get(), Optional.of(begun), false, false));
    }

    /** Returns the content of a file, or empty if the file is missing, too large, or no line of text. */
    private Optional<String> note(String name) throws IOException {
        try {
            return Optional.of(SizeLimitedReader.readText(directory.resolve(name), 64 * SizeLimitedReader.KIB))
                    .filter(text -> text.matches("[^\\p{Cntrl}\\uFFFD]+"));
        } catch (NoSuchFileException | FileTooLargeException _) {
            return Optional.empty();
        }
    }

    void delete() throws IOException {
        for (String name : NAMES) {
            DurableFiles.delete(directory.resolve(name));
        }
    }
}
