package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Describes data that a restore could use.
 *
 * @param name is what the operator types to restore it: a snapshot's id, an instance's id, or a path
 * @param description is the text that messages show for the data
 * @param members holds the members of the data's cluster, as far as they are known
 * @param own says whether it is the data of this node's member
 * @param isExact says whether the data has no later revision. A snapshot that was saved during writes can have more than its description says
 */
public record RestoreCandidate(
        String name,
        String description,
        Kind kind,
        DataStateVersion version,
        List<KnownMember> members,
        boolean own,
        boolean isExact)
        implements InventoryEntry {
    private static final String WITH_CHANGES = "+changes";
    private static final String OWN = "this node's own data";

    public enum Kind {
        /** The data is a snapshot in the group's store. */
        SNAPSHOT,
        /** The data is a snapshot with the changes that were recorded after it. */
        CHANGES,
        /** The data is the snapshot that a restore saved before it replaced a cluster, so somebody wanted to discard that state. */
        BEFORE_RESTORE,
        /** The data is a snapshot in the group's store from a member whose data differed from the majority. See {@code SnapshotProvenance}. */
        SUSPECT,
        /** The data is a stored snapshot whose description was lost, and rebuilt from its data. It may be suspect although it has no mark. */
        UNDESCRIBED,
        /** The data is a database file on this node's disk. */
        DATABASE,
        /** The data is in a running etcd that provides a snapshot, on this node or another one. etcd needs no quorum for that. */
        RUNNING_MEMBER,
        /** The data is on another node, whose etcd reports its revision but provides no snapshot. */
        OUT_OF_REACH,
        /** The data is a file, or a snapshot of another group, that the operator has named. */
        GIVEN
    }

    public record KnownMember(String name, HostAddress address) {
        public static KnownMember of(Member member) {
            return new KnownMember(member.name(), member.peerUrls().getFirst().host());
        }

        @Override
        public String toString() {
            return name.isEmpty() ? address.toString() : name + " at " + address;
        }

        /** Returns whether this member runs on the instance. The address only counts if the name is no instance id, because addresses are reused. */
        boolean isOn(Instance instance) {
            return InstanceId.fromName(name).map(instance.id()::equals).orElseGet(() -> instance.isAt(address));
        }

        /** Returns whether this member may run on any instance of the group, because it is only known by a DNS name that EC2 does not know. */
        boolean mayBeAnywhereIn(ScalingGroup group) {
            return InstanceId.fromName(name).isEmpty()
                    && address.isName()
                    && group.instances().stream().noneMatch(this::isOn);
        }
    }

    public RestoreCandidate {
        members = List.copyOf(members);
    }

    public RestoreCandidate(
            String name, String description, Kind kind, DataStateVersion version, List<KnownMember> members) {
        this(
                name,
                description,
                kind,
                version,
                members,
                false,
                kind != Kind.SNAPSHOT && kind != Kind.BEFORE_RESTORE && kind != Kind.SUSPECT && kind != Kind.GIVEN);
    }

    /**
     * Returns the candidate for a running etcd that has reported its revision. A member that etcd has found to be corrupt is never asked for a
     * snapshot. {@code logsIn} is true if this node needs a login with a password to get a snapshot.
     */
    public static RestoreCandidate running(
            InstanceId on,
            PeerState.MemberWithData member,
            long revision,
            Instant at,
            Observation seen,
            boolean logsIn) {
        // A learner refuses the calls for a snapshot, and a login needs a quorum. The file can be copied while no
        // cluster serves.
        boolean provides = member instanceof PeerState.Serving serving
                && !serving.database().corrupt()
                && ((!serving.learner() && !logsIn) || seen.clusters().serves());
        boolean own = seen.isSelf(on);
        return new RestoreCandidate(
                on.value(),
                own ? OWN : "the data on " + on,
                provides ? Kind.RUNNING_MEMBER : own ? Kind.DATABASE : Kind.OUT_OF_REACH,
                new DataStateVersion(Optional.of(member.cluster()), revision, at),
                member.members().stream()
                        .filter(it -> !it.peerUrls().isEmpty())
                        .map(KnownMember::of)
                        .toList(),
                own,
                true);
    }

    /**
     * Returns the member and cluster ids of the etcd on an instance, or empty if they are unknown. An etcd that has had no quorum since its start
     * only shows its member list.
     */
    public static Optional<DataDirectory.Identity> identityOn(Instance instance, Observation seen) {
        return switch (seen.etcdOn(instance).orElse(PeerState.Silent.NOT_ASKED)) {
            case PeerState.Serving serving ->
                Optional.of(new DataDirectory.Identity(serving.self(), serving.cluster()));
            case PeerState.HoldsData waiting ->
                waiting.members().stream()
                        .filter(it ->
                                !it.peerUrls().isEmpty() && KnownMember.of(it).isOn(instance))
                        .findFirst()
                        .map(it -> new DataDirectory.Identity(it.id(), waiting.cluster()));
            case PeerState.Forming _, PeerState.NotServing _, PeerState.Silent _, PeerState.Rejected _ ->
                Optional.empty();
        };
    }

    /** Returns the candidate for this node's database file, which is read if etcd is stopped or does not answer. */
    public static RestoreCandidate ownDatabase(String path, DataStateVersion version) {
        return new RestoreCandidate(path, OWN, Kind.DATABASE, version, List.of(), true, true);
    }

    /**
     * Returns this snapshot as data that was found at the URL of a group. The result lists no members, because a copy of their data does not replace
     * them, and they may continue to serve.
     */
    public RestoreCandidate ofGroup(String group) {
        return new RestoreCandidate(
                name, description + " of group " + group, Kind.GIVEN, version, List.of(), false, isExact);
    }

    /** Returns this data with a URL as its name. No snapshot of the group has that name, even if the data is a copy of one. */
    public RestoreCandidate namedBy(String url) {
        return new RestoreCandidate(url, description, kind, version, members, own, isExact);
    }

    RestoreCandidate with(DataStateVersion other) {
        return new RestoreCandidate(name, description, kind, other, members, own, isExact);
    }

    public RestoreCandidate at(long revision) {
        return new RestoreCandidate(
                name,
                description,
                kind,
                new DataStateVersion(version.cluster(), revision, version.at()),
                members,
                own,
                true);
    }

    /** Returns this snapshot with the recorded changes up to a revision. {@code at} is the time when that revision was seen. */
    public RestoreCandidate withChanges(long revision, Optional<Instant> at) {
        Instant reached = at.filter(version.at()::isBefore).orElse(version.at());
        return new RestoreCandidate(
                name + WITH_CHANGES,
                description + " and the changes after it",
                Kind.CHANGES,
                new DataStateVersion(version.cluster(), revision, reached),
                members);
    }

    public boolean isStored() {
        return isBase() || kind == Kind.CHANGES || kind == Kind.SUSPECT;
    }

    /** Returns whether this is the database file of this node's member, as opposed to data that was set aside. */
    public boolean isOwnDatabase() {
        return kind == Kind.DATABASE && own;
    }

    boolean isBase() {
        return kind == Kind.SNAPSHOT || kind == Kind.BEFORE_RESTORE || kind == Kind.UNDESCRIBED;
    }

    public boolean isOnNode() {
        return kind == Kind.DATABASE || kind == Kind.RUNNING_MEMBER || kind == Kind.OUT_OF_REACH;
    }

    public String baseName() {
        return kind == Kind.CHANGES ? name.substring(0, name.length() - WITH_CHANGES.length()) : name;
    }

    public boolean isOfSameCluster(RestoreCandidate other) {
        return version.cluster().filter(other.version()::isOf).isPresent();
    }

    @Override
    public String toString() {
        // The time of a file only says when it was copied or read.
        boolean isFile = kind == Kind.GIVEN && version.cluster().isEmpty();
        return description + " (revision "
                + (isFile && !isExact ? "not read yet" : version.revision() + (isExact ? "" : " at least")) + ", "
                + (isFile ? "time unknown" : version.at().truncatedTo(ChronoUnit.SECONDS)) + ")";
    }
}
