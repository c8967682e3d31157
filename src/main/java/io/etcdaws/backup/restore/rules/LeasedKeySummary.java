package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.rules.undo.EtcdKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts keys by the prefixes that tell an operator which applications own them. Its memory does not grow with the number of keys. */
public final class LeasedKeySummary {
    /** A top folder with more subfolders than this is named in their place. */
    private static final int MOST_SUBFOLDERS = 5;

    private static final int MOST_TOP_FOLDERS = 1_000;
    private static final int MOST_SHOWN = 10;

    /** Holds the keys below one first part of a path, such as {@code /registry/}. */
    private static final class TopFolder {
        private final Map<EtcdKey, Long> subfolders = new TreeMap<>();
        private long keys;

        void add(EtcdKey subfolder) {
            keys++;
            if (subfolders.size() <= MOST_SUBFOLDERS) {
                subfolders.merge(subfolder, 1L, Long::sum);
            }
        }
    }

    private final Map<EtcdKey, TopFolder> folders = new TreeMap<>();
    private long total;

    public void add(EtcdKey key) {
        total++;
        EtcdKey top = folderOf(key, 1, key);
        if (folders.size() < MOST_TOP_FOLDERS || folders.containsKey(top)) {
            folders.computeIfAbsent(top, _ -> new TopFolder())
                    .add(folderOf(key, top.bytes().length(), top));
        }
    }

    /** Returns the key up to its first slash at or after the position, or the fallback if there is no such slash. */
    private static EtcdKey folderOf(EtcdKey key, int from, EtcdKey fallback) {
        int slash = key.bytes().indexOf('/', from);
        return slash < 0 ? fallback : new EtcdKey(key.bytes().substring(0, slash + 1));
    }

    public long total() {
        return total;
    }

    public boolean isEmpty() {
        return total == 0;
    }

    /** Returns the total and the largest prefixes, such as {@code 4 (3 below /service/shop/, 1 below jobs/)}. */
    @Override
    public String toString() {
        Map<EtcdKey, Long> prefixes = new TreeMap<>();
        folders.forEach((top, folder) -> prefixes.putAll(
                folder.subfolders.size() > MOST_SUBFOLDERS ? Map.of(top, folder.keys) : folder.subfolders));
        List<Map.Entry<EtcdKey, Long>> shown = prefixes.entrySet().stream()
                .sorted(Map.Entry.<EtcdKey, Long>comparingByValue().reversed())
                .limit(MOST_SHOWN)
                .toList();
        List<String> parts = new ArrayList<>();
        long rest = total;
        for (Map.Entry<EtcdKey, Long> prefix : shown) {
            parts.add(prefix.getValue()
                    + (prefix.getKey().bytes().endsWith("/") ? " below " : " named ")
                    + prefix.getKey());
            rest -= prefix.getValue();
        }
        if (rest > 0) {
            parts.add(rest + " elsewhere");
        }
        return total + (parts.isEmpty() ? "" : " (" + String.join(", ", parts) + ")");
    }
}
