package io.etcdaws.simulation.checker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcdaws.model.etcd.ClusterId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** What the store holds of the present history of one cluster. It goes by the documented names of the files, and shares no code with the program. */
final class StoredBackup {
    private static final Pattern REVISION = Pattern.compile("\"revision\": *([0-9]+)");
    private static final Pattern CHANGES = Pattern.compile("/([0-9]+)_([0-9]+)_[^/]+\\.changes");

    /** The revisions of the snapshots that have both their files. */
    private final NavigableSet<Long> snapshots = new TreeSet<>();

    private final NavigableSet<Long> recorded = new TreeSet<>();

    StoredBackup(Map<String, byte[]> files, ClusterId cluster) {
        this(files, "/" + historiesOf(files, cluster).getLast() + "/");
    }

    /** The same for any history. */
    StoredBackup(Map<String, byte[]> files, String directory) {
        files.keySet().stream().filter(name -> name.contains(directory)).forEach(name -> {
            Matcher changes = CHANGES.matcher(name);
            if (changes.find()) {
                LongStream.rangeClosed(Long.parseLong(changes.group(2)), Long.parseLong(changes.group(1)))
                        .forEach(recorded::add);
            } else if (name.endsWith(".json") && files.containsKey(name.replace(".json", ".db.gz"))) {
                snapshots.add(Long.parseLong(REVISION.matcher(new String(files.get(name), UTF_8))
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group(1)));
            }
        });
    }

    /** The ids of a cluster's histories, the present one last. */
    static Deque<ClusterId> historiesOf(Map<String, byte[]> files, ClusterId cluster) {
        Deque<ClusterId> ids = new ArrayDeque<>(List.of(cluster));
        while (files.keySet().stream()
                .anyMatch(it -> it.endsWith(".abandoned") && it.contains("/" + ids.getLast() + "/"))) {
            ids.add(new ClusterId(ids.getLast().value() * 6_364_136_223_846_793_005L + 1));
        }
        return ids;
    }

    /** The revisions of the snapshots, and those to which recorded changes lead from there. */
    NavigableSet<Long> restorable() {
        NavigableSet<Long> restorable = new TreeSet<>(snapshots);
        for (long revision : recorded) {
            if (restorable.contains(revision - 1)) {
                restorable.add(revision);
            }
        }
        return restorable;
    }

    boolean hasSnapshotWith(long revision) {
        return snapshots.ceiling(revision) != null;
    }

    boolean isRecordedUpTo(long revision) {
        return recorded.ceiling(revision) != null;
    }
}
