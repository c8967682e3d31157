package io.etcdaws.membership.peersfile;

import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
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
        return switch (file.read(text -> Instant.parse(text.split("\\s", 2)[0]))) {
            case Known(var at) -> isRecent(at, now);
            case Absent() -> false;
            case Unreadable<?> _ ->
                isRecent(Instant.ofEpochMilli(file.path().toFile().lastModified()), now);
        };
    }

    private static boolean isRecent(Instant at, Instant now) {
        return NoteFile.isWithin(StoppedEtcdExamination.CONFIRMATION_COUNTS_FOR, at, now);
    }

    public void write(Instant now) throws IOException {
        file.write(now.truncatedTo(ChronoUnit.SECONDS) + "\n");
    }
}
