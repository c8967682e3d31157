package io.etcdaws.backup.namespace;

import io.etcdaws.backup.rules.namespace.CollectorBacklog;
import io.etcdaws.backup.rules.namespace.CollectorState;
import io.etcdaws.backup.rules.namespace.KubeObject;
import io.etcdaws.backup.rules.namespace.Namespace;
import io.etcdaws.backup.rules.namespace.NamespacePlan;
import io.etcdaws.backup.rules.namespace.NamespaceRefusal;
import io.etcdaws.backup.rules.namespace.ObjectKey;
import io.etcdaws.backup.undo.ChangeLog;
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
import java.util.stream.Stream;

/**
 * How a namespace differs from what it was.
 *
 * @param changed the objects that exist with another value
 * @param warnings what the operator must know about the revision and the volumes
 * @param collectorIdleAt an estimate; present only if the garbage collector matters and cannot be asked
 */
public record NamespaceDifference(
        PastNamespace past,
        NamespacePlan plan,
        List<ObjectKey> changed,
        List<String> warnings,
        Optional<Instant> collectorIdleAt) {
    private record Chosen(PastNamespace past, List<String> warnings) {}

    /** Changes nothing. Without a revision, it takes the one before the last deletion began. */
    public static NamespaceDifference find(Namespace namespace, Optional<Long> revision, Past.Reader sources)
            throws IOException, CommandFailed {
        Optional<Problem> refusal = NamespaceRefusal.ofPresent(namespace, readOwn(namespace, sources.etcd()));
        if (refusal.isPresent()) {
            throw new CommandFailed(ExitCode.REFUSED, refusal.get());
        }
        Chosen chosen =
                revision.isPresent() ? at(revision.get(), namespace, sources) : beforeDeletion(namespace, sources);
        chosen.past.requirePossible(readOwn(namespace, sources.etcd()));
        NamespaceDifference difference = compare(chosen.past, chosen.warnings, sources);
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

    /** The warnings, and those that help only before the first write. */
    public List<String> warningsOfPlan() {
        return Stream.concat(warnings.stream(), collectorIdleAt.map(any -> CollectorState.NOT_ASKED_WARNING).stream())
                .toList();
    }

    static Optional<KubeObject> readOwn(Namespace namespace, KeySpace etcd) throws IOException {
        List<KeyChange> found = new ArrayList<>();
        Past.readRanges(etcd, List.of(namespace.own().siblings()), KeySpace.NOW, found::add);
        return found.stream().findAny().flatMap(ObjectDecoder::decode);
    }

    private static Chosen at(long revision, Namespace namespace, Past.Reader sources)
            throws IOException, CommandFailed {
        PastNamespace past = new PastNamespace(namespace, revision, sources);
        BeginningSearch.Found found =
                new BeginningSearch(namespace, sources).find(revision, revision + ChangeLog.MOST_REVISIONS_FROM_ETCD);
        return new Chosen(past, found.warnings(namespace, revision));
    }

    private static Chosen beforeDeletion(Namespace namespace, Past.Reader sources) throws IOException, CommandFailed {
        DeletionSearch.Found deletion = new DeletionSearch(namespace, sources).find();
        PastNamespace past = new PastNamespace(namespace, deletion.firstStep() - 1, sources);
        // A long deletion can begin before the changes that were searched.
        while (past.own().filter(KubeObject::isTerminating).isPresent()) {
            past = new PastNamespace(namespace, past.own().orElseThrow().revision() - 1, sources);
        }
        BeginningSearch.Found found =
                new BeginningSearch(namespace, sources).find(past.revision(), past.revision() + 1);
        long revision = found.beginning().map(it -> it.first().revision() - 1).orElse(past.revision());
        if (deletion.laterGap().isPresent()) {
            throw new CommandFailed(
                    ExitCode.REFUSED,
                    "a deletion of " + namespace + " began after revision " + revision
                            + ", but it may not be the last one ("
                            + deletion.laterGap().get() + ")",
                    Fix.of("to undo this one, run", namespace.undoCommand(revision)));
        }
        List<String> warnings = new ArrayList<>(found.warnings(namespace, revision));
        found.gap()
                .ifPresent(gap -> warnings.add("objects that were deleted just before revision " + revision
                        + " would stay away (" + gap + ")."));
        return new Chosen(
                revision == past.revision() ? past : new PastNamespace(namespace, revision, sources), warnings);
    }

    private static NamespaceDifference compare(PastNamespace past, List<String> warnings, Past.Reader sources)
            throws IOException {
        Map<ObjectKey, KubeObject> now = new HashMap<>();
        Set<ObjectKey> same = new HashSet<>();
        Past.readRanges(sources.etcd(), past.namespace().ranges(), KeySpace.NOW, change -> {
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
                Stream.concat(plan.warnings().stream(), warnings.stream()).toList(),
                estimateCollector(past, plan, sources));
    }

    private static Optional<Instant> estimateCollector(PastNamespace past, NamespacePlan plan, Past.Reader sources)
            throws IOException {
        if (!CollectorState.mattersFor(plan.expected()) || CollectorProbe.canAsk(sources.etcd())) {
            return Optional.empty();
        }
        return Optional.of(CollectorBacklog.end(
                past.objects(), new DeletionSearch(past.namespace(), sources).recentRemovals(past)));
    }
}
