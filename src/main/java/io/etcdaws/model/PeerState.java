package io.etcdaws.model;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.util.List;
import java.util.Optional;

/**
 * What a probe saw of a peer's etcd. Only {@link NotServing} proves that no etcd runs there, and even then the peer may
 * have data.
 */
public sealed interface PeerState {
    /** The kinds of state. Both of their names are released. */
    enum Kind {
        SERVING("Serving", "serving"),
        FORMING("Forming", "forming"),
        HOLDS_DATA("HoldsData", "holds_data"),
        NOT_SERVING("NotServing", "not_serving"),
        SILENT("Silent", "silent"),
        REJECTED("Rejected", "rejected");

        private final String inJson;
        private final String inMetrics;

        Kind(String inJson, String inMetrics) {
            this.inJson = inJson;
            this.inMetrics = inMetrics;
        }

        public String inJson() {
            return inJson;
        }

        public String inMetrics() {
            return inMetrics;
        }
    }

    Kind kind();

    /** Describes this state for a log line, such as "does not run etcd". */
    String describe();

    /** The same in a few words, for the web page. */
    String summary();

    /** The cluster that the peer reports. */
    default Optional<ClusterId> reportedCluster() {
        return Optional.empty();
    }

    /** The members that the peer reports. */
    default List<Member> reportedMembers() {
        return List.of();
    }

    /** Whether it reports a cluster version. Without one, etcd cannot join. */
    default boolean reportsClusterVersion() {
        return false;
    }

    /** Whether no etcd with data runs there. */
    default boolean isQuiet() {
        return false;
    }

    /** Whether its peer port reports a member with data, although its client port gives no usable answer. */
    default boolean runsUnreadably() {
        return false;
    }

    /** Whether the probe has learned neither what runs there, nor that nothing does. */
    default boolean isUnknown() {
        return switch (this) {
            case Silent _, Rejected _ -> true;
            case Serving _, Forming _, HoldsData _, NotServing _ -> false;
        };
    }

    /** Whether its etcd accepts connections, and does not answer. */
    default boolean hangs() {
        return this instanceof Silent silent && silent.acceptsConnections();
    }

    /** A member with data. */
    sealed interface MemberWithData extends PeerState {
        /** The cluster version, or {@code not_decided} before the first quorum. */
        String clusterVersion();

        @Override
        default boolean reportsClusterVersion() {
            return !clusterVersion().isEmpty() && !clusterVersion().equals("not_decided");
        }

        ClusterId cluster();

        List<Member> members();

        @Override
        default Optional<ClusterId> reportedCluster() {
            return Optional.of(cluster());
        }

        @Override
        default List<Member> reportedMembers() {
            return members();
        }
    }

    enum Api {
        V3,
        V2
    }

    /**
     * The versions of a member.
     *
     * @param server its etcd version, such as {@code 3.5.16}
     * @param cluster the version that all members support, such as {@code 3.5.0}; empty if unknown
     * @param api the one through which it has answered
     */
    record Versions(String server, String cluster, Api api) {}

    /** The raft term of a member, and the index that it has applied. Each is 0 if unknown. */
    record RaftPosition(long term, long index) {}

