package io.etcdaws.backup.namespace;

import io.etcdaws.backup.rules.namespace.GarbageCollectorBacklog;
import io.etcdaws.backup.rules.namespace.GarbageCollectorState;
import io.etcdaws.backup.rules.namespace.KubernetesObject;
import io.etcdaws.backup.rules.namespace.NamespaceObjectSelection;
import io.etcdaws.backup.rules.namespace.NamespaceUndoPreconditions;
import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import io.etcdaws.backup.undo.KeyChangeReader;
import io.etcdaws.backup.undo.KeysAtRevision;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.KeySpace;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * How a namespace differs from what it was.
 *
 * @param changed the objects that exist with another value
 * @param warnings what the operator must know about the revision and the volumes
 * @param collectorIdleAt an estimate; present only if the garbage collector matters and cannot be asked
 */
public record NamespaceDifference(
        NamespaceAtRevision past,
        NamespaceObjectSelection plan,
        List<KubernetesObjectKey> changed,
        List<String> warnings,
        Optional<Instant> collectorIdleAt) {
    private record Chosen(NamespaceAtRevision past, List<String> warnings) {}

    /** Changes nothing. Without a revision, it takes the one before the last deletion began. */
    public static NamespaceDifference find(
            NamespaceKeys namespace, Optional<Long> revision, KeysAtRevision.Reader sources)
            throws IOException, CommandFailedException {
        Optional<Problem> refusal = NamespaceUndoPreconditions.ofPresent(namespace, readOwn(namespace, sources.etcd()));
        if (refusal.isPresent()) {
            throw new CommandFailedException(ExitCode.REFUSED, refusal.get());
        }
        Chosen chosen =
                revision.isPresent() ? at(revision.get(), namespace, sources) : beforeDeletion(namespace, sources);
        chosen.past.requirePossible(readOwn(namespace, sources.etcd()));
        NamespaceDifference difference = compare(chosen.past, chosen.warnings, sources);
        for (NamespaceObjectSelection.Omission omission : difference.plan.omissions()) {
            if (omission.key().equals(namespace.own())) {
                throw new CommandFailedException(
                        ExitCode.REFUSED,
                        namespace + " cannot come back (" + omission.detail() + "). Such objects stay away, because "
                                + omission.obstacle().explanation());
            }
        }
        return difference;
    }

    /** The warnings, and those that help only before the first write. */
    public List<String> warningsOfPlan() {
        return Stream.concat(
                        warnings.stream(), collectorIdleAt.map(_ -> GarbageCollectorState.NOT_ASKED_WARNING).stream())
                .toList();
    }

    static Optional<KubernetesObject> readOwn(NamespaceKeys namespace, KeySpace etcd) throws IOException {
        List<KeyChange> found = new ArrayList<>();
        KeysAtRevision.readRanges(etcd, List.of(namespace.own().siblings()), KeySpace.NOW, found::add);
        return found.stream().findAny().flatMap(KubernetesObjectDecoder::decode);
    }

    private static Chosen at(long revision, NamespaceKeys namespace, KeysAtRevision.Reader sources)
            throws IOException, CommandFailedException {
        NamespaceAtRevision past = new NamespaceAtRevision(namespace, revision, sources);
        NamespaceDeletionStartSearch.Found found = new NamespaceDeletionStartSearch(namespace, sources)
                .find(revision, revision + KeyChangeReader.MOST_REVISIONS_FROM_ETCD);
        return new Chosen(past, found.warnings(namespace, revision));
    }

    private static Chosen beforeDeletion(NamespaceKeys namespace, KeysAtRevision.Reader sources)
            throws IOException, CommandFailedException {
        NamespaceDeletionSearch.Found deletion = new NamespaceDeletionSearch(namespace, sources).find();
        NamespaceAtRevision past = new NamespaceAtRevision(namespace, deletion.firstStep() - 1, sources);
        // A long deletion can begin before the changes that were searched.
        while (past.own().filter(KubernetesObject::isTerminating).isPresent()) {
            past = new NamespaceAtRevision(namespace, past.own().orElseThrow().revision() - 1, sources);
        }
        NamespaceDeletionStartSearch.Found found =
                new NamespaceDeletionStartSearch(namespace, sources).find(past.revision(), past.revision() + 1);
        long revision = found.start().map(it -> it.first().revision() - 1).orElse(past.revision());
        if (deletion.laterGap().isPresent()) {
            throw new CommandFailedException(
                    ExitCode.REFUSED,
                    "a deletion of " + namespace + " began after revision " + revision
                            + ", but there can be a later one ("
                            + deletion.laterGap().get() + ")",
                    Fix.of("to undo this one, run", namespace.undoCommand(revision)));
        }
        List<String> warnings = new ArrayList<>(found.warnings(namespace, revision));
        found.gap()
                .ifPresent(gap -> warnings.add("objects that were deleted just before revision " + revision
                        + " would stay away (" + gap + ")."));
        return new Chosen(
                revision == past.revision() ? past : new NamespaceAtRevision(namespace, revision, sources), warnings);
    }

    private static NamespaceDifference compare(
            NamespaceAtRevision past, List<String> warnings, KeysAtRevision.Reader sources) throws IOException {
        Map<KubernetesObjectKey, KubernetesObject> now = new HashMap<>();
        Set<KubernetesObjectKey> same = new HashSet<>();
        KeysAtRevision.readRanges(sources.etcd(), past.namespace().ranges(), KeySpace.NOW, change -> {
            Optional<KubernetesObjectKey> key = KubernetesObjectDecoder.keyOf(change)
                    .filter(it -> NamespaceObjectSelection.needs(past.namespace(), it));
            if (key.isPresent()) {
                now.put(key.get(), KubernetesObjectDecoder.decode(change).orElseThrow());
                if (past.valueOf(key.get()).filter(change.value()::equals).isPresent()) {
                    same.add(key.get());
                }
            }
        });
        NamespaceObjectSelection plan = new NamespaceObjectSelection(past.objects(), now);
        return new NamespaceDifference(
                past,
                plan,
                plan.existing().stream()
                        .map(KubernetesObject::key)
                        .filter(it -> !same.contains(it))
                        .toList(),
                Stream.concat(plan.warnings().stream(), warnings.stream()).toList(),
                estimateCollector(past, plan, sources));
    }

    private static Optional<Instant> estimateCollector(
            NamespaceAtRevision past, NamespaceObjectSelection plan, KeysAtRevision.Reader sources) throws IOException {
        if (!GarbageCollectorState.mattersFor(plan.expected()) || GarbageCollectorProbe.canAsk(sources.etcd())) {
            return Optional.empty();
        }
        return Optional.of(GarbageCollectorBacklog.end(
                past.objects(), new NamespaceDeletionSearch(past.namespace(), sources).recentRemovals(past)));
    }
}
