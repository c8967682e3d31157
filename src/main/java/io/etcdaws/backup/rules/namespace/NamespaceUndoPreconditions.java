package io.etcdaws.backup.rules.namespace;

import io.etcdaws.backup.rules.undo.NamespaceKeys;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.Problem;
import java.util.Optional;

/** Decides whether a namespace can be brought back at all. Each refusal names the way out. */
public final class NamespaceUndoPreconditions {
    private NamespaceUndoPreconditions() {}

    /** Judges the namespace's own object as it is now. */
    public static Optional<Problem> ofPresent(NamespaceKeys namespace, Optional<KubernetesObject> now) {
        return now.filter(KubernetesObject::isTerminating)
                .map(_ -> new Problem(
                        "the deletion of " + namespace + " is still running, and would delete the objects again",
                        Fix.of(
                                        "repeat this command when it has ended",
                                        ExternalCommand.awaitDeletionOfNamespace(namespace.name()))
                                .then(
                                        "if it hangs, see what it waits for",
                                        ExternalCommand.describeNamespace(namespace.name()))));
    }

    /** Judges the namespace's own object at a revision, and now. */
    public static Optional<Problem> of(
            NamespaceKeys namespace, long revision, Optional<KubernetesObject> then, Optional<KubernetesObject> now) {
        if (then.isEmpty() || then.get().isTerminating()) {
            return Optional.of(new Problem(
                    namespace + (then.isEmpty() ? " did not exist" : " was already being deleted") + " at revision "
                            + revision,
                    Fix.of("for the moment before its last deletion, run", namespace.undoCommand())));
        }
        if (!then.get().isReadable()) {
            return Optional.of(Problem.of("cannot tell when the deletion of " + namespace + " began, because "
                    + namespace.own().key()
                    + " is encrypted or has an unknown format. See "
                    + ManualPage.UNDO.section("If namespaces are encrypted")));
        }
        return ofPresent(namespace, now)
                .or(() -> now.filter(it -> !it.uid().equals(then.get().uid()))
                        .map(_ -> new Problem(
                                namespace + " was created anew, and its objects would mix with the old ones",
                                Fix.of(
                                                "save what you need from it, stop whatever creates it, and delete it",
                                                ExternalCommand.deleteNamespace(namespace.name()))
                                        .then("then run", namespace.undoCommand(revision)))));
    }
}
