package io.etcdaws.backup.rules.namespace;

import io.etcdaws.backup.rules.undo.UndoCommandLine;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import java.util.List;
import java.util.Optional;

/**
 * What is known about Kubernetes' garbage collector. When an owner goes, the collector queues what it owned, and remembers that the owner
 * is gone. An object that comes back before its turn is then deleted, even if its owner is back, too.
 */
public enum GarbageCollectorState {
    /** No object can have an owner, so the collector deletes none. */
    IRRELEVANT,
    /** It has worked through all that it had queued when it was asked. */
    CAUGHT_UP,
    /** The lease of kube-controller-manager has expired. The next one begins with no queue and no memory. */
    STOPPED,
    /** It answers, but has not caught up in time. */
    BUSY,
    /** It does not answer, although kube-controller-manager holds its lease. */
    OFF_OR_HUNG,
    /** It does not answer, and no lease shows whether it is stopped or hangs. */
    SILENT,
    /** The API server may be unable to read a probe. */
    NOT_ASKED;

    private static final String CANNOT_ASK =
            "cannot ask the garbage collector, because namespace kube-system has no unencrypted lease";

    /** Announces {@link #NOT_ASKED} while the operator can still prevent a loss. */
    public static final String NOT_ASKED_WARNING = CANNOT_ASK
            + ". The undo can only estimate how long the collector is busy, and will exit with 7."
            + " Stop or restart kube-controller-manager before the undo, which empties the collector's queue.";

    public static boolean mattersFor(List<KubernetesObject> objects) {
        return objects.stream().anyMatch(it -> !it.isReadable() || !it.owners().isEmpty());
    }

    /** Whether the undo must write nothing more. The advice in {@link #doubt} leads to a state in which it can. */
    public boolean stopsUndo() {
        return this == BUSY || this == OFF_OR_HUNG;
    }

    /** Why the collector may still delete restored objects; empty if it will not. */
    public Optional<Problem> doubt(UndoCommandLine again) {
        return switch (this) {
            case IRRELEVANT, CAUGHT_UP, STOPPED -> Optional.empty();
            case BUSY ->
                Optional.of(new Problem(
                        "the garbage collector has not caught up, so it may delete restored objects",
                        Fix.of(
                                "wait, or restart kube-controller-manager, which empties the collector's queue. Then run",
                                again)));
            case OFF_OR_HUNG ->
                Optional.of(new Problem(
                        "the garbage collector does not answer, although kube-controller-manager holds its lease. The collector is"
                                + " turned off, still starts, or hangs",
                        Fix.of("stop kube-controller-manager on all nodes until the undo has ended. Then run", again)));
            case SILENT ->
                Optional.of(new Problem(
                        "the garbage collector does not answer, so it is not proven that the objects stay",
                        Fix.of(
                                "start kube-controller-manager, or restart it if it runs. Then check the objects with",
                                again)));
            case NOT_ASKED ->
                Optional.of(new Problem(
                        CANNOT_ASK + ". So no undo in this cluster can prove that the objects stay",
                        Fix.of(
                                "restart kube-controller-manager, which empties the collector's queue. Then bring back what is missing with",
                                again)));
        };
    }
}
