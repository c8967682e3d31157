package io.etcdaws.simulation.checker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcdaws.model.etcd.ClusterId;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** What the store holds of one cluster. It goes by the documented names of the files, and shares no code with the program. */
final class StoredBackup {
    private static final Pattern REVISION = Pattern.compile("\"revision\": *([0-9]+)");
    private static final Pattern CHANGES = Pattern.compile("/([0-9]+)_([0-9]+)_[^/]+\\.changes");

    /** The revisions of the snapshots that have both their files. */
    private final NavigableSet<Long> snapshots = new TreeSet<>();

    private final NavigableSet<Long> recorded = new TreeSet<>();

    StoredBackup(Map<String, byte[]> files, ClusterId cluster) {
        String directory = "/" + cluster + "/";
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
