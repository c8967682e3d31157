package io.etcdaws.backup.undo;

import io.etcdaws.backup.changes.RevisionFinder;
import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.rules.Provenance;
import io.etcdaws.backup.rules.undo.Escapes;
import io.etcdaws.backup.rules.undo.HistoryEntry;
import io.etcdaws.backup.rules.undo.Key;
import io.etcdaws.backup.rules.undo.Selection;
import io.etcdaws.backup.rules.undo.Summary;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.KeySpace;
import io.etcdaws.platform.etcd.client.Watch;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.util.ByteString;

/** Lists the changes of the selected keys: those that are recorded, with their times, and then the later ones from etcd itself. */
public final class History {
    /** etcd reads all the revisions of a watch again and again, and its writes wait meanwhile. */
    private static final long MOST_REVISIONS_FROM_ETCD = 10_000;

    /** An empty etcd has this revision, which is no change. */
    private static final long EMPTY_REVISION = 1;

    /** Receives both in the order of the revisions. */
    public interface Listener {
        void changed(HistoryEntry entry);

        /** Says which changes are not listed, or that times are missing. */
        void note(String text);
    }

    /** Lists what the store has after a revision, and returns the last one. */
    private interface Store {
        long listAfter(long revision) throws IOException;
    }

    private final Selection selection;
    private final boolean showsValues;
    private final Listener listener;
    private final Summary summary;
    private final Optional<Selection> asPrefix;
    private boolean foundAny;
    private boolean foundLongerKey;

    public History(Selection selection, boolean showsValues, Listener listener) {
        this.selection = selection;
        this.asPrefix = selection.keyAsPrefix();
        this.showsValues = showsValues;
        this.listener = listener;
        this.summary = new Summary(listener::changed);
    }

    /** The time only applies to recorded changes. */
    public void list(Optional<ClusterBackup> backup, Optional<KeySpace> etcd, Instant since, Scratch scratch)
            throws IOException {
        Optional<ChangePortions> changes = backup.map(it -> new ChangePortions(it, scratch));
        OptionalLong recorded = changes.isPresent()
                ? listRecorded(backup.orElseThrow(), etcd, changes.get(), since)
                : OptionalLong.empty();
        if (recorded.isEmpty()) {
            note("there are no times, because "
                    + backup.map(it -> "no changes are recorded in " + it.changes())
                            .orElse(ClusterBackup.NO_LOCATION) + ". So --since has no effect");
        }
        if (etcd.isPresent()) {
            listFromEtcd(
                    etcd.get(),
                    recorded.orElse(EMPTY_REVISION),
                    after -> changes.isPresent() ? listAfter(after, changes.get()) : after);
        } else {
            note("no running cluster was read, so only recorded changes are listed");
        }
        summary.flush();
        if (!foundAny && asPrefix.isPresent() && (foundLongerKey || (etcd.isPresent() && hasLongerKey(etcd.get())))) {
            note("other keys begin like this one. For their changes, use --prefix "
                    + selection.key().orElseThrow().quoted());
        }
    }

    private boolean hasLongerKey(KeySpace etcd) throws IOException {
        Key afterOwn = selection.ranges().get(0).end();
        Key end = asPrefix.orElseThrow().ranges().get(0).end();
        return etcd.hasAny(ByteString.fromArray(afterOwn.toBytes()), ByteString.fromArray(end.toBytes()));
    }

    /** Returns the last recorded revision. */
    private OptionalLong listRecorded(
            ClusterBackup backup, Optional<KeySpace> etcd, ChangePortions changes, Instant since) throws IOException {
        Optional<ChangeFile> first = backup.changes().first();
        if (first.isEmpty()) {
            return OptionalLong.empty();
        }

        RevisionFinder finder = backup.all()
                .finder(
                        backup.cluster(),
                        Instant.now(),
                        etcd.isPresent() ? Optional.of(etcd.get().revision()) : Optional.empty());
        long start = start(finder, since, first.get().first() - 1);
        backup.changes().suspectBetween(start, Long.MAX_VALUE).forEach(mark -> note(Provenance.describeSuspect(mark)));
        return OptionalLong.of(listAfter(start, changes));
    }

    private long listAfter(long start, ChangePortions changes) throws IOException {
        for (long after = start; ; ) {
            ChangePortions.End end = changes.read(after, Long.MAX_VALUE, (change, at) -> add(change, Optional.of(at)));
            if (end.obstacle().isEmpty()) {
                return end.revision();
            }
            note("changes are missing here: " + end.obstacle().get());
            after = changes.endOfObstacle(end.revision());
        }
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

    /** What etcd cannot give is only missing if the store has not got it meanwhile, as it does when another node takes over the recording. */
    private void listFromEtcd(KeySpace etcd, long recorded, Store store) throws IOException {
        long present = etcd.revision();
        long after = present - recorded > MOST_REVISIONS_FROM_ETCD ? store.listAfter(recorded) : recorded;
        long listed = Math.max(after, present - MOST_REVISIONS_FROM_ETCD);
        if (listed > after) {
            note("changes up to revision " + listed + " are missing here: reading more from etcd would slow it down");
        }
        while (listed < present) {
            try {
                readAfter(listed, present, etcd);
                listed = present;
            } catch (Watch.Compacted e) {
                listed = store.listAfter(listed);
                if (listed < e.revision()) {
                    note("changes are missing here: " + e.getMessage());
                    listed = e.revision();
                }
            }
        }
    }

    /** Begins one revision early: if the first one is where etcd has compacted, some versions leave out its deletions. */
    private void readAfter(long revision, long last, KeySpace etcd) throws IOException {
        etcd.readChanges(revision, last, change -> {
            if (change.revision() > revision) {
                add(change, Optional.empty());
            }
        });
    }

    private void add(KeyChange change, Optional<Instant> at) {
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
