package io.etcdaws.membership.peersfile;

import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.platform.files.SymlinkSafeFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;

/** Keeps the time at which this node last confirmed a restore beside the peers file, so that all of its processes know it. */
public final class RestoreConfirmationFile {
    private final SymlinkSafeFile file;

    public RestoreConfirmationFile(Path peersFile) {
        this.file = new SymlinkSafeFile(EtcdStartLock.beside(peersFile, ".confirmed"));
    }

    /**
     * Returns whether this node has confirmed a restore recently. A time in the near future counts, too, because the clock may have been set in
     * either direction. A file that cannot be read counts as missing.
     */
    public boolean isRecent(Instant now) {
        try {
            return file.read()
                    .map(text -> Instant.parse(text.split("\\s", 2)[0]))
                    .filter(at ->
                            Duration.between(at, now).abs().compareTo(StoppedEtcdExamination.CONFIRMATION_COUNTS_FOR)
                                    < 0)
                    .isPresent();
        } catch (IOException | DateTimeParseException e) {
            return false;
        }
    }

    public void write(Instant now) throws IOException {
        file.replace(now.truncatedTo(ChronoUnit.SECONDS) + "\n");
    }
}
