package io.etcdaws.backup.rules.namespace;

import java.util.Optional;

/** Decides whether a namespace can be brought back at all. Each refusal names the way out. */
public final class NamespaceRefusal {
    private NamespaceRefusal() {}

    /** Judges the namespace's own object as it is now. */
    public static Optional<String> ofPresent(Namespace namespace, Optional<KubeObject> now) {
        return now.filter(KubeObject::isTerminating)
                .map(any -> "the deletion of " + namespace
                        + " is still running, and would delete the objects again. Repeat this command when it has ended: kubectl wait --for=delete namespace/"
                        + namespace.name()
                        + ". If it hangs, this shows what it waits for: kubectl describe " + namespace);
    }

    /** Judges the namespace's own object at a revision, and now. */
    public static Optional<String> of(
            Namespace namespace, long revision, Optional<KubeObject> then, Optional<KubeObject> now) {
        if (then.isEmpty() || then.get().isTerminating()) {
            return Optional.of(
                    namespace + (then.isEmpty() ? " did not exist" : " was already being deleted") + " at revision "
                            + revision + ". For the moment before its last deletion, run: " + namespace.undoCommand());
        }
        if (!then.get().isReadable()) {
            return Optional.of(
                    "cannot tell when the deletion of " + namespace + " began, because "
                            + namespace.own().key()
                            + " is encrypted or has an unknown format. See \"If namespaces are encrypted\" in docs/kubernetes.md");
        }
        return ofPresent(namespace, now)
                .or(() -> now.filter(it -> !it.uid().equals(then.get().uid()))
                        .map(any -> namespace
                                + " was created anew, and its objects would mix with the old ones. Save what you need from it, stop whatever creates it, and delete it with kubectl delete "
                                + namespace + ". Then run: " + namespace.undoCommand(revision)));
    }
}
