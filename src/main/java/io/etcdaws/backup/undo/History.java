package io.etcdaws.backup.undo;

import io.etcdaws.backup.changes.RevisionFinder;
import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.rules.Provenance;
import io.etcdaws.backup.rules.undo.Escapes;
import io.etcdaws.backup.rules.undo.HistoryEntry;
import io.etcdaws.backup.rules.undo.Key;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.undo.Selection;
import io.etcdaws.backup.rules.undo.Summary;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.KeySpace;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.util.ByteString;

/** Lists the changes of the selected keys: those that are recorded, with their times, and then the later ones from etcd itself. */
public final class History {
    private static final Duration USUAL_SPAN = Duration.ofHours(1);

    /** Receives everything in the order of the revisions. */
    public interface Listener {
        void changed(HistoryEntry entry);

        /** Receives each single change, also of the keys that are not selected. */
        default void seen(KeyChange change, Optional<Instant> at) {}

        /** Says which changes are not listed, or that times are missing. */
        void note(String text);
    }

    private final KeySet selection;
    private final boolean showsValues;
    private final Listener listener;
    private final Summary summary;
    private final Optional<Selection> asPrefix;
    private boolean foundAny;
    private boolean foundLongerKey;

    public History(KeySet selection, boolean showsValues, Listener listener) {
        this.selection = selection;
        this.asPrefix = selection instanceof Selection named ? named.keyAsPrefix() : Optional.empty();
        this.showsValues = showsValues;
        this.listener = listener;
        this.summary = new Summary(listener::changed);
    }

    /** The time only applies to recorded changes. Without one, it lists the last hour of them. */
    public void list(Optional<ClusterBackup> backup, Optional<KeySpace> etcd, Optional<Instant> since, Scratch scratch)
            throws IOException {
        ChangeLog log = new ChangeLog(backup, scratch, new ChangeLog.Listener() {
            @Override
            public void changed(KeyChange change, Optional<Instant> at) {
                add(change, at);
            }

            @Override
            public void missing(String why) {
                note(why);
            }
        });
        Instant start = since.orElseGet(() -> Instant.now().minus(USUAL_SPAN).truncatedTo(ChronoUnit.SECONDS));
        OptionalLong recorded =
                backup.isPresent() ? listRecorded(backup.get(), etcd, log, start) : OptionalLong.empty();
        if (recorded.isEmpty()) {
            note("there are no times, because "
                    + backup.map(it -> "no changes are recorded in " + it.changes())
                            .orElse(ClusterBackup.NO_LOCATION)
                    + (since.isPresent() ? ". So --since has no effect" : ""));
        }
        if (etcd.isPresent()) {
            log.readFromEtcd(etcd.get(), recorded.orElse(ChangeLog.EMPTY_REVISION));
        } else {
            note("no running cluster was read, so only recorded changes are listed");
        }
        summary.flush();
        if (!foundAny && asPrefix.isPresent() && (foundLongerKey || (etcd.isPresent() && hasLongerKey(etcd.get())))) {
            note("other keys begin like this one. For their changes, use --prefix "
                    + selection.ranges().get(0).first().quoted());
        }
    }

    private boolean hasLongerKey(KeySpace etcd) throws IOException {
        Key afterOwn = selection.ranges().get(0).end();
        Key end = asPrefix.orElseThrow().ranges().get(0).end();
        return etcd.hasAny(ByteString.fromArray(afterOwn.toBytes()), ByteString.fromArray(end.toBytes()));
    }

    /** Returns the last recorded revision. */
    private OptionalLong listRecorded(ClusterBackup backup, Optional<KeySpace> etcd, ChangeLog log, Instant since)
            throws IOException {
        Optional<ChangeFile> first = backup.changes().first();
        if (first.isEmpty()) {
            return OptionalLong.empty();
        }
        Instant now = Instant.now();
        Optional<Long> present = etcd.isPresent() ? Optional.of(etcd.get().revision()) : Optional.empty();
        RevisionFinder finder = backup.all().finder(backup.cluster(), now, present);
        long start = start(finder, since, first.get().first() - 1);
        backup.changes().suspectBetween(start, Long.MAX_VALUE).forEach(mark -> note(Provenance.describeSuspect(mark)));
        return OptionalLong.of(log.readRecorded(
                start, Long.MAX_VALUE, present.stream().mapToLong(it -> it).findAny()));
    }

    /** The revision after which the list begins. People look here after a refusal, so an unproven time only makes it begin earlier. */
    private long start(RevisionFinder finder, Instant since, long earliest) {
        long start;
        String said = "changes since " + since + "; --since goes further back";
        try {
            start = finder.prove(since.minusMillis(1), Duration.ZERO, this::note)
                    .revision()
                    .orElseThrow();
        } catch (RevisionFinder.Unproven e) {
            start = e.before();
            said = "changes after revision " + start + ", the last that is proven to be before " + since
                    + "; --since goes further back";
        }
        note(start > earliest ? said : "the recorded changes begin after revision " + earliest);
        return Math.max(start, earliest);
    }

    private void add(KeyChange change, Optional<Instant> at) {
        listener.seen(change, at);
        Key key = Key.of(change.key().toArrayUnsafe());
        if (!selection.contains(key)) {
            foundLongerKey = foundLongerKey
                    || (!foundAny && asPrefix.filter(it -> it.contains(key)).isPresent());
            return;
        }
        foundAny = true;
        if (change.isDeletion()) {
            summary.add(HistoryEntry.ofDeletion(change.revision(), at, key));
        } else {
            Optional<String> text =
                    showsValues ? Optional.of(Escapes.ofValue(change.value().toArrayUnsafe())) : Optional.empty();
            HistoryEntry.Value value =
                    new HistoryEntry.Value(change.version() == 1, change.value().size(), change.lease() != 0, text);
            summary.add(HistoryEntry.ofWrite(change.revision(), at, key, value));
        }
    }

    private void note(String text) {
        summary.flush();
        listener.note(text);
    }
}
