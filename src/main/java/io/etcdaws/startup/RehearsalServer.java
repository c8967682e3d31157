package io.etcdaws.startup;

import com.google.gson.annotations.SerializedName;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.os.ActorSystems;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.sandbox.aws.EmulatedAws;
import io.etcdaws.sandbox.aws.EmulatedGroup;
import io.etcdaws.sandbox.aws.EmulatedInstance;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** A fake group of one instance for {@link Rehearsal}: the sandbox's AWS, and etcd's answers, on 127.0.0.1. */
final class RehearsalServer {
    private static final String LOCALHOST = "127.0.0.1";
    private static final String VERSION = "3.5.0";
    private static final Header HEADER = new Header("1", "1");

    private record Header(
            @SerializedName("cluster_id") String clusterId,
            @SerializedName("member_id") String memberId) {}

    private record Member(String name, List<String> peerURLs, List<String> clientURLs) {}

    private record Status(
            Header header, String version, String leader, String raftIndex, String raftTerm, String raftAppliedIndex) {}

    private final ActorSystem<Void> system = ActorSystems.start("stand-in");
    private final EmulatedGroup emulatedGroup = new EmulatedGroup("group", "127.0.0", 1, Threads::wallClock);
    private final EmulatedInstance instance = emulatedGroup.add();
    private final EmulatedAws aws = new EmulatedAws(system, emulatedGroup);

    /** Serves the AWS APIs over TLS, and returns the port. */
    int serveApis(Path store, String password) throws IOException, GeneralSecurityException {
        return aws.serveApis(LOCALHOST, store, password).toCompletableFuture().join();
    }

    /** Returns the URL. */
    String serveMetadata() {
        return aws.serveMetadata(instance).toCompletableFuture().join();
    }

    /** Returns the port. */
    int serveEtcd() {
        return Http.get(system)
                .newServerAt(LOCALHOST, 0)
                .bindSync(this::etcd)
                .toCompletableFuture()
                .join()
                .localAddress()
                .getPort();
    }

    private HttpResponse etcd(HttpRequest request) {
        request.discardEntityBytes(system);
        Member member = new Member(instance.id(), List.of("http://127.0.0.1:2380"), List.of("http://127.0.0.1:2379"));
        String answer = switch (request.getUri().path()) {
            case "/version" -> Json.line(Map.of("etcdserver", VERSION, "etcdcluster", VERSION));
            case "/members" -> Json.line(List.of(Json.merged(Map.of("id", 1), member)));
            case "/v3/cluster/member/list" ->
                Json.line(Map.of("header", HEADER, "members", List.of(Json.merged(Map.of("ID", "1"), member))));
            case "/v3/maintenance/status" -> Json.line(new Status(HEADER, VERSION, "1", "1", "1", "1"));
            case "/health" -> Json.line(Map.of("health", "true"));
            default -> "";
        };
        return HttpResponse.create()
                .withStatus(answer.isEmpty() ? 404 : 200)
                .addHeader(RawHeader.create("X-Etcd-Cluster-Id", "1"))
                .withEntity(ContentTypes.APPLICATION_JSON, answer);
    }
}
