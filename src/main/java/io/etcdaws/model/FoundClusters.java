package io.etcdaws.model;

import io.etcdaws.model.etcd.ClusterId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What {@link ClusterFinder} has found.
 *
 * @param ids the clusters with quorum; if there is none, those whose members answer. {@link DuplicateEtcdIds} share one id
 * @param view the cluster, if there is one and it has a member list
 */
public record FoundClusters(Kind kind, List<ClusterId> ids, Optional<ClusterView> view) {
    public static final String FIX_FOR_SEVERAL =
            "find out which cluster has the data that you need, and stop etcd on the members of the others";

    public enum Kind {
        /** No member answers. */
        NOTHING,
        QUORUM,
        /** The member list is the most recent one, but may be outdated. */
        NO_QUORUM,
        /** A cluster has quorum, but neither its leader nor an agreeing majority sent a member list. */
        NO_RELIABLE_LIST,
        SEVERAL_WITH_QUORUM,
        SEVERAL_WITHOUT_QUORUM
    }

    public FoundClusters {
        ids = ids.stream().sorted(Comparator.comparing(ClusterId::toString)).toList();
    }

    public Optional<ClusterView> withQuorum() {
        return kind == Kind.QUORUM ? view : Optional.empty();
    }

    public Optional<ClusterView> withoutQuorum() {
        return kind == Kind.NO_QUORUM ? view : Optional.empty();
    }

    public boolean isSeveral() {
        return kind == Kind.SEVERAL_WITH_QUORUM || kind == Kind.SEVERAL_WITHOUT_QUORUM;
    }

    /** Whether any cluster has quorum. */
    public boolean serves() {
        return switch (kind) {
            case QUORUM, NO_RELIABLE_LIST, SEVERAL_WITH_QUORUM -> true;
            case NOTHING, NO_QUORUM, SEVERAL_WITHOUT_QUORUM -> false;
        };
    }

    /** The only cluster that has quorum, even if its members are not certain. */
    public Optional<ClusterId> serving() {
        return serves() && !isSeveral() ? Optional.of(ids.getFirst()) : Optional.empty();
    }
}
