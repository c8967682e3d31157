package io.etcdaws.backup.namespace;

import io.etcdaws.backup.rules.deletion.Beginning;
import io.etcdaws.backup.rules.deletion.FirstSteps;
import io.etcdaws.backup.rules.deletion.ObjectChange;
import io.etcdaws.backup.rules.deletion.Stamp;
import io.etcdaws.backup.rules.namespace.KubeObject;
import io.etcdaws.backup.rules.namespace.Namespace;
import io.etcdaws.backup.rules.undo.Key;
import io.etcdaws.backup.undo.ChangeLog;
import io.etcdaws.backup.undo.Past;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reads the changes around a revision, to find how the next deletion of a namespace began. */
record BeginningSearch(Namespace namespace, Past.Reader sources) {
    private static final long WINDOW_REVISIONS = ChangeLog.MOST_REVISIONS_FROM_ETCD;

    /**
     * What the changes show.
     *
     * @param beginning empty if the namespace was not deleted soon after the revision, or if those changes are missing
     * @param gap why earlier steps may be unknown
     */
    record Found(Optional<Beginning> beginning, Optional<String> gap) {
        List<String> warnings(Namespace namespace, long revision) {
            return beginning.map(it -> it.warnings(namespace, revision)).orElse(List.of());
        }
    }

    /** Looks for the namespace's own first step after one revision, and up to another one. */
    Found find(long revision, long last) throws IOException {
        for (long span = WINDOW_REVISIONS; ; span *= 2) {
            long after = Math.max(ChangeLog.EMPTY_REVISION, revision - span);
            Window window = new Window(namespace, revision, last);
            ChangeLog log = new ChangeLog(sources.backup(), sources.scratch(), window);
            long recorded = log.readRecorded(after, last);
            if (window.beginning.isEmpty() && recorded < last) {
                log.readFromEtcd(sources.etcd(), recorded);
            }
            if (window.beginning.isEmpty()
                    || window.gap.isPresent()
                    || after == ChangeLog.EMPTY_REVISION
                    || !window.mayLackEarlierMark()) {
                boolean gapMatters = window.gap.isPresent() && !window.showsPauseBefore();
                return new Found(window.beginning, gapMatters ? window.gap : Optional.empty());
            }
        }
    }

    private static final class Window implements ChangeLog.Listener {
        private final Namespace namespace;
        private final long revision;
        private final long last;
        private FirstSteps steps = new FirstSteps();
        private Optional<Beginning> beginning = Optional.empty();
        private Optional<String> gap = Optional.empty();

        /** The first change after the last gap. */
        private Optional<Stamp> oldest = Optional.empty();

        Window(Namespace namespace, long revision, long last) {
            this.namespace = namespace;
            this.revision = revision;
            this.last = last;
        }

        @Override
        public void changed(KeyChange change, Optional<Instant> at) {
            if (beginning.isPresent() || change.revision() > last) {
                return;
            }
            oldest = oldest.or(() -> Optional.of(new Stamp(change.revision(), at)));
            if (namespace.contains(Key.of(change.key().toArrayUnsafe()))) {
                ObjectDecoder.changeOf(change, at).ifPresent(this::add);
            }
        }

        private void add(ObjectChange change) {
            boolean deletesNamespace = change.key().equals(namespace.own())
                    && change.written().map(KubeObject::isTerminating).orElse(true);
            if (deletesNamespace && change.stamp().revision() > revision) {
                beginning = Optional.of(steps.before(change.stamp()));
            } else {
                steps.add(change);
            }
        }

        @Override
        public void missing(String why) {
            if (beginning.isEmpty()) {
                steps = new FirstSteps();
                oldest = Optional.empty();
                gap = Optional.of(why);
            }
        }

        boolean mayLackEarlierMark() {
            return FirstSteps.mayTerminateUntil(
                    oldest.orElseThrow(), beginning.orElseThrow().first());
        }

        /** Whether it reaches back beyond the usual pause between two steps. */
        boolean showsPauseBefore() {
            return beginning.isPresent()
                    && !oldest.orElseThrow().isSoonFollowedBy(beginning.get().first());
        }
    }
}
