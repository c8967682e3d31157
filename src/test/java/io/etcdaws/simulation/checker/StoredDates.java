package io.etcdaws.simulation.checker;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.Simulation;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** The times that the store gives to revisions. It reads the formats of docs/maintainers/formats.md by itself, and is only asked for the cause of a wrong result. */
public record StoredDates(Map<String, byte[]> files) {
    record Saved(long revision, Instant at) {}

    public static StoredDates of(Simulation world) {
        return new StoredDates(new TreeMap<>(world.store.files));
    }

    private Stream<Map.Entry<String, byte[]>> of(ClusterId cluster) {
        Collection<ClusterId> histories = StoredBackup.historiesOf(files, cluster);
        return files.entrySet().stream()
                .filter(it -> histories.stream().anyMatch(id -> it.getKey().contains("/" + id + "/")));
    }

    /** The cluster that has had a history. Its first history has its id. */
    ClusterId clusterOf(ClusterId history) {
        return files.keySet().stream()
                .filter(it -> it.endsWith(".abandoned"))
                .map(it -> ClusterId.parseHex(it.split("/", -1)[1]))
                .filter(it -> !it.equals(history)
                        && StoredBackup.historiesOf(files, it).contains(history))
                .findAny()
                .map(this::clusterOf)
                .orElse(history);
    }

    /** The snapshots among which a time chooses, each with the latest time at which its data may have been read. */
    Stream<Saved> regularSnapshots(ClusterId cluster) {
        return of(cluster)
                .filter(it -> it.getKey().endsWith(".json") && !isSuspect(idOf(it.getKey())))
                .map(it -> JsonParser.parseString(new String(it.getValue(), StandardCharsets.UTF_8))
                        .getAsJsonObject())
                .filter(description -> !description.has("beforeRestore"))
                .map(description -> new Saved(description.get("revision").getAsLong(), latestTimeIn(description)));
    }

    private static Instant latestTimeIn(JsonObject description) {
        return Stream.of("takenAt", "reachedBy", "notPassedAt")
                .filter(description::has)
                .map(it -> Instant.parse(description.get(it).getAsString()))
                .max(Instant::compareTo)
                .orElseThrow();
    }

    /** The id of the snapshot that a file describes. */
    static String idOf(String description) {
        return description.substring(description.indexOf('/') + 1).replace(".json", "");
    }

    /** Whether another snapshot has the revision of the one that a file describes. */
    public boolean sharesRevision(String description) {
        byte[] own = files.get(description);
        return own != null
                && files.entrySet().stream()
                        .filter(it ->
                                it.getKey().endsWith(".json") && !it.getKey().equals(description))
                        .anyMatch(it -> revisionIn(it.getValue()) == revisionIn(own));
    }

    private static long revisionIn(byte[] description) {
        return JsonParser.parseString(new String(description, StandardCharsets.UTF_8))
                .getAsJsonObject()
                .get("revision")
                .getAsLong();
    }

    boolean isSavedBy(String description, MemberId member) {
        byte[] text = files.get(description);
        return text != null
                && new JsonPrimitive(member.toString())
                        .equals(JsonParser.parseString(new String(text, StandardCharsets.UTF_8))
                                .getAsJsonObject()
                                .get("savedBy"));
    }

    boolean isSuspect(String snapshot) {
        return files.entrySet().stream()
                .anyMatch(it -> it.getKey().endsWith(snapshot.replace("/", "/suspect-") + ".txt")
                        || (it.getKey().endsWith(snapshot + ".json")
                                && new String(it.getValue(), StandardCharsets.UTF_8).contains("suspect")));
    }

    Stream<ChangeFileName> names(ClusterId cluster) {
        return of(cluster)
                .flatMap(it ->
                        ChangeFileName.parse(it.getKey().substring(it.getKey().lastIndexOf('/') + 1)).stream());
    }

    /** A revision is there twice if two nodes have recorded it. */
    Stream<Saved> changes(ClusterId cluster) {
        return of(cluster)
                .filter(it -> it.getKey().endsWith(".changes") && !it.getKey().contains("/suspect-"))
                .flatMap(it -> revisionsIn(it.getValue()).stream());
    }

    private static List<Saved> revisionsIn(byte[] file) {
        try (DataInputStream in = new DataInputStream(new GZIPInputStream(new ByteArrayInputStream(file)))) {
            List<Saved> revisions = new ArrayList<>();
            in.skipNBytes("etcd-aws changes 1\n".length() + Long.BYTES);
            for (int kind = in.readByte(); kind != 'E'; kind = in.readByte()) {
                switch (kind) {
                    case 'R' -> revisions.add(new Saved(in.readLong(), Instant.ofEpochMilli(in.readLong())));
                    case 'P' -> {
                        in.skipNBytes(2L * Long.BYTES);
                        in.skipNBytes(in.readInt());
                        in.skipNBytes(in.readInt());
                    }
                    case 'D' -> in.skipNBytes(in.readInt());
                    case 'H' -> in.skipNBytes(3L * Long.BYTES);
                    default -> throw new IOException("unknown record " + kind);
                }
            }
            return revisions;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isConfirmed(String description) {
        return new String(files.getOrDefault(description, new byte[0]), StandardCharsets.UTF_8).contains("confirmedBy");
    }
}
