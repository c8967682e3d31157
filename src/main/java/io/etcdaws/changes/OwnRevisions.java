package io.etcdaws.changes;

import io.etcdaws.rules.backup.ChangeFile;
import io.etcdaws.rules.backup.Provenance;
import io.etcdaws.snapshot.ChangeFiles;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The revisions that this process has saved. It marks those as suspect that came after its member last agreed with the others. */
final class OwnRevisions {
    private static final Logger log = LoggerFactory.getLogger(OwnRevisions.class);

    private final ChangeFiles files;
    private Optional<ChangeFile> span = Optional.empty();

    OwnRevisions(ChangeFiles files) {
        this.files = files;
    }

    void add(ChangeFile saved) {
        span = Optional.of(saved.from(span.orElse(saved).first()));
    }

    /** Without a time, the member has never been seen to agree. */
    void markSuspect(Optional<Instant> agreedAt) throws IOException {
        Optional<ChangeFile> suspect =
                span.filter(it -> agreedAt.filter(it.at()::isBefore).isEmpty());
        if (suspect.isPresent()) {
            long first = suspect.get().first();
            long agreed = files.lastAfter(
                            first - 1,
                            file -> agreedAt.filter(file.at()::isBefore).isPresent())
                    .map(ChangeFile::last)
                    .orElse(first - 1);
            ChangeFile marked =
                    suspect.get().from(Math.min(agreed + 1, suspect.get().last()));
            files.markSuspect(marked);
            log.warn("{}", Provenance.describeSuspect(marked));
        }
        span = Optional.empty();
    }
}
