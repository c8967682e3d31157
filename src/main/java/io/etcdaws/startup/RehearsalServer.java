package io.etcdaws.startup;

import io.etcdaws.platform.os.ActorSystems;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.sandbox.aws.EmulatedAws;
import io.etcdaws.sandbox.aws.EmulatedGroup;
import io.etcdaws.sandbox.aws.EmulatedInstance;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** A fake group of one instance for {@link Rehearsal}: the sandbox's AWS, and etcd's answers, on 127.0.0.1. */
final class RehearsalServer {
    private static final String LOCALHOST = "127.0.0.1";
    private static final String HEADER = "\"header\":{\"cluster_id\":\"1\",\"member_id\":\"1\"}";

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
        String urls = "\"name\":\"" + instance.id() + "\",\"peerURLs\":[\"http://127.0.0.1:2380\"],"
                + "\"clientURLs\":[\"http://127.0.0.1:2379\"]";
        String answer = switch (request.getUri().path()) {
            case "/version" -> "{\"etcdserver\":\"3.5.0\",\"etcdcluster\":\"3.5.0\"}";
            case "/members" -> "[{\"id\":1," + urls + "}]";
            case "/v3/cluster/member/list" -> "{" + HEADER + ",\"members\":[{\"ID\":\"1\"," + urls + "}]}";
            case "/v3/maintenance/status" ->
                "{" + HEADER + ",\"version\":\"3.5.0\",\"leader\":\"1\",\"raftIndex\":\"1\",\"raftTerm\":\"1\","
                        + "\"raftAppliedIndex\":\"1\"}";
            case "/health" -> "{\"health\":\"true\"}";
            default -> "";
        };
        return HttpResponse.create()
                .withStatus(answer.isEmpty() ? 404 : 200)
                .addHeader(RawHeader.create("X-Etcd-Cluster-Id", "1"))
                .withEntity(ContentTypes.APPLICATION_JSON, answer);
    }
}
