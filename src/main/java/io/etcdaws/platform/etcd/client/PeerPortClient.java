package io.etcdaws.platform.etcd.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.gson.JsonParser;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.credentials.Credentials.Port;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * A member's peer port, which answers even if the client port does not.
 *
 * @param triesBothSchemes whether the member may listen with the other scheme
 * @param restored the clusters that are known to be restored; updated here, thread-safe
 */
record PeerPortClient(
        TimedRequestSequence requests, String baseUrl, boolean triesBothSchemes, Set<ClusterId> restored) {
    private static final String NOT_DECIDED = "not_decided";
    private static final int NOT_FOUND = 404;
    private static final Set<Kind> OF_OTHER_SCHEME = Set.of(Kind.TLS, Kind.BROKEN, Kind.GARBLED);

    /** The revision of an empty database. */
    private static final long FIRST_REVISION = 1;

    /**
     * What the peer port reports.
     *
     * @param members the member list, or the initial cluster
     * @param forming whether the cluster has never had a quorum, and so has no data
     */
    record ClusterInfo(ClusterId cluster, List<Member> members, String clusterVersion, boolean forming) {}

    CompletionStage<ClusterInfo> readClusterInfo() {
        return get("/version")
                .thenApply(reply -> reply.readJson(PeerPortClient::clusterVersionIn))
                .thenCompose(version -> get("/members").thenCompose(reply -> {
                    ClusterId cluster = reply.read(HttpReply::cluster);
                    List<Member> members = reply.read(PeerPortClient::membersIn);
                    return isForming(cluster, version)
                            .thenApply(forming -> new ClusterInfo(cluster, members, version, forming));
                }));
    }

    /** Whether something accepts a connection there. etcd-aws may lack the certificate that the port requires. */
    CompletionStage<Boolean> connects() {
        Set<Kind> noConnection = Set.of(Kind.CONNECTION_REFUSED, Kind.NO_CONNECTION, Kind.TIMED_OUT);
        return get("/version")
                .handle((_, failure) -> failure == null
                        || !noConnection.contains(EtcdException.of(failure).kind()));
    }

    /**
     * A restored cluster reports no version before its first quorum, like a new one. Only its revision shows the
     * difference. The result is kept, because etcd computes a hash for it.
     */
    private CompletionStage<Boolean> isForming(ClusterId cluster, String clusterVersion) {
        if (!clusterVersion.equals(NOT_DECIDED) || restored.contains(cluster)) {
            return completedFuture(false);
        }
        return revision().thenApply(revision -> {
            boolean hasData = revision.orElse(FIRST_REVISION) > FIRST_REVISION;
            if (hasData) {
                restored.add(cluster);
            }
            return !hasData;
        });
    }

    /** The revision of the member's data; empty before etcd 3.4. etcd computes a hash over all data for this call. */
    CompletionStage<OptionalLong> revision() {
        return askForHash(0)
                .thenApply(reply -> reply.status() == NOT_FOUND
                        ? OptionalLong.empty()
                        : OptionalLong.of(reply.readJson(PeerPortClient::revisionIn)));
    }

    CompletionStage<KeysHash> hash(long revision) {
        return askForHash(revision)
                .thenApply(reply -> reply.orRefusal().readJson(answer -> {
                    // It is -1 before the first compaction. After one at revision 0 it is missing, and the hashes stay
                    // the same.
                    String text = answer.text("compact_revision");
                    long compacted = text.isEmpty() ? -1 : Long.parseLong(text);
                    return new KeysHash(revisionIn(answer), compacted, answer.unsigned("hash"));
                }));
    }

    /** etcd takes messages from peers of any version 3. */
    CompletionStage<Void> deliver(ClusterId cluster, Path message) {
        HttpRequest request = HttpRequest.POST("/raft")
                .addHeader(RawHeader.create("X-Etcd-Cluster-ID", cluster.toString()))
                .addHeader(RawHeader.create("X-Server-Version", "3.4.0"))
                .withEntity(ContentTypes.APPLICATION_OCTET_STREAM, message);
        return send(request).thenAccept(HttpReply::orRefusal);
    }

    private CompletionStage<HttpReply> askForHash(long revision) {
        EtcdJson question = new EtcdJson().put("revision", revision);
        return send(question.asBodyOf(HttpRequest.GET("/members/hashkv")));
    }

    private CompletionStage<HttpReply> get(String path) {
        return send(HttpRequest.GET(path)).thenApply(reply -> {
            if (!reply.ok()) {
                throw reply.garbled("('" + reply.excerpt() + "'). Is this the peer port of etcd?");
            }
            return reply;
        });
    }

    private CompletionStage<HttpReply> send(HttpRequest request) {
        String other = baseUrl.startsWith("https:")
                ? baseUrl.replaceFirst("https", "http")
                : baseUrl.replaceFirst("http", "https");
        return requests.send(Port.PEER, baseUrl, request)
                .exceptionallyCompose(failure -> triesBothSchemes
                                && OF_OTHER_SCHEME.contains(
                                        EtcdException.of(failure).kind())
                        ? requests.send(Port.PEER, other, request)
                        : CompletableFuture.failedFuture(failure));
    }

    private static long revisionIn(EtcdJson answer) {
        long revision = answer.object("header").unsigned("revision");
        if (revision == 0) {
            throw new IllegalArgumentException("no revision");
        }
        return revision;
    }

    private static String clusterVersionIn(EtcdJson answer) {
        String version = answer.text("etcdcluster");
        if (version.isEmpty()) {
            throw new IllegalArgumentException("no cluster version");
        }
        return version;
    }

    private static List<Member> membersIn(HttpReply reply) {
        return EtcdJson.objectsIn(JsonParser.parseString(reply.body()))
                .map(it -> it.toMember("id", MemberId::parseDecimal))
                .toList();
    }
}
