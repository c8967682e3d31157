package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.initial.BootstrapIdCalculator;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.Collection;
import java.util.List;

/** Exposes the ids of an initial cluster to etcd models in other test packages. */
public final class BootstrapIds {
    private BootstrapIds() {}

    /** The id of the cluster. */
    public static ClusterId cluster(Collection<List<PeerUrl>> members, String token) {
        return BootstrapIdCalculator.of(members, token);
    }

    /** The id of one of its first members. */
    public static MemberId member(List<PeerUrl> urls, String token) {
        return BootstrapIdCalculator.memberId(urls, token);
    }
}
