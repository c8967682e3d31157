package io.etcdaws.backup.rules.deletion;

import io.etcdaws.backup.rules.undo.Key;
import io.etcdaws.backup.rules.undo.Prefix;
import io.etcdaws.backup.rules.undo.Selection;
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
final class Cover {
    private static final int MOST_FOLDERS = 8;
    private static final int MOST_OPTIONS = 50;

    private record Terms(List<Key> prefixes, List<Key> exceptions) {
        int size() {
            return prefixes.size() + exceptions.size();
        }
    }

    private final Selection listed;
    private final TreeSet<Key> deleted;
    private final TreeSet<Key> others;

    /** The changes are only known for the listed keys, so the result stays within those. */
    Cover(Selection listed, List<Key> deleted, List<Key> changed) {
        this.listed = listed;
        this.deleted = new TreeSet<>(deleted);
        this.others = new TreeSet<>(changed);
        deleted.forEach(others::remove);
    }

    /** The listed keys that begin like this, or else all listed keys. */
    static Selection roughly(Selection listed, Key beginning) {
        return isWithin(listed, beginning)
                ? new Selection(Optional.empty(), List.of(Prefix.of(beginning)), listed.exceptions())
                : listed;
    }

    private static boolean isWithin(Selection listed, Key beginning) {
        return listed.prefixes().stream().anyMatch(it -> it.matches(beginning));
    }

    /** Empty if no short command line names exactly these keys. */
    Optional<Selection> find() {
        if (deleted.size() == 1) {
            return Optional.of(new Selection(Optional.of(deleted.first()), List.of(), List.of()));
        }
        Optional<Key> named = listed.key().filter(deleted::contains);
        List<Key> rest =
                deleted.stream().filter(it -> !named.equals(Optional.of(it))).toList();
        Collection<List<Key>> folders = group(rest, key -> key.bytes().lastIndexOf('/') + 1);
        return coverEach(folders.size() <= MOST_FOLDERS ? folders : List.of(rest), 0)
                .map(terms -> new Selection(
                        named,
                        terms.prefixes.stream().map(Prefix::of).toList(),
                        Stream.concat(
                                        listed.exceptions().stream(),
                                        terms.exceptions.stream().distinct().map(Prefix::of))
                                .toList()))
                .or(() -> others.isEmpty() ? Optional.of(listed) : Optional.empty());
    }

    private Optional<Terms> coverEach(Collection<List<Key>> groups, int depth) {
        Terms all = new Terms(new ArrayList<>(), new ArrayList<>());
        for (List<Key> keys : groups) {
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
    private Optional<Terms> cover(List<Key> keys, int depth) {
        Key shared = keys.get(0).sharedWith(keys.get(keys.size() - 1));
        Optional<Terms> whole = isWithin(listed, shared) ? withExceptions(shared) : Optional.empty();
        if (shared.equals(keys.get(0))
                || depth == MOST_OPTIONS
                || whole.filter(it -> it.size() == 1).isPresent()) {
            return whole;
        }
        Optional<Terms> split = coverEach(group(keys, any -> shared.bytes().length() + 1), depth + 1);
        return Stream.concat(split.stream(), whole.stream()).min(Comparator.comparingInt(Terms::size));
    }

    private Optional<Terms> withExceptions(Key prefix) {
        Set<Key> exceptions = new TreeSet<>();
        for (Key other = others.ceiling(prefix);
                other != null && other.startsWith(prefix);
                other = others.higher(other)) {
            Optional<Key> exception = exceptionFor(other);
            if (exception.isEmpty() || exceptions.size() == MOST_OPTIONS) {
                return Optional.empty();
            }
            exceptions.add(exception.get());
        }
        return Optional.of(new Terms(List.of(prefix), List.copyOf(exceptions)));
    }

    /** The widest folder of a key without a deleted key, or else the key itself; empty if a deleted key begins like it. */
    private Optional<Key> exceptionFor(Key other) {
        int shared = Stream.concat(Stream.ofNullable(deleted.lower(other)), Stream.ofNullable(deleted.higher(other)))
                .mapToInt(it -> it.sharedWith(other).bytes().length())
                .max()
                .orElse(0);
        int slash = other.bytes().indexOf('/', shared);
        Key widest = slash < 0 ? other : new Key(other.bytes().substring(0, slash + 1));
        return shared < other.bytes().length() ? Optional.of(widest) : Optional.empty();
    }

    private static Collection<List<Key>> group(List<Key> keys, ToIntFunction<Key> length) {
        return keys.stream()
                .collect(Collectors.groupingBy(
                        key -> key.bytes().substring(0, length.applyAsInt(key)), TreeMap::new, Collectors.toList()))
                .values();
    }
}
