package io.etcdaws.backup.snapshot;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.rules.SnapshotConfirmation;
import io.etcdaws.backup.rules.SnapshotPosition;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.etcd.RevisionTimeEvidence;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.Json;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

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
 * @param beforeRestore whether a restore saved it just before it replaced the cluster
 * @param times when the cluster had that revision, by the clocks of both the node and the store; empty if an earlier version has saved it
 * @param quota of that member's database in bytes, if it is known
 * @param usersVersion it has the users and roles of this version, or later ones; empty if that is not known
 */
public record Snapshot(
        SnapshotId id,
        Instant takenAt,
        long revision,
        long size,
        String sha256,
        String etcdVersion,
        List<SnapshotMember> members,
        boolean beforeRestore,
        SnapshotProvenance provenance,
        List<RevisionTimeEvidence> times,
        OptionalLong quota,
        OptionalLong usersVersion) {
    /** {@code takenAt} is read before the data, and S3 rounds it down. */
    private static final Duration AFTER_TAKEN_AT = Duration.ofSeconds(2);

    /** A description without the field has this format, too. docs/maintainers/formats.md says when it changes. */
    private static final JsonPrimitive FORMAT = new JsonPrimitive(1);

    /**
     * A member of the cluster.
     *
     * @param name empty if it has never started
     */
    public record SnapshotMember(String name, String peerUrl) {}

    /** The fields of the file. A flag that is not set is left out. */
    private record Stored(
            JsonPrimitive format,
            String id,
            Instant takenAt,
            long revision,
            long size,
            String sha256,
            String etcdVersion,
            List<SnapshotMember> members,
            Optional<Boolean> beforeRestore,
            Optional<String> savedBy,
            Optional<Instant> agreedAt,
            Optional<String> confirmedBy,
            Optional<String> unconfirmed,
            Optional<String> clusterTag,
            OptionalLong quota,
            OptionalLong usersVersion,
            Optional<Instant> reachedBy,
            Optional<Instant> notPassedAt,
            Optional<Boolean> suspect,
            Optional<String> drillFinding) {}

    public Snapshot {
        members = List.copyOf(members);
    }

    /** A regular snapshot. */
    public Snapshot(
            SnapshotId id,
            Instant takenAt,
            long revision,
            long size,
            String sha256,
            String etcdVersion,
            List<SnapshotMember> members) {
        this(
                id,
                takenAt,
                revision,
                size,
                sha256,
                etcdVersion,
                members,
                false,
                SnapshotProvenance.UNKNOWN,
                List.of(),
                OptionalLong.empty(),
                OptionalLong.empty());
    }

    public boolean isSuspect() {
        return provenance.suspect();
    }

    Snapshot asSuspect() {
        return with(provenance.asSuspect());
    }

    public Snapshot with(SnapshotProvenance other) {
        return new Snapshot(
                id,
                takenAt,
                revision,
                size,
                sha256,
                etcdVersion,
                members,
                beforeRestore,
                other,
                times,
                quota,
                usersVersion);
    }

    /** Uses the same objects as another snapshot for what is equal, so that a catalog of many thousands fits the heap. */
    Snapshot sharingWith(Snapshot other) {
        return members.equals(other.members) && etcdVersion.equals(other.etcdVersion)
                ? new Snapshot(
                        id,
                        takenAt,
                        revision,
                        size,
                        sha256,
                        other.etcdVersion,
                        other.members,
                        beforeRestore,
                        provenance,
                        times,
                        quota,
                        usersVersion)
                : this;
    }

    /** What it proves about the time of its revision. */
    public List<RevisionTimeEvidence> evidence() {
        return times.isEmpty() ? List.of(RevisionTimeEvidence.reached(revision, takenAt.plus(AFTER_TAKEN_AT))) : times;
    }

    /** It has nothing that happened after this time. */
    public Instant readBy() {
        return evidence().stream()
                .map(RevisionTimeEvidence::at)
                .max(Instant::compareTo)
                .orElseThrow();
    }

    public DataStateVersion version() {
        return new DataStateVersion(Optional.of(id.cluster()), revision, takenAt);
    }

    public SnapshotPosition point() {
        return new SnapshotPosition(id, takenAt, revision);
    }

    /** As it is kept. */
    public String toJson() {
        return Json.text(toJsonTree());
    }

    /** As it is kept, and printed for programs. */
    public JsonElement toJsonTree() {
        return Json.tree(new Stored(
                FORMAT,
                id.toString(),
                takenAt,
                revision,
                size,
                sha256,
                etcdVersion,
                members,
                flag(beforeRestore),
                provenance.member().map(MemberId::toString),
                provenance.agreedAt(),
                provenance.confirmedBy().map(MemberId::toString),
                provenance.whyUnconfirmed(),
                provenance.clusterTag(),
                quota,
                usersVersion,
                timeOf(RevisionTimeEvidence.Side.REACHED),
                timeOf(RevisionTimeEvidence.Side.NOT_PASSED),
                flag(isSuspect()),
                provenance.drillFinding()));
    }

    private static Optional<Boolean> flag(boolean isSet) {
        return isSet ? Optional.of(true) : Optional.empty();
    }

    private Optional<Instant> timeOf(RevisionTimeEvidence.Side side) {
        return times.reversed().stream()
                .filter(it -> it.side() == side)
                .map(RevisionTimeEvidence::at)
                .findFirst();
    }

    /** One line for people. */
    public String summary() {
        return String.format(
                        Locale.ROOT,
                        "%s  revision %d at least, taken at %s, %s, etcd %s",
                        id,
                        revision,
                        takenAt.truncatedTo(ChronoUnit.SECONDS),
                        ObservationText.size(size),
                        etcdVersion)
                + (beforeRestore ? ", before a restore" : "")
                + provenance.remark();
    }

    /** The line for those who use it, if no second member has confirmed it. */
    public Optional<String> doubt() {
        return provenance
                .whyUnconfirmed()
                .map(why -> "No second member has confirmed the keys of this snapshot, because " + why);
    }

    /** Throws {@link IllegalArgumentException} if the text does not describe this snapshot in a known format. */
    static Snapshot parse(SnapshotId id, String text) {
        try {
            JsonObject json = object(JsonParser.parseString(text));
            if (json.has("format") && !json.get("format").equals(FORMAT)) {
                throw new IllegalArgumentException("it has format " + json.get("format") + ", not " + FORMAT);
            }
            List<SnapshotMember> members = new ArrayList<>();
            field(json, "members")
                    .getAsJsonArray()
                    .forEach(member -> members.add(new SnapshotMember(
                            field(member, "name").getAsString(),
                            PeerUrl.parse(field(member, "peerUrl").getAsString())
                                    .text())));
            if (!field(json, "id").getAsString().equals(id.toString())) {
                throw new IllegalArgumentException("it describes " + json.get("id"));
            }
            return new Snapshot(
                    id,
                    Instant.parse(field(json, "takenAt").getAsString()),
                    field(json, "revision").getAsLong(),
                    field(json, "size").getAsLong(),
                    field(json, "sha256").getAsString(),
                    field(json, "etcdVersion").getAsString(),
                    members,
                    new JsonPrimitive(true).equals(json.get("beforeRestore")),
                    new SnapshotProvenance(
                            text(json, "savedBy").map(MemberId::parseHex),
                            text(json, "agreedAt").map(Instant::parse),
                            new JsonPrimitive(true).equals(json.get("suspect")),
                            confirmationIn(json),
                            text(json, "clusterTag").map(String::intern)),
                    timesIn(json),
                    number(json, "quota"),
                    number(json, "usersVersion"));
        } catch (JsonParseException e) {
            throw new IllegalArgumentException("it is not valid JSON", e);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static Optional<SnapshotConfirmation> confirmationIn(JsonObject json) {
        return text(json, "confirmedBy")
                .<SnapshotConfirmation>map(id -> new SnapshotConfirmation.Confirmed(MemberId.parseHex(id)))
                .or(() -> text(json, "unconfirmed")
                        .map(why -> new SnapshotConfirmation.Unconfirmed(why.replaceAll("\\p{Cntrl}", " "))));
    }

    private static String fieldOf(RevisionTimeEvidence.Side side) {
        return side == RevisionTimeEvidence.Side.REACHED ? "reachedBy" : "notPassedAt";
    }

    private static List<RevisionTimeEvidence> timesIn(JsonObject json) {
        long revision = field(json, "revision").getAsLong();
        return Stream.of(RevisionTimeEvidence.Side.values())
                .flatMap(
                        side -> text(json, fieldOf(side))
                                .map(at -> new RevisionTimeEvidence(side, revision, Instant.parse(at)))
                                .stream())
                .toList();
    }

    private static Optional<String> text(JsonObject json, String name) {
        return Optional.ofNullable(json.get(name)).map(JsonElement::getAsString);
    }

    private static OptionalLong number(JsonObject json, String name) {
        return text(json, name).stream().mapToLong(Long::parseLong).findAny();
    }

    private static JsonObject object(JsonElement json) {
        if (!json.isJsonObject()) {
            throw new IllegalArgumentException("it is not the description of a snapshot");
        }
        return json.getAsJsonObject();
    }

    private static JsonElement field(JsonElement parent, String name) {
        JsonElement value = object(parent).get(name);
        if (value == null) {
            throw new IllegalArgumentException("it has no field " + name);
        }
        return value;
    }
}
