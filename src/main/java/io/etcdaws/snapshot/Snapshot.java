package io.etcdaws.snapshot;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.membership.SnapshotId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The description of a snapshot. It is kept as a small JSON file beside the data.
 *
 * @param id its name in its group
 * @param takenAt when the data was read
 * @param revision the snapshot holds every change up to this revision of the key space, and perhaps later ones
 * @param size bytes of etcd's database, not compressed
 * @param sha256 of the database, in hexadecimal
 * @param etcdVersion of the member that it was taken from, such as {@code 3.5.16}
 * @param members the cluster's members at that time
 */
public record Snapshot(
        SnapshotId id,
        Instant takenAt,
        long revision,
        long size,
        String sha256,
        String etcdVersion,
        List<SnapshotMember> members) {
    private static final Gson GSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    /**
     * A member of the cluster.
     *
     * @param name empty if it has never started
     */
    public record SnapshotMember(String name, String peerUrl) {}

    public Snapshot {
        members = List.copyOf(members);
    }

    /** As it is kept, and printed for programs. */
    public String toJson() {
        JsonObject json = new JsonObject();
        json.addProperty("id", id.toString());
        json.addProperty("takenAt", takenAt.toString());
        json.addProperty("revision", revision);
        json.addProperty("size", size);
        json.addProperty("sha256", sha256);
        json.addProperty("etcdVersion", etcdVersion);
        json.add("members", GSON.toJsonTree(members));
        return GSON.toJson(json) + "\n";
    }

    /** Throws {@link IllegalArgumentException} if the text does not describe this snapshot. */
    static Snapshot parse(SnapshotId id, String text) {
        try {
            JsonObject json = JsonParser.parseString(text).getAsJsonObject();
            List<SnapshotMember> members = new ArrayList<>();
            json.getAsJsonArray("members")
                    .forEach(member -> members.add(new SnapshotMember(
                            member.getAsJsonObject().get("name").getAsString(),
                            member.getAsJsonObject().get("peerUrl").getAsString())));
            if (!json.get("id").getAsString().equals(id.toString())) {
                throw new IllegalArgumentException("it describes " + json.get("id"));
            }
            return new Snapshot(
                    id,
                    Instant.parse(json.get("takenAt").getAsString()),
                    json.get("revision").getAsLong(),
                    json.get("size").getAsLong(),
                    json.get("sha256").getAsString(),
                    json.get("etcdVersion").getAsString(),
                    members);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("not the description of a snapshot: " + e.getMessage(), e);
        }
    }
}
