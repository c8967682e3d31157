package io.etcdaws.backup.record;

import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.rules.Provenance;
import io.etcdaws.backup.snapshot.ChangeFiles;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The revisions that this process has saved. If its member differs, those since it last agreed with the others are suspect. */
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

    void markSuspect(Optional<Instant> agreedAt) throws IOException {
        Predicate<ChangeFile> trusted = file -> Provenance.isTrusted(file, agreedAt);
        if (span.isPresent() && !trusted.test(span.get())) {
            ChangeFile own = span.get();
            long first = files.lastAfter(own.first() - 1, trusted)
                    .map(it -> it.last() + 1)
                    .orElse(own.first());
            ChangeFile marked = own.from(Math.min(first, own.last()));
            files.markSuspect(marked);
            log.warn("{}", Provenance.describeSuspect(marked));
        }
        span = Optional.empty();
    }
}
