package io.etcdaws.backup.rules.deletion;

import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KeyPrefix;
import io.etcdaws.backup.rules.undo.KeySelection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the keys of a deletion with few prefixes and exceptions, so that an undo leaves the other changed keys alone. */
final class DeletedKeyPrefixes {
    private static final int MOST_FOLDERS = 8;
    private static final int MOST_OPTIONS = 50;

    private record Terms(List<EtcdKey> prefixes, List<EtcdKey> exceptions) {
        int size() {
            return prefixes.size() + exceptions.size();
        }
    }

    private final KeySelection listed;
    private final TreeSet<EtcdKey> deleted;
    private final TreeSet<EtcdKey> others;

    /** The changes are only known for the listed keys, so the result stays within those. */
    DeletedKeyPrefixes(KeySelection listed, List<EtcdKey> deleted, List<EtcdKey> changed) {
        this.listed = listed;
        this.deleted = new TreeSet<>(deleted);
        this.others = new TreeSet<>(changed);
        deleted.forEach(others::remove);
    }

    /** The listed keys that begin like this, or else all listed keys. */
    static KeySelection roughly(KeySelection listed, EtcdKey beginning) {
        return isWithin(listed, beginning)
                ? new KeySelection(Optional.empty(), List.of(KeyPrefix.of(beginning)), listed.exceptions())
                : listed;
    }

    private static boolean isWithin(KeySelection listed, EtcdKey beginning) {
        return listed.prefixes().stream().anyMatch(it -> it.matches(beginning));
    }

    /** Empty if no short command line names exactly these keys. */
    Optional<KeySelection> find() {
        if (deleted.size() == 1) {
            return Optional.of(new KeySelection(Optional.of(deleted.first()), List.of(), List.of()));
        }
        Optional<EtcdKey> named = listed.key().filter(deleted::contains);
        List<EtcdKey> rest =
                deleted.stream().filter(it -> !named.equals(Optional.of(it))).toList();
        Collection<List<EtcdKey>> folders = group(rest, key -> key.bytes().lastIndexOf('/') + 1);
        return coverEach(folders.size() <= MOST_FOLDERS ? folders : List.of(rest), 0)
                .map(terms -> new KeySelection(
                        named,
                        terms.prefixes.stream().map(KeyPrefix::of).toList(),
                        Stream.concat(
                                        listed.exceptions().stream(),
                                        terms.exceptions.stream().distinct().map(KeyPrefix::of))
                                .toList()))
                .or(() -> others.isEmpty() ? Optional.of(listed) : Optional.empty());
    }

    private Optional<Terms> coverEach(Collection<List<EtcdKey>> groups, int depth) {
        Terms all = new Terms(new ArrayList<>(), new ArrayList<>());
        for (List<EtcdKey> keys : groups) {
            Optional<Terms> terms = cover(keys, depth);
            if (terms.isEmpty() || all.size() + terms.get().size() > MOST_OPTIONS) {
                return Optional.empty();
            }
            all.prefixes.addAll(terms.get().prefixes);
            all.exceptions.addAll(terms.get().exceptions);
        }
        return Optional.of(all);
    }

    /** Takes the shorter of two ways for sorted keys: their shared prefix with exceptions, or several longer prefixes. */
    private Optional<Terms> cover(List<EtcdKey> keys, int depth) {
        EtcdKey shared = keys.getFirst().sharedWith(keys.getLast());
        Optional<Terms> whole = isWithin(listed, shared) ? withExceptions(shared) : Optional.empty();
        if (shared.equals(keys.getFirst())
                || depth == MOST_OPTIONS
                || whole.filter(it -> it.size() == 1).isPresent()) {
            return whole;
        }
        Optional<Terms> split = coverEach(group(keys, _ -> shared.bytes().length() + 1), depth + 1);
        return Stream.concat(split.stream(), whole.stream()).min(Comparator.comparingInt(Terms::size));
    }

    private Optional<Terms> withExceptions(EtcdKey prefix) {
        Set<EtcdKey> exceptions = new TreeSet<>();
        for (EtcdKey other = others.ceiling(prefix);
                other != null && other.startsWith(prefix);
                other = others.higher(other)) {
            Optional<EtcdKey> exception = exceptionFor(other);
            if (exception.isEmpty() || exceptions.size() == MOST_OPTIONS) {
                return Optional.empty();
            }
            exceptions.add(exception.get());
        }
        return Optional.of(new Terms(List.of(prefix), List.copyOf(exceptions)));
    }

    /** The widest folder of a key without a deleted key, or else the key itself; empty if a deleted key begins like it. */
    private Optional<EtcdKey> exceptionFor(EtcdKey other) {
        int shared = Stream.concat(Stream.ofNullable(deleted.lower(other)), Stream.ofNullable(deleted.higher(other)))
                .mapToInt(it -> it.sharedWith(other).bytes().length())
                .max()
                .orElse(0);
        int slash = other.bytes().indexOf('/', shared);
        EtcdKey widest = slash < 0 ? other : new EtcdKey(other.bytes().substring(0, slash + 1));
        return shared < other.bytes().length() ? Optional.of(widest) : Optional.empty();
    }

    private static Collection<List<EtcdKey>> group(List<EtcdKey> keys, ToIntFunction<EtcdKey> length) {
        return keys.stream()
                .collect(Collectors.groupingBy(
                        key -> key.bytes().substring(0, length.applyAsInt(key)), TreeMap::new, Collectors.toList()))
                .values();
    }
}
