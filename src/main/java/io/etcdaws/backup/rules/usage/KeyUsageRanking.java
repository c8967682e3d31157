package io.etcdaws.backup.rules.usage;

import io.etcdaws.backup.rules.undo.EtcdKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Finds the largest prefixes and the busiest keys. It takes the keys in their order, so its numbers are exact with little memory. */
public final class KeyUsageRanking {
    private static final int MOST_PREFIXES = 10;
    private static final int MOST_KEYS = 5;
    private static final int DEEPEST = 16;
    private static final double SMALLEST_SHARE = 0.01;
    private static final Comparator<Share> BY_BYTES = Comparator.comparingLong(it -> it.totals.bytes());
    private static final Comparator<BusyKey> BY_WRITES =
            Comparator.comparingLong(BusyKey::revisions).thenComparingLong(BusyKey::version);

    /** What all keys with a prefix hold, or a single key. */
    public record Share(EtcdKey name, boolean isKey, KeyUsageTotals totals) {}

    /** The version counts the writes since the key was created, also the compacted ones. It is 0 for a deleted key. */
    public record BusyKey(EtcdKey key, long revisions, long version) {}

    /** Both lists begin with the largest. */
    public record Result(KeyUsageTotals total, List<Share> largest, List<BusyKey> busiest) {}

    /** A prefix of the latest key. */
    private static final class Open {
        private final EtcdKey prefix;
        private KeyUsageTotals totals = KeyUsageTotals.NONE;
        private long parts;

        Open(EtcdKey prefix) {
            this.prefix = prefix;
        }

        void add(KeyUsageTotals part) {
            totals = totals.plus(part);
            parts++;
        }
    }

    private final List<Open> open = new ArrayList<>(List.of(new Open(new EtcdKey(""))));
    private final List<Share> largest = new ArrayList<>();
    private final List<BusyKey> busiest = new ArrayList<>();

    public void add(EtcdKey key, KeyUsageTotals totals, long version) {
        while (!key.startsWith(innermost().prefix)) {
            close();
        }
        openPrefixesOf(key.bytes());
        innermost().add(totals);
        rank(new Share(key, true, totals), largest, BY_BYTES, MOST_PREFIXES);
        if (totals.revisions() > 1 || version > 1) {
            rank(new BusyKey(key, totals.revisions(), version), busiest, BY_WRITES, MOST_KEYS);
        }
    }

    private Open innermost() {
        return open.getLast();
    }

    /** A prefix ends with a slash. Before the first slash, other separators count too, for keys such as {@code user:17}. */
    private void openPrefixesOf(String key) {
        int slash = key.indexOf('/');
        for (int at = innermost().prefix.bytes().length(); at < key.length() && open.size() <= DEEPEST; at++) {
            char next = key.charAt(at);
            if (next == '/' || ((slash < 0 || at < slash) && ":._-".indexOf(next) >= 0)) {
                open.add(new Open(new EtcdKey(key.substring(0, at + 1))));
            }
        }
    }

    /** A prefix with only one part says nothing that the part does not say. */
    private void close() {
        Open ended = open.removeLast();
        innermost().add(ended.totals);
        if (ended.parts > 1) {
            rank(new Share(ended.prefix, false, ended.totals), largest, BY_BYTES, MOST_PREFIXES);
        }
    }

    private static <T> void rank(T candidate, List<T> best, Comparator<T> order, int most) {
        int place = best.size();
        while (place > 0 && order.compare(candidate, best.get(place - 1)) > 0) {
            place--;
        }
        best.add(place, candidate);
        if (best.size() > most) {
            best.remove(most);
        }
    }

    /** Leaves out the single keys that are too small to matter. */
    public Result end() {
        while (open.size() > 1) {
            close();
        }
        KeyUsageTotals total = innermost().totals;
        return new Result(
                total,
                largest.stream()
                        .filter(it -> !it.isKey || it.totals.bytes() >= SMALLEST_SHARE * total.bytes())
                        .toList(),
                List.copyOf(busiest));
    }
}
