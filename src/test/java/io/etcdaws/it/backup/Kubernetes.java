package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.it.Certificates;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.awaitility.Awaitility;

/** A real kube-apiserver that encrypts secrets, and on request its controllers. */
public final class Kubernetes {
    private static final String ENCRYPTION = """
    {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": [{"resources": ["secrets"],
      "providers": [{"aesgcm": {"keys": [{"name": "lab", "secret": "MDEyMzQ1Njc4OWFiY2RlZg=="}]}}]}]}""";

    private final RecordingTest test;
    private final String url;
    private final HttpClient http;

    public Kubernetes(RecordingTest test, LabGroup group, LabNode etcd, String... options)
            throws IOException, GeneralSecurityException {
        this.test = test;
        this.url = "https://" + etcd.address() + ":6443/";
        Certificates.create(test.directory, group);
        this.http = trusting(test.directory.resolve("ca.pem"));
        Files.writeString(test.directory.resolve("tokens"), "secret,admin,1,system:masters\n");
        Files.writeString(test.directory.resolve("encryption"), ENCRYPTION);
        Stream<String> command = Stream.of(
                Tools.required("KUBE_APISERVER"),
                "--etcd-servers=" + etcd.labUrl(),
                "--etcd-compaction-interval=0",
                "--bind-address=" + etcd.address(),
                "--advertise-address=" + etcd.address(),
                "--endpoint-reconciler-type=none",
                "--tls-cert-file=node.pem",
                "--tls-private-key-file=node.key",
                "--token-auth-file=tokens",
                "--encryption-provider-config=encryption",
                "--service-account-key-file=node.key",
                "--service-account-signing-key-file=node.key",
                "--service-account-issuer=" + url,
                "--service-cluster-ip-range=10.96.0.0/24");
        start(
                "kube-apiserver",
                "readyz",
                Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }

    private static HttpClient trusting(Path authority) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        store.setCertificateEntry(
                "lab",
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(Files.readAllBytes(authority))));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(context)
                .build();
    }

    Processes.Running startControllers(String... options) throws IOException {
        Files.writeString(test.directory.resolve("kubeconfig"), """
    {"current-context": "lab", "contexts": [{"name": "lab", "context": {"cluster": "lab", "user": "lab"}}],
      "clusters": [{"name": "lab", "cluster": {"server": "%s", "certificate-authority": "ca.pem"}}],
      "users": [{"name": "lab", "user": {"token": "secret"}}]}""".formatted(url));
        Stream<String> command = Stream.of(
                Tools.required("KUBE_CONTROLLER_MANAGER"),
                "--kubeconfig=kubeconfig",
                "--leader-elect=false",
                "--secure-port=0",
                "--flex-volume-plugin-dir=plugins",
                "--root-ca-file=ca.pem",
                "--service-account-private-key-file=node.key");
        return start(
                "kube-controller-manager",
                "api/v1/namespaces/default/serviceaccounts/default",
                Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }

    private Processes.Running start(String name, String pathWhenReady, String... command) {
        Processes.Running server = Processes.start(test.directory, name, Map.of(), List.of(command));
        test.programs.add(server);
        Awaitility.await(name)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .failFast(() -> !server.process().isAlive())
                .until(() -> has(pathWhenReady));
        return server;
    }

    boolean has(String path) {
        return send("GET", path, "").statusCode() == 200;
    }

    public JsonObject get(String path) {
        return call("GET", path, "");
    }

    /** Fails unless the API server agrees. */
    public JsonObject call(String method, String path, String json) {
        HttpResponse<String> answer = send(method, path, json);
        assertEquals(2, answer.statusCode() / 100, answer.body());
        return JsonParser.parseString(answer.body()).getAsJsonObject();
    }

    /** The JSON may have single quotes. */
    public HttpResponse<String> send(String method, String path, String json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofSeconds(20))
                .header("Authorization", "Bearer secret")
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }
}
