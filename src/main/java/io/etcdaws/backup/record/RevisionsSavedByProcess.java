package io.etcdaws.backup.record;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The revisions that this process has saved. If its member differs, those since it last agreed with the others are suspect. */
final class RevisionsSavedByProcess {
    private static final Logger log = LoggerFactory.getLogger(RevisionsSavedByProcess.class);

    private final ChangeFileDirectory files;
    private Optional<ChangeFileName> span = Optional.empty();

    RevisionsSavedByProcess(ChangeFileDirectory files) {
        this.files = files;
    }

    void add(ChangeFileName saved) {
        span = Optional.of(saved.from(span.orElse(saved).first()));
    }

    void markSuspect(Optional<Instant> agreedAt) throws IOException {
        Predicate<ChangeFileName> trusted = file -> SnapshotProvenance.isTrusted(file, agreedAt);
        if (span.isPresent() && !trusted.test(span.get())) {
            ChangeFileName own = span.get();
            long first = files.lastAfter(own.first() - 1, trusted)
                    .map(it -> it.last() + 1)
                    .orElse(own.first());
            ChangeFileName marked = own.from(Math.min(first, own.last()));
            files.markSuspect(marked);
            log.warn("{}", SnapshotProvenance.describeSuspect(marked));
        }
        span = Optional.empty();
    }
}
