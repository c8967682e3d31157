package io.etcdaws.backup.rules.namespace;

import io.etcdaws.backup.rules.undo.Key;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.undo.Selection;
import io.etcdaws.backup.rules.undo.UndoCall;
import java.util.List;
import java.util.Optional;

/** The keys of a Kubernetes namespace: its own, and those of its objects. */
public record Namespace(String name) implements KeySet {
    /** An {@link IllegalArgumentException} says what is wrong with the text. */
    public static Namespace parse(String text) {
        if (!text.matches("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")) {
            throw new IllegalArgumentException("'" + text
                    + "' is not the name of a namespace, which has up to 63 lowercase letters, digits and dashes");
        }
        return new Namespace(text);
    }

    public ObjectKey own() {
        return new ObjectKey(ObjectKey.NAMESPACES, "", name);
    }

    @Override
    public boolean contains(Key key) {
        return ObjectKey.of(key).flatMap(ObjectKey::home).filter(this::equals).isPresent();
    }

    @Override
    public List<Selection.Range> ranges() {
        return List.of(Selection.Range.ofPrefix(new Key(ObjectKey.ROOT)));
    }

    @Override
    public List<String> words() {
        return List.of("--namespace", new Key(name).toString());
    }

    /** For the moment before its last deletion. */
    public UndoCall undoCommand() {
        return new UndoCall(this, Optional.empty(), false, false);
    }

    public UndoCall undoCommand(long revision) {
        return new UndoCall(this, Optional.of(revision), false, false);
    }

    @Override
    public String toString() {
        return "namespace " + new Key(name);
    }
}
