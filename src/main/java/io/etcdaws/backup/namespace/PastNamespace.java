package io.etcdaws.backup.namespace;

import io.etcdaws.backup.rules.namespace.KubeObject;
import io.etcdaws.backup.rules.namespace.Namespace;
import io.etcdaws.backup.rules.namespace.NamespaceRefusal;
import io.etcdaws.backup.rules.namespace.ObjectKey;
import io.etcdaws.backup.rules.undo.Treatment;
import io.etcdaws.backup.undo.Past;
import io.etcdaws.backup.undo.PastKey;
import io.etcdaws.backup.undo.PastKeys;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** The objects of a namespace as they were at a revision. Their values are on the disk. */
public final class PastNamespace {
    private final Namespace namespace;
    private final long revision;
    private final Past past;
    private final List<KubeObject> objects = new ArrayList<>();
    private final Map<ObjectKey, PastKey> stored = new HashMap<>();

    PastNamespace(Namespace namespace, long revision, Past.Reader reader) throws IOException, CommandFailed {
        this.namespace = namespace;
        this.revision = revision;
        this.past = reader.read(revision);
        PastKeys keys = past.keys();
        for (var next = keys.takeUpTo(Optional.empty()); next.isPresent(); next = keys.takeUpTo(Optional.empty())) {
            PastKey then = next.get();
            if (then.exists()) {
                ObjectKey key = ObjectKey.of(then.key()).orElseThrow();
                stored.put(key, then);
                objects.add(ObjectDecoder.decode(
                        key, then.revision(), then.state() == Treatment.State.LEASED, keys.valueOf(then)));
            }
        }
    }

    public Namespace namespace() {
        return namespace;
    }

    public long revision() {
        return revision;
    }

    /** Where it was read, for people. */
    public String source() {
        return past.source();
    }

    List<KubeObject> objects() {
        return objects;
    }

    Optional<KubeObject> own() {
        return objects.stream().filter(it -> it.key().equals(namespace.own())).findAny();
    }

    Optional<ByteString> valueOf(ObjectKey key) throws IOException {
        PastKey then = stored.get(key);
        return then == null ? Optional.empty() : Optional.of(past.keys().valueOf(then));
    }

    /** Fails if the namespace's present object is in the way. */
    void requirePossible(Optional<KubeObject> now) throws CommandFailed {
        Optional<Problem> refusal = NamespaceRefusal.of(namespace, revision, own(), now);
        if (refusal.isPresent()) {
            throw new CommandFailed(ExitCode.REFUSED, refusal.get());
        }
    }
}
