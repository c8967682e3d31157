package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.rules.undo.EtcdKey;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Says what has happened to a user or a role between the restored data and the newest state. */
public record UserDifference(String name, Change change) {
    public enum Change {
        ADDED,
        DELETED,
        CHANGED
    }

    /** Compares two states, which map each name to what etcd stores for it. */
    public static <T> List<UserDifference> between(Map<EtcdKey, T> data, Map<EtcdKey, T> newest) {
        return Stream.concat(data.keySet().stream(), newest.keySet().stream())
                .distinct()
                .sorted()
                .filter(name -> !Objects.equals(data.get(name), newest.get(name)))
                .map(name -> new UserDifference(
                        name.toString(),
                        !data.containsKey(name)
                                ? Change.ADDED
                                : newest.containsKey(name) ? Change.CHANGED : Change.DELETED))
                .toList();
    }

    @Override
    public String toString() {
        return name + " (" + change.name().toLowerCase(Locale.ROOT) + ")";
    }
}