    /**
     * A member that answers on its client port.
     *
     * @param self its member id
     * @param members its member list; empty for a healthy learner
     * @param leader the leader that it sees, if any
     * @param healthy whether a read through a quorum succeeded
     */
    record Serving(
            ClusterId cluster,
            MemberId self,
            List<Member> members,
            Optional<MemberId> leader,
            boolean healthy,
            boolean learner,
            Versions versions,
            RaftPosition position,
            DatabaseStatus database)
            implements MemberWithData {
        public Serving {
            members = List.copyOf(members);
        }

        @Override
        public String clusterVersion() {
            return versions.cluster();
        }

        /** The same state after more writes. */
        public Serving at(long newIndex, DatabaseStatus newDatabase) {
            return new Serving(
                    cluster,
                    self,
                    members,
                    leader,
                    healthy,
                    learner,
                    versions,
                    new RaftPosition(position.term(), newIndex),
                    newDatabase);
        }

        /** With the alarm CORRUPT, no member is healthy. One that has a leader can still change the members. */
        public Serving apartFromAlarm() {
            return new Serving(
                    cluster,
                    self,
                    members,
                    leader,
                    healthy || (database.corrupt() && leader.isPresent()),
                    learner,
                    versions,
                    position,
                    database);
        }

        /** Whether it is the leader and still has quorum. */
        public boolean leads() {
            return healthy && leader.filter(self::equals).isPresent();
        }

        @Override
        public Kind kind() {
            return Kind.SERVING;
        }

        @Override
        public String summary() {
            String health = database.noSpace() ? "refuses writes" : "healthy";
            return healthy ? health : "has no quorum";
        }

        @Override
        public String describe() {
            return "serves cluster " + cluster + " (etcd " + versions.server() + (learner ? ", learner" : "")
                    + (leads() ? ", leader" : "") + (leader.isEmpty() ? ", sees no leader" : "")
                    + (healthy ? "" : ", no quorum") + ")";
        }
    }

    /**
     * An etcd that forms a new cluster, or joins one and has yet to get its data: the client port does not answer, and the peer port reports no cluster version.
     *
     * @param members the initial cluster
     */
    record Forming(ClusterId cluster, List<Member> members) implements PeerState {
        public Forming {
            members = List.copyOf(members);
        }

        @Override
        public Kind kind() {
            return Kind.FORMING;
        }

        @Override
        public boolean isQuiet() {
            return true;
        }

        @Override
        public String summary() {
            return "forms a new cluster";
        }

        @Override
        public String describe() {
            return "has no data yet, and waits for cluster " + cluster + " with " + ObservationText.urls(members);
        }
    }

    /**
     * A member with data that waits for its first quorum since the start: the client port does not answer, and the peer
     * port reports a cluster version.
     */
    record HoldsData(ClusterId cluster, List<Member> members, String clusterVersion) implements MemberWithData {
        public HoldsData {
            members = List.copyOf(members);
        }

        @Override
        public Kind kind() {
            return Kind.HOLDS_DATA;
        }

        @Override
        public String summary() {
            return "waits for a quorum";
        }

        @Override
        public String describe() {
            return "has data of cluster " + cluster + " and waits for a quorum";
        }
    }

    /** Both ports refuse connections, so no etcd runs there. */
    record NotServing() implements PeerState {
        @Override
        public Kind kind() {
            return Kind.NOT_SERVING;
        }

        @Override
        public boolean isQuiet() {
            return true;
        }

        @Override
        public String summary() {
            return "etcd is not running";
        }

        @Override
        public String describe() {
            return "does not run etcd";
        }
    }

    /**
     * No answer or no connection within the timeout. The detail says what was tried.
     *
     * @param acceptsConnections whether both ports have accepted a connection, so that no firewall is the cause
     */
    record Silent(String detail, boolean runsUnreadably, boolean acceptsConnections) implements PeerState {
        /** For peers that were not probed. */
        public static final Silent NOT_ASKED = new Silent("not asked");

        public Silent(String detail) {
            this(detail, false, false);
        }

        @Override
        public Kind kind() {
            return Kind.SILENT;
        }

        @Override
        public String summary() {
            return "does not answer";
        }

        @Override
        public String describe() {
            return equals(NOT_ASKED) ? "was not probed" : "does not answer (" + detail + ")";
        }
    }

    /** Something answers but does not accept requests: TLS, login, an HTTP error, or a disabled API. */
    record Rejected(String detail, boolean runsUnreadably) implements PeerState {
        public Rejected(String detail) {
            this(detail, false);
        }

        @Override
        public Kind kind() {
            return Kind.REJECTED;
        }

        @Override
        public String summary() {
            return "gives no usable answer";
        }

        @Override
        public String describe() {
            return "gives no usable answer: " + detail;
        }
    }
}
