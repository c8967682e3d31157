package io.etcdaws.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcdaws.model.ClusterId;
import java.util.BitSet;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the store holds of one cluster. It goes by the documented names of the files, and shares no code with the program. */
final class StoredBackup {
    private static final Pattern REVISION = Pattern.compile("\"revision\": *([0-9]+)");
    private static final Pattern CHANGES = Pattern.compile("/([0-9]+)_([0-9]+)_[^/]+\\.changes");

    /** The revisions of the snapshots that have both their files. */
    final BitSet snapshots = new BitSet();

    private final BitSet recorded = new BitSet();

    StoredBackup(Map<String, byte[]> files, ClusterId cluster) {
        String directory = "/" + cluster + "/";
        files.keySet().stream().filter(name -> name.contains(directory)).forEach(name -> {
            Matcher changes = CHANGES.matcher(name);
            if (changes.find()) {
                recorded.set(Integer.parseInt(changes.group(2)), Integer.parseInt(changes.group(1)) + 1);
            } else if (name.endsWith(".json") && files.containsKey(name.replace(".json", ".db.gz"))) {
                snapshots.set(Integer.parseInt(REVISION.matcher(new String(files.get(name), UTF_8))
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group(1)));
            }
        });
    }

    /** The revisions of the snapshots, and those to which recorded changes lead from there. */
    BitSet restorable() {
        BitSet restorable = new BitSet();
        snapshots.stream().forEach(from -> restorable.set(from, recorded.nextClearBit(from + 1)));
        return restorable;
    }

    boolean hasSnapshotWith(long revision) {
        return snapshots.length() > revision;
    }

    boolean isRecordedUpTo(long revision) {
        return recorded.length() > revision;
    }
}
