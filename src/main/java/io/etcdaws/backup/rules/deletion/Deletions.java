package io.etcdaws.backup.rules.deletion;

import io.etcdaws.backup.rules.namespace.KubeObject;
import io.etcdaws.backup.rules.namespace.Namespace;
import io.etcdaws.backup.rules.namespace.ObjectKey;
import io.etcdaws.backup.rules.undo.Key;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.undo.Selection;
import io.etcdaws.backup.rules.undo.UndoCall;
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
 * event of its own, from its {@link FirstSteps} until its key is gone. Keys that expire do not count, because no undo brings them back.
 */
public final class Deletions {
    private static final int MOST_OPEN = 8;
    private static final Comparator<Deletion> BY_SIZE =
            Comparator.comparingLong(Deletion::count).thenComparingLong(Deletion::lastRevision);

    /**
     * How to undo a deletion.
     *
     * @param isExact whether the command is known to leave out the other keys that have changed since
     */
    public record Advice(Deletion deletion, UndoCall command, boolean isExact) {}

    private final KeySet listed;
    private final RecentKeys recent = new RecentKeys();
    private final List<Deletion> open = new ArrayList<>();
    private final Map<Namespace, Deletion> terminating = new HashMap<>();
    private final Map<Namespace, FirstSteps> firstSteps = new HashMap<>();

    /** Their first steps are not in the history. */
    private final List<Deletion> begunEarlier = new ArrayList<>();

    private Optional<Deletion> largest = Optional.empty();

    // The deletions of the latest revision, and when any of their keys was last created or written.
    private Optional<Deletion> step = Optional.empty();
    private long stepCreated;
    private long stepWritten;

    public Deletions(KeySet listed) {
        this.listed = listed;
    }

    /** Whether it must be told the changes of this key. Any object can be the first step in the deletion of a listed namespace. */
    public boolean follows(Key key) {
        return listed.contains(key)
                || (listed instanceof Selection
                        && ObjectKey.of(key).flatMap(ObjectKey::home).isPresent());
    }

    private static Optional<Namespace> namespaceAt(Key key) {
        return ObjectKey.of(key).filter(it -> it.is(ObjectKey.NAMESPACES)).flatMap(ObjectKey::home);
    }

    /** The object is empty for a key that is not of Kubernetes. */
    public void written(Stamp stamp, Key key, boolean created, boolean leased, Optional<KubeObject> object) {
        long revision = stamp.revision();
        KubeObject.Life life =
                leased ? KubeObject.Life.EXPIRING : object.map(KubeObject::life).orElse(KubeObject.Life.ACTIVE);
        namespaceAt(key).ifPresent(namespace -> follow(namespace, stamp, life));
        object.ifPresent(it -> noteStep(new ObjectChange(stamp, it.key(), object, created)));
        if (listed.contains(key)) {
            RecentKeys.Trace before = recent.of(key);
            long creation = created ? revision : before.created();
            recent.put(
                    key,
                    life.isTerminating()
                            ? new RecentKeys.Trace(
                                    creation,
                                    before.written(),
                                    before.marked() == 0 ? revision : before.marked(),
                                    revision,
                                    false)
                            : new RecentKeys.Trace(creation, revision, 0, revision, life == KubeObject.Life.EXPIRING));
        }
    }

    private void follow(Namespace namespace, Stamp stamp, KubeObject.Life life) {
        if (!life.isTerminating()) {
            endNamespace(namespace);
        } else if (!terminating.containsKey(namespace)) {
            Deletion deletion = begin(namespace, stamp);
            terminating.put(namespace, deletion);
            if (life == KubeObject.Life.EMPTYING) {
                begunEarlier.add(deletion);
            }
        }
    }

    /** It includes the objects that went just before, so that their deletion is never the larger one. */
    private Deletion begin(Namespace namespace, Stamp own) {
        long first = Optional.ofNullable(firstSteps.remove(namespace))
                .map(it -> it.before(own).first())
                .orElse(own)
                .revision();
        Deletion deletion = new Deletion(first, Optional.empty(), Optional.of(namespace));
        if (first < own.revision()) {
            recent.deletedSince(first).stream()
                    .filter(namespace::contains)
                    .forEach(key -> deletion.add(key, first, own.revision()));
        }
        return deletion;
    }

    private void noteStep(ObjectChange change) {
        Optional<Namespace> home = change.key().home().filter(it -> !terminating.containsKey(it));
        boolean deletes = change.written().map(KubeObject::isTerminating).orElse(true);
        if (deletes && home.filter(it -> !firstSteps.containsKey(it)).isPresent()) {
            firstSteps.values().removeIf(it -> it.isIdleAt(change.stamp()));
            firstSteps.put(home.get(), new FirstSteps());
        }
        home.map(firstSteps::get).ifPresent(it -> it.add(change));
    }

    public void deleted(Stamp stamp, Key key) {
        long revision = stamp.revision();
        Optional<Instant> at = stamp.at();
        Optional<ObjectKey> object = ObjectKey.of(key);
        object.ifPresent(it -> noteStep(new ObjectChange(stamp, it, Optional.empty(), false)));
        RecentKeys.Trace before = recent.of(key);
        // An event of Kubernetes has usually got its lease before the history begins.
        if (listed.contains(key)
                && !before.leased()
                && object.filter(it -> it.is(ObjectKey.EVENTS)).isEmpty()) {
            object.flatMap(ObjectKey::home)
                    .map(terminating::get)
                    .ifPresentOrElse(it -> it.add(key, revision, revision), () -> addToStep(revision, at, key, before));
            recent.put(key, new RecentKeys.Trace(0, 0, 0, revision, false));
        }
        namespaceAt(key).ifPresent(this::endNamespace);
    }

    private void endNamespace(Namespace namespace) {
        Optional.ofNullable(terminating.remove(namespace)).ifPresent(this::consider);
    }

    private void addToStep(long revision, Optional<Instant> at, Key key, RecentKeys.Trace before) {
        if (step.filter(it -> it.lastRevision() == revision).isEmpty()) {
            step.ifPresent(this::join);
            step = Optional.of(new Deletion(revision, at, Optional.empty()));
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
    private void join(Deletion next) {
        long needed = next.count() == 1 && next.isDated() ? stepCreated : stepWritten;
        open.removeIf(it -> !it.isSoonFollowedBy(next));
        Optional<Deletion> earlier =
                open.stream().filter(it -> needed < it.firstRevision()).max(Comparator.comparingLong(Deletion::count));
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
    private void consider(Deletion deletion) {
        Comparator<Deletion> order = Comparator.comparing(
                        (Deletion it) -> it.namespace().filter(listed::equals).isPresent())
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

    private Advice advise(Deletion deletion) {
        long before = deletion.firstRevision() - 1;
        if (deletion.namespace().isPresent()) {
            Namespace namespace = deletion.namespace().get();
            return new Advice(
                    deletion,
                    begunEarlier.contains(deletion) ? namespace.undoCommand() : namespace.undoCommand(before),
                    true);
        }
        if (listed instanceof Namespace namespace) {
            return new Advice(deletion, namespace.undoCommand(before), false);
        }
        Selection selection = (Selection) listed;
        Optional<Selection> exact = deletion.keys()
                .flatMap(keys -> recent.changedSince(deletion.firstRevision())
                        .flatMap(changed -> new Cover(selection, keys, changed).find()));
        return new Advice(
                deletion,
                exact.orElseGet(() -> Cover.roughly(selection, deletion.shared()))
                        .undoCommand(before, false),
                exact.isPresent());
    }
}
