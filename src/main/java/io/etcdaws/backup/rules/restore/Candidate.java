package io.etcdaws.backup.rules.restore;

import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.backup.rules.Provenance;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Group;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.model.etcd.Member;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Data that a restore could use.
 *
 * @param name what the operator types to restore it: a snapshot's id, an instance's id, or a path
 * @param description what it is, for people
 * @param members those of its cluster, as far as they are known
 * @param own whether it is the data of this node's member
 */
public record Candidate(
        String name, String description, Kind kind, DataVersion version, List<KnownMember> members, boolean own)
        implements Finding {
    private static final String WITH_CHANGES = "+changes";
    private static final String OWN = "this node's own data";

    public enum Kind {
        /** In the group's store. */
        SNAPSHOT,
        /** A snapshot with the changes that were recorded after it. */
        CHANGES,
        /** The state that a restore saved before it replaced a cluster. Somebody wanted to get rid of it. */
        BEFORE_RESTORE,
        /** In the group's store, but from a member whose data differed, see {@code Provenance}. */
        SUSPECT,
        /** In the store, but its description is lost, and was made from its data. It may be suspect although it has no mark. */
        UNDESCRIBED,
        /** A database on this node's disk. */
        DATABASE,
        /** An etcd that provides a snapshot, on this node or another one. It needs no quorum for that. */
        RUNNING_MEMBER,
        /** On another node, whose etcd reports its revision but provides no snapshot. */
        OUT_OF_REACH,
        /** A file, or a snapshot of another group, that the operator has named. */
        GIVEN
    }

    /** A member as a snapshot describes it. */
    public record KnownMember(String name, Address address) {
        public static KnownMember of(Member member) {
            return new KnownMember(member.name(), member.peerUrls().get(0).host());
        }

        @Override
        public String toString() {
            return name.isEmpty() ? address.toString() : name + " at " + address;
        }

        /** An address only counts if the name says nothing, because a new instance may have got it. */
        boolean isOn(Instance instance) {
            return InstanceId.fromName(name).map(instance.id()::equals).orElseGet(() -> instance.isAt(address));
        }

        /** A DNS name that EC2 does not know may lead to any instance. */
        boolean mayBeAnywhereIn(Group group) {
            return InstanceId.fromName(name).isEmpty()
                    && address.isName()
                    && group.instances().stream().noneMatch(this::isOn);
        }
    }

    public Candidate {
        members = List.copyOf(members);
    }

    /** For other data than that of this node's member. */
    public Candidate(String name, String description, Kind kind, DataVersion version, List<KnownMember> members) {
        this(name, description, kind, version, members, false);
    }

    /**
     * The data of an etcd that has reported its revision. One that etcd has found to be corrupt is never fetched.
     *
     * @param logsIn whether this node needs a login with a password to get a snapshot
     */
    public static Candidate running(
            InstanceId on, PeerState.MemberWithData member, long revision, Observation seen, boolean logsIn) {
        // A learner refuses the calls for a snapshot, and a login needs a quorum. The file can be copied while no
        // cluster serves.
        boolean provides = member instanceof PeerState.Serving serving
                && !serving.database().corrupt()
                && ((!serving.learner() && !logsIn) || seen.clusters().serves());
        boolean own = seen.isSelf(on);
        return new Candidate(
                on.value(),
                own ? OWN : "the data on " + on,
                provides ? Kind.RUNNING_MEMBER : own ? Kind.DATABASE : Kind.OUT_OF_REACH,
                new DataVersion(Optional.of(member.cluster()), revision, seen.now()),
                member.members().stream()
                        .filter(it -> !it.peerUrls().isEmpty())
                        .map(KnownMember::of)
                        .toList(),
                own);
    }

    /** Whose data the etcd on an instance has. An etcd without a quorum since its start only shows its member list. */
    public static Optional<DataDirectory.Identity> identityOn(Instance instance, Observation seen) {
        PeerState etcd = seen.etcdOn(instance).orElse(PeerState.Silent.NOT_ASKED);
        if (etcd instanceof PeerState.Serving serving) {
            return Optional.of(new DataDirectory.Identity(serving.self(), serving.cluster()));
        }
        return etcd instanceof PeerState.HoldsData waiting
                ? waiting.members().stream()
                        .filter(it ->
                                !it.peerUrls().isEmpty() && KnownMember.of(it).isOn(instance))
                        .findFirst()
                        .map(it -> new DataDirectory.Identity(it.id(), waiting.cluster()))
                : Optional.empty();
    }

    /** This node's data as its file shows it, because etcd is stopped or does not answer. */
    public static Candidate ownDatabase(String path, DataVersion version) {
        return new Candidate(path, OWN, Kind.DATABASE, version, List.of(), true);
    }

    /** This snapshot as data that was found at the URL of a group. Its members may serve on: a copy of their data does not replace them. */
    public Candidate ofGroup(String group) {
        return new Candidate(name, description + " of group " + group, Kind.GIVEN, version, List.of());
    }

    /** This data under a name that no snapshot of the group has, although the data may be a copy of one. */
    public Candidate namedBy(String url) {
        return new Candidate(url, description, kind, version, members, own);
    }

    /** This data with the revision that was read from its file. */
    public Candidate at(long revision) {
        return new Candidate(
                name, description, kind, new DataVersion(version.cluster(), revision, version.at()), members, own);
    }

    /** This snapshot with the recorded changes up to a revision, which was seen at that time. */
    public Candidate withChanges(long revision, Optional<Instant> at) {
        Instant reached = at.filter(version.at()::isBefore).orElse(version.at());
        return new Candidate(
                name + WITH_CHANGES,
                description + " and the changes after it",
                Kind.CHANGES,
                new DataVersion(version.cluster(), revision, reached),
                members);
    }

    public boolean isStored() {
        return isBase() || kind == Kind.CHANGES || kind == Kind.SUSPECT;
    }

    /** Whether it is the file of this node's member, and no data that was set aside. */
    public boolean isOwnDatabase() {
        return kind == Kind.DATABASE && own;
    }

    /** Follows "because", for data that is suspect. */
    String whySuspect() {
        return isOnNode() ? "it was found to differ from that of the majority" : Provenance.WHY_SUSPECT;
    }

    /** Whether a replay can begin with it. */
    boolean isBase() {
        return kind == Kind.SNAPSHOT || kind == Kind.BEFORE_RESTORE || kind == Kind.UNDESCRIBED;
    }

    boolean isOnNode() {
        return kind == Kind.DATABASE || kind == Kind.RUNNING_MEMBER || kind == Kind.OUT_OF_REACH;
    }

    /** The name of the snapshot that a replay begins with, or else its own. */
    public String baseName() {
        return kind == Kind.CHANGES ? name.substring(0, name.length() - WITH_CHANGES.length()) : name;
    }

    boolean isOfSameCluster(Candidate other) {
        return version.cluster().filter(other.version()::isOf).isPresent();
    }

    @Override
    public String toString() {
        return description + " (revision " + version.revision() + ", "
                + version.at().truncatedTo(ChronoUnit.SECONDS) + ")";
    }
}
