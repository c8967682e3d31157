package io.etcdaws.backup.rules.undo;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The keys that a command line names: one key, and those with one of the prefixes but none of the exceptions. */
public record KeySelection(Optional<EtcdKey> key, List<KeyPrefix> prefixes, List<KeyPrefix> exceptions)
        implements KeySet {
    /** As the first key of a range and as its end, it means that there is no limit. */
    private static final EtcdKey OPEN = new EtcdKey("\0");

    private static final char HIGHEST_BYTE = 0xff;

    /** As etcd takes it: the end is not included. */
    public record Range(EtcdKey first, EtcdKey end) {
        public static Range ofPrefix(EtcdKey prefix) {
            return new Range(prefix.bytes().isEmpty() ? OPEN : prefix, endOf(prefix));
        }

        public static Range ofKey(EtcdKey key) {
            return new Range(key, new EtcdKey(key.bytes() + "\0"));
        }
    }

    @Override
    public boolean contains(EtcdKey other) {
        return !other.bytes().isEmpty()
                && (key.filter(other::equals).isPresent() || (matches(prefixes, other) && !matches(exceptions, other)));
    }

    private static boolean matches(List<KeyPrefix> any, EtcdKey other) {
        return any.stream().anyMatch(prefix -> prefix.matches(other));
    }

    @Override
    public List<Range> ranges() {
        List<EtcdKey> all =
                prefixes.stream().map(KeyPrefix::beginning).distinct().toList();
        Stream<Range> ofPrefixes = all.stream()
                .filter(it -> all.stream().noneMatch(other -> !other.equals(it) && it.startsWith(other)))
                .map(Range::ofPrefix);
        Stream<Range> ofKey = key.stream()
                .filter(it -> all.stream().noneMatch(it::startsWith))
                .map(Range::ofKey);
        return Stream.concat(ofPrefixes, ofKey)
                .sorted(Comparator.comparing(Range::first))
                .toList();
    }

    /** What may have been meant, if only a key is named. */
    public Optional<KeySelection> keyAsPrefix() {
        return prefixes.isEmpty()
                ? key.map(it -> new KeySelection(Optional.empty(), List.of(KeyPrefix.of(it)), List.of()))
                : Optional.empty();
    }

    private static EtcdKey endOf(EtcdKey prefix) {
        String bytes = prefix.bytes();
        for (int last = bytes.length() - 1; last >= 0; last--) {
            if (bytes.charAt(last) < HIGHEST_BYTE) {
                return new EtcdKey(bytes.substring(0, last) + (char) (bytes.charAt(last) + 1));
            }
        }
        return OPEN;
    }

    /** The command that puts these keys back as they were at a revision. */
    public UndoCommandLine undoCommand(long revision, boolean deletesNew) {
        return new UndoCommandLine(this, Optional.of(revision), deletesNew, false);
    }

    @Override
    public List<String> words() {
        return Stream.of(
                        key.stream().map(EtcdKey::toString),
                        options("--prefix", prefixes),
                        options("--except", exceptions))
                .flatMap(it -> it)
                .toList();
    }

    private static Stream<String> options(String name, List<KeyPrefix> values) {
        return values.stream().flatMap(it -> Stream.of(name, it.toString()));
    }
}
