package io.etcdaws.membership.peersfile;

import io.etcdaws.model.StoppedEtcdExamination;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Keeps the time at which this node last confirmed a restore beside the peers file, so that all of its processes know it. */
public final class RestoreConfirmationFile {
    private final NoteFile file;

    public RestoreConfirmationFile(Path peersFile) {
        this.file = NoteFile.beside(peersFile, ".confirmed");
    }

    /** Returns whether this node has confirmed a restore recently. If the file cannot be read, the time of its last change counts. */
    public boolean isRecent(Instant now) {
        Instant at = file.read(text -> Instant.parse(text.split("\\s", 2)[0]))
                .orElseGet(() -> Instant.ofEpochMilli(file.path().toFile().lastModified()));
        return NoteFile.isWithin(StoppedEtcdExamination.CONFIRMATION_COUNTS_FOR, at, now);
    }

    public void write(Instant now) throws IOException {
        file.write(now.truncatedTo(ChronoUnit.SECONDS) + "\n");
    }
}
