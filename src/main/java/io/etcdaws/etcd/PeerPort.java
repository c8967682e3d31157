package io.etcdaws.etcd;

import com.google.gson.JsonObject;
import io.etcdaws.etcd.EtcdException.Kind;
import io.etcdaws.etcd.HttpEtcdClient.KeysHash;
import io.etcdaws.membership.ClusterId;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MemberId;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * A member's peer port, which answers even if the client port does not.
 *
 * @param restored the clusters that are known to be restored; updated here, thread-safe
 */
record PeerPort(Conversation conversation, String baseUrl, Set<ClusterId> restored) {
    private static final String NOT_DECIDED = "not_decided";
    private static final int NOT_FOUND = 404;

    /** The revision of an empty database. */
    private static final long FIRST_REVISION = 1;

    /**
     * What the peer port reports.
     *
     * @param members the member list, or the initial cluster
     * @param restored whether the cluster has data without a version, because it was restored from a snapshot
     */
    record ClusterInfo(ClusterId cluster, List<Member> members, String clusterVersion, boolean restored) {
        /** Whether the cluster has never had a quorum, and so has no data. */
        boolean forming() {
            return clusterVersion.equals(NOT_DECIDED) && !restored;
        }

        private ClusterInfo asRestored() {
            return new ClusterInfo(cluster, members, clusterVersion, true);
        }
    }

    CompletionStage<ClusterInfo> readClusterInfo() {
        return get("/version")
                .thenApply(reply -> EtcdJson.read(reply, it -> clusterVersionOf(it)))
                .thenCompose(version ->
                        get("/members").thenApply(reply -> EtcdJson.read(reply, it -> info(it, version))))
                .thenCompose(this::withRestored);
    }

    /**
     * A restored cluster reports no version before its first quorum, like a new one. Only its revision shows the
     * difference. The result is kept, because etcd computes a hash for it.
     */
    private CompletionStage<ClusterInfo> withRestored(ClusterInfo info) {
        if (!info.forming()) {
            return CompletableFuture.completedFuture(info);
        }
        if (restored.contains(info.cluster())) {
            return CompletableFuture.completedFuture(info.asRestored());
        }
        return revision().thenApply(revision -> {
            // etcd before 3.4 does not have this path.
            if (revision.isEmpty() || revision.getAsLong() <= FIRST_REVISION) {
                return info;
            }
            restored.add(info.cluster());
            return info.asRestored();
        });
    }

    /** The revision of the member's data; empty before etcd 3.4. etcd computes a hash over all data for this call. */
    CompletionStage<OptionalLong> revision() {
        return askForHash(0)
                .thenApply(reply -> reply.status() == NOT_FOUND
                        ? OptionalLong.empty()
                        : OptionalLong.of(EtcdJson.read(reply, it -> revision(it))));
    }

    private CompletionStage<HttpReply> askForHash(long revision) {
        HttpRequest question = HttpRequest.GET("/members/hashkv")
                .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, "{\"revision\":" + revision + "}"));
        return conversation.send(baseUrl, question);
    }

    CompletionStage<KeysHash> hash(long revision) {
        return askForHash(revision).thenApply(reply -> {
            JsonObject answer = EtcdJson.object(reply.orRefusal());
            return new KeysHash(
                    revision(reply),
                    // -1 if there was no compaction yet.
                    answer.get("compact_revision").getAsLong(),
                    EtcdJson.unsigned(answer, "hash"));
        });
    }

    private static long revision(HttpReply reply) {
        long revision = EtcdJson.unsigned(EtcdJson.inner(EtcdJson.object(reply), "header"), "revision");
        if (revision == 0) {
            throw new IllegalArgumentException("no revision");
        }
        return revision;
    }

    private CompletionStage<HttpReply> get(String path) {
        return conversation.send(baseUrl, HttpRequest.GET(path)).thenApply(reply -> {
            if (!reply.ok()) {
                throw new EtcdException(
                        Kind.GARBLED,
                        reply.from() + ": HTTP " + reply.status() + " ('" + reply.excerpt()
                                + "'). Is this the peer port of etcd?");
            }
            return reply;
        });
    }

    private static String clusterVersionOf(HttpReply reply) {
        String version = EtcdJson.text(EtcdJson.object(reply), "etcdcluster");
        if (version.isEmpty()) {
            throw new IllegalArgumentException("no cluster version");
        }
        return version;
    }

    private static ClusterInfo info(HttpReply reply, String clusterVersion) {
        String cluster =
                reply.clusterId().orElseThrow(() -> new IllegalArgumentException("no header X-Etcd-Cluster-Id"));
        return new ClusterInfo(
                ClusterId.parseHex(cluster),
                EtcdJson.members(EtcdJson.array(reply), "id", MemberId::parseDecimal),
                clusterVersion,
                false);
    }
}
