package io.etcdaws.backup.rules.deletion;

import io.etcdaws.backup.rules.namespace.KubernetesObject;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KeySelection;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import io.etcdaws.backup.rules.undo.UndoCommandLine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Joins the deletions of a history into events, and finds the largest one. Changes come in the order of their revisions.
 *
 * <p>Deletions that follow each other soon are one event, whatever is written between them. The deletion of a Kubernetes namespace is an
 * event of its own, from its first step (see {@link NamespaceDeletionStartTracker}) until its key is gone. Keys that expire do not count,
 * because no undo brings them back.
 */
public final class DeletionEventGrouper {
    private static final int MOST_OPEN = 8;
    private static final Comparator<DeletionEvent> BY_SIZE =
            Comparator.comparingLong(DeletionEvent::count).thenComparingLong(DeletionEvent::lastRevision);

    /**
     * How to undo a deletion.
     *
     * @param isExact whether the command is known to leave out the other keys that have changed since
     */
    public record Advice(DeletionEvent deletion, UndoCommandLine command, boolean isExact) {}

    private final KeySet listed;
    private final RecentKeyChangeCache recent = new RecentKeyChangeCache();
    private final List<DeletionEvent> open = new ArrayList<>();
    private final Map<NamespaceKeys, DeletionEvent> terminating = new HashMap<>();
    private final Map<NamespaceKeys, NamespaceDeletionStartTracker> tracker = new HashMap<>();

    /** Their first steps are not in the history. */
    private final List<DeletionEvent> begunEarlier = new ArrayList<>();

    private Optional<DeletionEvent> largest = Optional.empty();

    // The deletions of the latest revision, and when any of their keys was last created or written.
    private Optional<DeletionEvent> step = Optional.empty();
    private long stepCreated;
    private long stepWritten;

    public DeletionEventGrouper(KeySet listed) {
        this.listed = listed;
    }

    /** Whether it must be told the changes of this key. Any object can be the first step in the deletion of a listed namespace. */
    public boolean follows(EtcdKey key) {
        return listed.contains(key)
                || (listed instanceof KeySelection
                        && KubernetesObjectKey.of(key)
                                .flatMap(KubernetesObjectKey::home)
                                .isPresent());
    }

    private static Optional<NamespaceKeys> namespaceAt(EtcdKey key) {
        return KubernetesObjectKey.of(key)
                .filter(it -> it.is(KubernetesObjectKey.NAMESPACES))
                .flatMap(KubernetesObjectKey::home);
    }

    /** The object is empty for a key that is not of Kubernetes. */
    public void written(
            ChangeTimestamp timestamp,
            EtcdKey key,
            boolean created,
            boolean leased,
            Optional<KubernetesObject> object) {
        long revision = timestamp.revision();
        KubernetesObject.Life life = leased
                ? KubernetesObject.Life.EXPIRING
                : object.map(KubernetesObject::life).orElse(KubernetesObject.Life.ACTIVE);
        namespaceAt(key).ifPresent(namespace -> follow(namespace, timestamp, life));
        object.ifPresent(it -> noteStep(new KubernetesObjectChange(timestamp, it.key(), object, created)));
        if (listed.contains(key)) {
            RecentKeyChangeCache.Trace before = recent.of(key);
            long creation = created ? revision : before.created();
            recent.put(
                    key,
                    life.isTerminating()
                            ? new RecentKeyChangeCache.Trace(
                                    creation,
                                    before.written(),
                                    before.marked() == 0 ? revision : before.marked(),
                                    revision,
                                    false)
                            : new RecentKeyChangeCache.Trace(
                                    creation, revision, 0, revision, life == KubernetesObject.Life.EXPIRING));
        }
    }

    private void follow(NamespaceKeys namespace, ChangeTimestamp timestamp, KubernetesObject.Life life) {
        if (!life.isTerminating()) {
            endNamespace(namespace);
        } else if (!terminating.containsKey(namespace)) {
            DeletionEvent deletion = begin(namespace, timestamp);
            terminating.put(namespace, deletion);
            if (life == KubernetesObject.Life.EMPTYING) {
                begunEarlier.add(deletion);
            }
        }
    }

    /** It includes the objects that went just before, so that their deletion is never the larger one. */
    private DeletionEvent begin(NamespaceKeys namespace, ChangeTimestamp own) {
        long first = Optional.ofNullable(tracker.remove(namespace))
                .map(it -> it.before(own).first())
                .orElse(own)
                .revision();
        DeletionEvent deletion = new DeletionEvent(first, Optional.empty(), Optional.of(namespace));
        if (first < own.revision()) {
            recent.deletedSince(first).stream()
                    .filter(namespace::contains)
                    .forEach(key -> deletion.add(key, first, own.revision()));
        }
        return deletion;
    }

