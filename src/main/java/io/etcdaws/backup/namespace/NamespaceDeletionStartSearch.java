package io.etcdaws.backup.namespace;

import io.etcdaws.backup.rules.deletion.ChangeTimestamp;
import io.etcdaws.backup.rules.deletion.KubernetesObjectChange;
import io.etcdaws.backup.rules.deletion.NamespaceDeletionStart;
import io.etcdaws.backup.rules.deletion.NamespaceDeletionStartTracker;
import io.etcdaws.backup.rules.namespace.KubernetesObject;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import io.etcdaws.backup.undo.KeyChangeReader;
import io.etcdaws.backup.undo.KeysAtRevision;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reads the changes around a revision, to find how the next deletion of a namespace began. */
record NamespaceDeletionStartSearch(NamespaceKeys namespace, KeysAtRevision.Reader sources) {
    private static final long WINDOW_REVISIONS = KeyChangeReader.MOST_REVISIONS_FROM_ETCD;

    /**
     * What the changes show.
     *
     * @param start empty if the namespace was not deleted soon after the revision, or if those changes are missing
     * @param gap why earlier steps may be unknown
     */
    record Found(Optional<NamespaceDeletionStart> start, Optional<String> gap) {
        List<String> warnings(NamespaceKeys namespace, long revision) {
            return start.map(it -> it.warnings(namespace, revision)).orElse(List.of());
        }
    }

    /** Looks for the namespace's own first step after one revision, and up to another one. */
    Found find(long revision, long last) throws IOException {
        for (long span = WINDOW_REVISIONS; ; span *= 2) {
            long after = Math.max(KeyChangeReader.EMPTY_REVISION, revision - span);
            Window window = new Window(namespace, revision, last);
            KeyChangeReader log = new KeyChangeReader(sources.backup(), sources.scratch(), window);
            long recorded = log.readRecorded(after, last);
            if (window.start.isEmpty() && recorded < last) {
                log.readFromEtcd(sources.etcd(), recorded);
            }
            if (window.start.isEmpty()
                    || window.gap.isPresent()
                    || after == KeyChangeReader.EMPTY_REVISION
                    || !window.mayLackEarlierMark()) {
                boolean gapMatters = window.gap.isPresent() && !window.showsPauseBefore();
                return new Found(window.start, gapMatters ? window.gap : Optional.empty());
            }
        }
    }

    private static final class Window implements KeyChangeReader.Listener {
        private final NamespaceKeys namespace;
        private final long revision;
        private final long last;
        private NamespaceDeletionStartTracker steps = new NamespaceDeletionStartTracker();
        private Optional<NamespaceDeletionStart> start = Optional.empty();
        private Optional<String> gap = Optional.empty();

        /** The first change after the last gap. */
        private Optional<ChangeTimestamp> oldest = Optional.empty();

        Window(NamespaceKeys namespace, long revision, long last) {
            this.namespace = namespace;
            this.revision = revision;
            this.last = last;
        }

        @Override
        public void changed(KeyChange change, Optional<Instant> at) {
            if (start.isPresent() || change.revision() > last) {
                return;
            }
            oldest = oldest.or(() -> Optional.of(new ChangeTimestamp(change.revision(), at)));
            if (namespace.contains(EtcdKey.of(change.key().toArrayUnsafe()))) {
                KubernetesObjectDecoder.changeOf(change, at).ifPresent(this::add);
            }
        }

        private void add(KubernetesObjectChange change) {
            boolean deletesNamespace = change.key().equals(namespace.own())
                    && change.written().map(KubernetesObject::isTerminating).orElse(true);
            if (deletesNamespace && change.timestamp().revision() > revision) {
                start = Optional.of(steps.before(change.timestamp()));
            } else {
                steps.add(change);
            }
        }

        @Override
        public void missing(String why) {
            if (start.isEmpty()) {
                steps = new NamespaceDeletionStartTracker();
                oldest = Optional.empty();
                gap = Optional.of(why);
            }
        }

        boolean mayLackEarlierMark() {
            return NamespaceDeletionStartTracker.mayTerminateUntil(
                    oldest.orElseThrow(), start.orElseThrow().first());
        }

        /** Whether it reaches back beyond the usual pause between two steps. */
        boolean showsPauseBefore() {
            return start.isPresent()
                    && !oldest.orElseThrow().isSoonFollowedBy(start.get().first());
        }
    }
}
