package io.etcdaws.backup.namespace;

import io.etcdaws.backup.changes.RevisionAtTimeFinder;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.namespace.GarbageCollectorBacklog;
import io.etcdaws.backup.rules.namespace.KubernetesObject;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import io.etcdaws.backup.undo.KeyChangeReader;
import io.etcdaws.backup.undo.KeysAtRevision;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Searches the changes for the last deletion of a namespace. It reads the newest ones first, because a day of them is long. */
record NamespaceDeletionSearch(NamespaceKeys namespace, KeysAtRevision.Reader sources) {
    private static final long WINDOW_REVISIONS = KeyChangeReader.MOST_REVISIONS_FROM_ETCD;

    /**
     * The last deletion that the changes show.
     *
     * @param firstStep the revision of the earliest step of the namespace itself that was read
     * @param laterGap why a later deletion may be unknown
     */
    record Found(long firstStep, Optional<String> laterGap) {}

    Found find() throws IOException, CommandFailedException {
        long present = sources.etcd().revision();
        Optional<ChangeFileName> first =
                sources.backup().isPresent() ? sources.backup().get().changes().first() : Optional.empty();
        long earliest = first.map(it -> it.first() - 1)
                .orElse(Math.max(KeyChangeReader.EMPTY_REVISION, present - WINDOW_REVISIONS));
        long after = Math.max(earliest, present - WINDOW_REVISIONS);
        Window window = readNewest(after);
        if (window.gap.isPresent() && first.isPresent()) {
            // etcd may have compacted changes that the recorder is about to save.
            RevisionAtTimeFinder.awaitRecorded(sources.backup().orElseThrow().changes(), present, sources.progress());
            window = readNewest(after);
        }
        Optional<String> gap = window.gap;
        if (window.firstStep == 0 && after > earliest) {
            sources.progress().accept("searching older changes for the deletion of " + namespace);
        }
        for (; window.firstStep == 0 && after > earliest; after -= WINDOW_REVISIONS) {
            window = new Window(namespace);
            log(window).readRecorded(Math.max(earliest, after - WINDOW_REVISIONS), after);
            gap = gap.isPresent() ? gap : window.gap;
        }
        if (window.firstStep == 0) {
            throw new CommandFailedException(
                    ExitCode.REFUSED,
                    "found no deletion of " + namespace + " after revision " + earliest
                            + gap.map(it -> " (" + it + ")").orElse(""),
                    Fix.of(
                                    "check the name, or choose a moment with --at or --revision. To see revisions, run",
                                    EtcdAwsCommand.historyOfNamespace(namespace.name()))
                            .then("the list of the snapshots has older ones", EtcdAwsCommand.LIST_SNAPSHOTS));
        }
        return new Found(window.firstStep, gap);
    }

    /** The recent deletions of the namespace's objects. One without a recorded time may have happened just now. */
    Map<KubernetesObjectKey, GarbageCollectorBacklog.Removal> recentRemovals(NamespaceAtRevision past)
            throws IOException {
        return readNewest(Math.max(
                        past.revision(),
                        sources.etcd().revision()
                                - WINDOW_REVISIONS
                                - past.objects().size()))
                .removals;
    }

    private Window readNewest(long after) throws IOException {
        Window window = new Window(namespace);
        KeyChangeReader log = log(window);
        log.readFromEtcd(sources.etcd(), log.readRecorded(after, Long.MAX_VALUE));
        return window;
    }

    private KeyChangeReader log(Window window) {
        return new KeyChangeReader(sources.backup(), sources.scratch(), window);
    }

    /** Follows the namespace through some revisions. */
    private static final class Window implements KeyChangeReader.Listener {
        private final NamespaceKeys namespace;
        private final EtcdKey own;
        private final Map<KubernetesObjectKey, GarbageCollectorBacklog.Removal> removals = new HashMap<>();
        private long firstStep;
        private boolean terminating;
        private Optional<String> gap = Optional.empty();

        Window(NamespaceKeys namespace) {
            this.namespace = namespace;
            this.own = namespace.own().key();
        }

        @Override
        public void changed(KeyChange change, Optional<Instant> at) {
            EtcdKey key = EtcdKey.of(change.key().toArrayUnsafe());
            if (change.isDeletion() && namespace.contains(key)) {
                removals.put(
                        KubernetesObjectKey.of(key).orElseThrow(),
                        new GarbageCollectorBacklog.Removal(
                                change.revision(),
                                at.filter(Threads.wallClock()::isAfter).orElseGet(Threads::wallClock)));
            }
            if (!key.equals(own)) {
                return;
            }
            boolean marked = KubernetesObjectDecoder.decode(change)
                    .filter(KubernetesObject::isTerminating)
                    .isPresent();
            if (!terminating && (marked || change.isDeletion())) {
                firstStep = change.revision();
                gap = Optional.empty();
            }
            terminating = marked;
        }

        @Override
        public void missing(String why) {
            gap = Optional.of(why);
        }
    }
}
