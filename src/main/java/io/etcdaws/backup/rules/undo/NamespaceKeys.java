package io.etcdaws.backup.rules.undo;

import java.util.List;
import java.util.Optional;

/** The keys of a Kubernetes namespace: its own, and those of its objects. */
public record NamespaceKeys(String name) implements KeySet {
    /** An {@link IllegalArgumentException} says what is wrong with the text. */
    public static NamespaceKeys parse(String text) {
        if (!text.matches("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")) {
            throw new IllegalArgumentException("'" + text
                    + "' is not the name of a namespace, which has up to 63 lowercase letters, digits and dashes");
        }
        return new NamespaceKeys(text);
    }

    public KubernetesObjectKey own() {
        return new KubernetesObjectKey(KubernetesObjectKey.NAMESPACES, "", name);
    }

    @Override
    public boolean contains(EtcdKey key) {
        return KubernetesObjectKey.of(key)
                .flatMap(KubernetesObjectKey::home)
                .filter(this::equals)
                .isPresent();
    }

    @Override
    public List<KeySelection.Range> ranges() {
        return List.of(KeySelection.Range.ofPrefix(new EtcdKey(KubernetesObjectKey.ROOT)));
    }

    @Override
    public List<String> words() {
        return List.of("--namespace", new EtcdKey(name).toString());
    }

    /** For the moment before its last deletion. */
    public UndoCommandLine undoCommand() {
        return new UndoCommandLine(this, Optional.empty(), false, false);
    }

    public UndoCommandLine undoCommand(long revision) {
        return new UndoCommandLine(this, Optional.of(revision), false, false);
    }

    @Override
    public String toString() {
        return "namespace " + new EtcdKey(name);
    }
}
