package io.etcdaws.backup.namespace;

import io.etcdaws.backup.rules.namespace.CollectorBacklog;
import io.etcdaws.backup.rules.namespace.KubeObject;
import io.etcdaws.backup.rules.namespace.Namespace;
import io.etcdaws.backup.rules.namespace.NamespacePlan;
import io.etcdaws.backup.rules.namespace.NamespaceRefusal;
import io.etcdaws.backup.rules.namespace.ObjectKey;
import io.etcdaws.backup.undo.Past;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.CommandFailed;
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

/**
 * How a namespace differs from what it was.
 *
 * @param changed the objects that exist with another value
 * @param collectorIdleAt see {@link CollectorBacklog}
 */
public record NamespaceDifference(
        PastNamespace past, NamespacePlan plan, List<ObjectKey> changed, Instant collectorIdleAt) {
    /** Changes nothing. Without a revision, it takes the one before the last deletion began. */
    public static NamespaceDifference find(Namespace namespace, Optional<Long> revision, Past.Reader sources)
            throws IOException, CommandFailed {
        Optional<Problem> refusal = NamespaceRefusal.ofPresent(namespace, readOwn(namespace, sources.etcd()));
        if (refusal.isPresent()) {
            throw new CommandFailed(ExitCode.REFUSED, refusal.get());
        }
        PastNamespace past = revision.isPresent()
                ? new PastNamespace(namespace, revision.get(), sources)
                : beforeDeletion(namespace, sources);
        past.requirePossible(readOwn(namespace, sources.etcd()));
        Instant idleAt =
                CollectorBacklog.end(past.objects(), new DeletionSearch(namespace, sources).recentRemovals(past));
        NamespaceDifference difference = compare(past, idleAt, sources.etcd());
        for (NamespacePlan.Omission omission : difference.plan.omissions()) {
            if (omission.key().equals(namespace.own())) {
                throw new CommandFailed(
                        ExitCode.REFUSED,
                        namespace + " cannot come back (" + omission.detail() + "). Such objects stay away, because "
                                + omission.obstacle().explanation());
            }
        }
        return difference;
    }

    static Optional<KubeObject> readOwn(Namespace namespace, KeySpace etcd) throws IOException {
        List<KeyChange> found = new ArrayList<>();
        Past.readRanges(etcd, List.of(namespace.own().siblings()), KeySpace.NOW, found::add);
        return found.stream().findAny().flatMap(ObjectDecoder::decode);
    }

    private static PastNamespace beforeDeletion(Namespace namespace, Past.Reader sources)
            throws IOException, CommandFailed {
        DeletionSearch.Found deletion = new DeletionSearch(namespace, sources).find();
        PastNamespace past = new PastNamespace(namespace, deletion.firstStep() - 1, sources);
        // A long deletion can begin before the changes that were searched.
        while (past.own().filter(KubeObject::isTerminating).isPresent()) {
            past = new PastNamespace(namespace, past.own().orElseThrow().revision() - 1, sources);
        }
        if (deletion.laterGap().isPresent()) {
            throw new CommandFailed(
                    ExitCode.REFUSED,
                    "a deletion of " + namespace + " began after revision " + past.revision()
                            + ", but it may not be the last one ("
                            + deletion.laterGap().get() + ")",
                    Fix.of("to undo this one, run", namespace.undoCommand(past.revision())));
        }
        return past;
    }

    private static NamespaceDifference compare(PastNamespace past, Instant collectorIdleAt, KeySpace etcd)
            throws IOException {
        Map<ObjectKey, KubeObject> now = new HashMap<>();
        Set<ObjectKey> same = new HashSet<>();
        Past.readRanges(etcd, past.namespace().ranges(), KeySpace.NOW, change -> {
            Optional<ObjectKey> key =
                    ObjectDecoder.keyOf(change).filter(it -> NamespacePlan.needs(past.namespace(), it));
            if (key.isPresent()) {
                now.put(key.get(), ObjectDecoder.decode(change).orElseThrow());
                if (past.valueOf(key.get()).filter(change.value()::equals).isPresent()) {
                    same.add(key.get());
                }
            }
        });
        NamespacePlan plan = new NamespacePlan(past.objects(), now);
        return new NamespaceDifference(
                past,
                plan,
                plan.existing().stream()
                        .map(KubeObject::key)
                        .filter(it -> !same.contains(it))
                        .toList(),
                collectorIdleAt);
    }
}
