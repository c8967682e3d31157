package io.etcdaws.backup.rules.deletion;

import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import io.etcdaws.model.advice.Fix;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * How the deletion of a namespace began.
 *
 * @param first its first step, which is the namespace's own if no object went just before
 * @param deleted the objects that went just before the namespace, each with its first step. Those before {@code first} were followed by
 *     a new object, which an earlier revision would lack
 * @param changed the objects that were written between the first step and the namespace's own, each with its last write
 */
public record NamespaceDeletionStart(
        ChangeTimestamp first, Map<KubernetesObjectKey, Long> deleted, Map<KubernetesObjectKey, Long> changed) {
    private static final int MOST_NAMED = 5;

    /** Says what an undo to this revision misses. A revision long before the deletion is the operator's choice, and gets no warning. */
    public List<String> warnings(NamespaceKeys namespace, long revision) {
        List<String> warnings = new ArrayList<>();
        List<Map.Entry<KubernetesObjectKey, Long>> gone = deleted.entrySet().stream()
                .filter(it -> it.getValue() <= revision)
                .toList();
        if (!gone.isEmpty()) {
            long before = gone.stream().mapToLong(Map.Entry::getValue).min().orElseThrow() - 1;
            warnings.add(Fix.of(
                            "these objects were deleted just before the namespace, and revision " + revision
                                    + " lacks them: " + names(gone)
                                    + ". To see the plan that brings them back, too, run",
                            namespace.undoCommand(before).asDryRun())
                    .toString());
        }
        List<Map.Entry<KubernetesObjectKey, Long>> newer = changed.entrySet().stream()
                .filter(it -> it.getValue() > revision)
                .toList();
        if (!newer.isEmpty() && revision >= first.revision() - 1) {
            warnings.add("these objects were written while the deletion began, and come back without that write: "
                    + names(newer) + ".");
        }
        return warnings;
    }

    private static String names(List<Map.Entry<KubernetesObjectKey, Long>> objects) {
        return objects.stream()
                        .sorted(Map.Entry.comparingByValue())
                        .limit(MOST_NAMED)
                        .map(it -> it.getKey().toString())
                        .collect(Collectors.joining(", "))
                + (objects.size() > MOST_NAMED ? ", and more" : "");
    }
}
