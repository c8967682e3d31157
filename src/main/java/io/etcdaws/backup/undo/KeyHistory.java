package io.etcdaws.backup.undo;

import io.etcdaws.backup.changes.RevisionAtTimeFinder;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.HistorySummarizer;
import io.etcdaws.backup.rules.undo.KeyHistoryEntry;
import io.etcdaws.backup.rules.undo.KeySelection;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import io.etcdaws.backup.rules.undo.TerminalEscaper;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.KeySpace;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.util.ByteString;

/** Lists the changes of the selected keys: those that are recorded, with their times, and then the later ones from etcd itself. */
public final class KeyHistory {
    private static final Duration USUAL_SPAN = Duration.ofHours(1);

    /** Receives everything in the order of the revisions. */
    public interface Listener {
        void changed(KeyHistoryEntry entry);

        /** Receives each single change, also of the keys that are not selected. */
        default void seen(KeyChange change, Optional<Instant> at) {}

        /** Says which changes are not listed, or that times are missing. */
        void note(String text);
    }

    private final KeySet selection;
    private final boolean showsValues;
    private final Listener listener;
    private final HistorySummarizer summarizer;
    private final Optional<KeySelection> asPrefix;
    private boolean foundAny;
    private boolean foundLongerKey;

    public KeyHistory(KeySet selection, boolean showsValues, Listener listener) {
        this.selection = selection;
        this.asPrefix = switch (selection) {
            case KeySelection named -> named.keyAsPrefix();
            case NamespaceKeys _ -> Optional.empty();
        };
        this.showsValues = showsValues;
        this.listener = listener;
        this.summarizer = new HistorySummarizer(listener::changed);
    }

    /** The time only applies to recorded changes. Without one, it lists the last hour of them. */
    public void list(
            Optional<CurrentClusterBackup> backup,
            Optional<KeySpace> etcd,
            Optional<Instant> since,
            UndoScratchSpace scratch)
            throws IOException {
        KeyChangeReader log = new KeyChangeReader(backup, scratch, new KeyChangeReader.Listener() {
            @Override
            public void changed(KeyChange change, Optional<Instant> at) {
                add(change, at);
            }

            @Override
            public void missing(String why) {
                note(why);
            }
        });
        Instant start =
                since.orElseGet(() -> Threads.wallClock().minus(USUAL_SPAN).truncatedTo(ChronoUnit.SECONDS));
        if (start.isAfter(Threads.wallClock())) {
            note("--since " + start + " is in the future. It is "
                    + Threads.wallClock().truncatedTo(ChronoUnit.SECONDS) + " now");
            return;
        }
        backup.ifPresent(it -> noteRestore(it, start));
        OptionalLong recorded =
                backup.isPresent() ? listRecorded(backup.get(), etcd, log, start) : OptionalLong.empty();
        if (recorded.isEmpty()) {
            note("there are no times, because "
                    + (backup.isPresent()
                            ? "no changes are recorded in " + backup.get().changes()
                            : CurrentClusterBackup.NO_LOCATION)
                    + (since.isPresent() ? ". So --since has no effect" : ""));
        }
        if (etcd.isPresent()) {
            log.readFromEtcd(etcd.get(), recorded.orElse(KeyChangeReader.EMPTY_REVISION));
        } else {
            note("no running cluster was read, so only recorded changes are listed");
        }
        summarizer.flush();
        if (!foundAny && asPrefix.isPresent() && (foundLongerKey || (etcd.isPresent() && hasLongerKey(etcd.get())))) {
            note("other keys begin like this one. For their changes, use --prefix "
                    + selection.ranges().getFirst().first().quoted());
        } else if (!foundAny && etcd.isPresent() && !hasAnyKey(etcd.get())) {
            note("etcd has no such key now. Check the spelling");
        }
    }

    private void noteRestore(CurrentClusterBackup backup, Instant since) {
        try {
            Optional<ClusterId> old = backup.replacedSince(since);
            if (old.isPresent()) {
                note("the history begins anew with each " + backup.endOf(old.get())
                        + ". The earlier changes belong to cluster " + old.get() + ", and are not listed");
            }
        } catch (IOException e) {
            // The changes may still be readable.
            note("cannot tell whether a restore has ended an earlier history: " + FileErrors.describe(e));
        }
    }

    private boolean hasAnyKey(KeySpace etcd) throws IOException {
        for (KeySelection.Range range : selection.ranges()) {
            if (etcd.hasAny(
                    ByteString.fromArray(range.first().toBytes()),
                    ByteString.fromArray(range.end().toBytes()))) {
                return true;
            }
        }
        return false;
    }

    private boolean hasLongerKey(KeySpace etcd) throws IOException {
        EtcdKey afterOwn = selection.ranges().getFirst().end();
        EtcdKey end = asPrefix.orElseThrow().ranges().getFirst().end();
        return etcd.hasAny(ByteString.fromArray(afterOwn.toBytes()), ByteString.fromArray(end.toBytes()));
    }

    /** Returns the last recorded revision. */
    private OptionalLong listRecorded(
            CurrentClusterBackup backup, Optional<KeySpace> etcd, KeyChangeReader log, Instant since)
            throws IOException {
        Optional<ChangeFileName> first = backup.changes().first();
        if (first.isEmpty()) {
            return OptionalLong.empty();
        }
        Instant now = Threads.wallClock();
        Optional<Long> present = etcd.isPresent() ? Optional.of(etcd.get().revision()) : Optional.empty();
        RevisionAtTimeFinder finder = backup.all().finder(backup.history(), now, present);
        long start = start(finder, since, first.get().first() - 1);
        backup.changes()
                .suspectBetween(start, Long.MAX_VALUE)
                .forEach(mark -> note(SnapshotProvenance.describeSuspect(mark)));
        return OptionalLong.of(log.readRecorded(
                start, Long.MAX_VALUE, present.stream().mapToLong(it -> it).findAny()));
    }

    /** The revision after which the list begins. People look here after a refusal, so an unproven time only makes it begin earlier. */
    private long start(RevisionAtTimeFinder finder, Instant since, long earliest) {
        long start;
        String said = "changes since " + since + "; --since goes further back";
        try {
            start = finder.prove(since.minusMillis(1), Duration.ZERO, this::note)
                    .revision()
                    .orElseThrow();
        } catch (RevisionAtTimeFinder.Unproven e) {
            start = e.before();
            said = "changes after revision " + start + ", the last that is proven to be before " + since
                    + "; --since goes further back";
        }
        note(start > earliest ? said : "the recorded changes begin after revision " + earliest);
        return Math.max(start, earliest);
    }

    private void add(KeyChange change, Optional<Instant> at) {
        listener.seen(change, at);
        EtcdKey key = EtcdKey.of(change.key().toArrayUnsafe());
        if (!selection.contains(key)) {
            foundLongerKey = foundLongerKey
                    || (!foundAny && asPrefix.filter(it -> it.contains(key)).isPresent());
            return;
        }
        foundAny = true;
        if (change.isDeletion()) {
            summarizer.add(KeyHistoryEntry.ofDeletion(change.revision(), at, key));
        } else {
            Optional<String> text = showsValues
                    ? Optional.of(TerminalEscaper.ofValue(change.value().toArrayUnsafe()))
                    : Optional.empty();
            KeyHistoryEntry.Value value = new KeyHistoryEntry.Value(
                    change.version() == 1, change.value().size(), change.lease() != 0, text);
            summarizer.add(KeyHistoryEntry.ofWrite(change.revision(), at, key, value));
        }
    }

    private void note(String text) {
        summarizer.flush();
        listener.note(text);
    }
}