    private void noteStep(KubernetesObjectChange change) {
        Optional<NamespaceKeys> home = change.key().home().filter(it -> !terminating.containsKey(it));
        boolean deletes = change.written().map(KubernetesObject::isTerminating).orElse(true);
        if (deletes && home.filter(it -> !tracker.containsKey(it)).isPresent()) {
            tracker.values().removeIf(it -> it.isIdleAt(change.timestamp()));
            tracker.put(home.get(), new NamespaceDeletionStartTracker());
        }
        home.map(tracker::get).ifPresent(it -> it.add(change));
    }

    public void deleted(ChangeTimestamp timestamp, EtcdKey key) {
        long revision = timestamp.revision();
        Optional<Instant> at = timestamp.at();
        Optional<KubernetesObjectKey> object = KubernetesObjectKey.of(key);
        object.ifPresent(it -> noteStep(new KubernetesObjectChange(timestamp, it, Optional.empty(), false)));
        RecentKeyChangeCache.Trace before = recent.of(key);
        // An event of Kubernetes has usually got its lease before the history begins.
        if (listed.contains(key)
                && !before.leased()
                && object.filter(it -> it.is(KubernetesObjectKey.EVENTS)).isEmpty()) {
            object.flatMap(KubernetesObjectKey::home)
                    .map(terminating::get)
                    .ifPresentOrElse(it -> it.add(key, revision, revision), () -> addToStep(revision, at, key, before));
            recent.put(key, new RecentKeyChangeCache.Trace(0, 0, 0, revision, false));
        }
        namespaceAt(key).ifPresent(this::endNamespace);
    }

    private void endNamespace(NamespaceKeys namespace) {
        Optional.ofNullable(terminating.remove(namespace)).ifPresent(this::consider);
    }

    private void addToStep(long revision, Optional<Instant> at, EtcdKey key, RecentKeyChangeCache.Trace before) {
        if (step.filter(it -> it.lastRevision() == revision).isEmpty()) {
            step.ifPresent(this::join);
            step = Optional.of(new DeletionEvent(revision, at, Optional.empty()));
            stepCreated = 0;
            stepWritten = 0;
        }
        step.orElseThrow().add(key, before.marked() == 0 ? revision : before.marked(), revision);
        stepCreated = Math.max(stepCreated, before.created());
        stepWritten = Math.max(stepWritten, before.written());
    }

    /**
     * A step only joins an event whose undo brings back its keys with their last values. The exception is a client that deletes key after key
     * within seconds: a key may change before its turn.
     */
    private void join(DeletionEvent next) {
        long needed = next.count() == 1 && next.isDated() ? stepCreated : stepWritten;
        open.removeIf(it -> !it.isSoonFollowedBy(next));
        Optional<DeletionEvent> earlier = open.stream()
                .filter(it -> needed < it.firstRevision())
                .max(Comparator.comparingLong(DeletionEvent::count));
        if (earlier.isPresent()) {
            earlier.get().append(next);
        } else {
            if (open.size() == MOST_OPEN) {
                open.stream().min(BY_SIZE).ifPresent(open::remove);
            }
            open.add(next);
        }
        consider(earlier.orElse(next));
    }

    /** In the history of one namespace, no deletion is larger than that of the namespace itself. */
    private void consider(DeletionEvent deletion) {
        Comparator<DeletionEvent> order = Comparator.comparing((DeletionEvent it) ->
                        it.namespace().filter(listed::equals).isPresent())
                .thenComparing(BY_SIZE);
        largest = Stream.concat(largest.stream(), Stream.of(deletion))
                .filter(it -> it.count() > 0)
                .max(order);
    }

    /** Ends the history. The result is empty if nothing was deleted. */
    public Optional<Advice> end() {
        step.ifPresent(this::join);
        step = Optional.empty();
        terminating.values().forEach(this::consider);
        return largest.map(this::advise);
    }

    private Advice advise(DeletionEvent deletion) {
        long before = deletion.firstRevision() - 1;
        if (deletion.namespace().isPresent()) {
            NamespaceKeys namespace = deletion.namespace().get();
            return new Advice(
                    deletion,
                    begunEarlier.contains(deletion) ? namespace.undoCommand() : namespace.undoCommand(before),
                    true);
        }
        return switch (listed) {
            case NamespaceKeys namespace -> new Advice(deletion, namespace.undoCommand(before), false);
            case KeySelection selection -> adviceWithin(selection, deletion, before);
        };
    }

    private Advice adviceWithin(KeySelection selection, DeletionEvent deletion, long before) {
        Optional<KeySelection> exact = deletion.keys()
                .flatMap(keys -> recent.changedSince(deletion.firstRevision())
                        .flatMap(changed -> new DeletedKeyPrefixes(selection, keys, changed).find()));
        return new Advice(
                deletion,
                exact.orElseGet(() -> DeletedKeyPrefixes.roughly(selection, deletion.shared()))
                        .undoCommand(before, false),
                exact.isPresent());
    }
}
