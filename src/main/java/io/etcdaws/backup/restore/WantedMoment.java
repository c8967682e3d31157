package io.etcdaws.backup.restore;

import io.etcdaws.backup.changes.RevisionFinder;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.backup.snapshot.Catalog;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.etcd.client.ChangeSource.Confirmed;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** Turns what the operator has typed into the moment that chooses the data. See {@link RevisionFinder}. */
record WantedMoment(Snapshots snapshots, Instant now, Optional<Confirmed> serving, Consumer<String> progress) {
    Moment resolve(Moment typed) throws IOException, CommandFailed {
        if (typed.time().isPresent()) {
            return prove(typed.time().get());
        }
        long revision = typed.revision().orElse(Long.MAX_VALUE);
        if (serving.isPresent() && revision <= serving.get().revision()) {
            try {
                RevisionFinder.awaitRecorded(snapshots.changesOf(serving.get().cluster()), revision, progress);
            } catch (IOException e) {
                // The inventory reports it.
            }
        }
        return typed;
    }

    private Moment prove(Instant time) throws IOException, CommandFailed {
        Catalog catalog = snapshots.catalog();
        try {
            return new RevisionFinder(snapshots, catalog.readable(), now, serving)
                    .prove(time, RevisionFinder.FOR_THE_RECORDER, progress);
        } catch (RevisionFinder.Unproven e) {
            boolean tooEarly = catalog.problem().isEmpty()
                    && catalog.readable().stream().allMatch(it -> it.takenAt().isAfter(time));
            throw new CommandFailed(
                    tooEarly ? ExitCode.CONFIGURATION : ExitCode.REFUSED,
                    e.getMessage()
                            + catalog.problem()
                                    .map(it -> ". Note that etcd-aws " + it.getMessage())
                                    .orElse("")
                            + ". Nothing was changed. To choose another revision, see etcd-aws history");
        }
    }
}
