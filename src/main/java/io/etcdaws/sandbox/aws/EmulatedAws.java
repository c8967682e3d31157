package io.etcdaws.sandbox.aws;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.ServerBuilder;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.settings.ServerSettings;

/** Serves an {@link EmulatedGroup} over HTTP: the AWS APIs and the metadata of each instance (IMDSv2). Signatures are not checked. */
public class EmulatedAws {
    private static final int MAX_BODY_BYTES = 1024 * 1024;
    private static final long MOST_MILLIS = 5000;
    private static final String TOKEN_HEADER = "X-aws-ec2-metadata-token";
    private static final String TTL_HEADER = "X-aws-ec2-metadata-token-ttl-seconds";
    private static final String TOKEN = "/latest/api/token";
    private static final String ROLES = "/latest/meta-data/iam/security-credentials/";
    static final String LATER = "2100-01-01T00:00:00Z";

    private final ActorSystem<?> system;
    final EmulatedGroup emulatedGroup;

    private final Map<String, String> tokens = new ConcurrentHashMap<>();

    private final Map<String, ServerBinding> metadata = new ConcurrentHashMap<>();

    private volatile Optional<SystemsManagerApi> systemsManager = Optional.empty();

    public EmulatedAws(ActorSystem<?> system, EmulatedGroup emulatedGroup) {
        this.system = system;
        this.emulatedGroup = emulatedGroup;
    }

    /** Serves the APIs on a free port, and returns the URL. */
    public CompletionStage<String> serveApis(String address) {
        return server(address).bind(this::onCall).thenApply(EmulatedAws::url);
    }

    /** Serves the APIs over TLS, with the key in a PKCS #12 store. Returns the port. */
    public CompletionStage<Integer> serveApis(String address, Path store, String password)
            throws IOException, GeneralSecurityException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(store.toFile(), password.toCharArray()), password.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        return server(address)
                .enableHttps(ConnectionContext.httpsServer(tls))
                .bind(this::onCall)
                .thenApply(binding -> binding.localAddress().getPort());
    }

    /** Serves an instance's metadata on a free port, and returns the URL. */
    public CompletionStage<String> serveMetadata(EmulatedInstance instance) {
        return server("127.0.0.1")
                .bind((HttpRequest request) -> metadata(instance, request))
                .thenApply(binding -> {
                    metadata.put(instance.id(), binding);
                    return url(binding);
                });
    }

    /** Turns off the warnings about headers, because Pekko HTTP cannot parse AWS's signatures and user agents. */
    private ServerBuilder server(String address) {
        ServerSettings settings = ServerSettings.create(Adapter.toClassic(system));
        return Http.get(system)
                .newServerAt(address, 0)
                .withSettings(
                        settings.withParserSettings(settings.getParserSettings().withIllegalHeaderWarnings(false)));
    }

    public void withdrawMetadata(EmulatedInstance instance) {
        Optional.ofNullable(metadata.remove(instance.id())).ifPresent(ServerBinding::unbind);
    }

    private static String url(ServerBinding binding) {
        return "http://" + binding.localAddress().getHostString() + ":"
                + binding.localAddress().getPort();
    }

    private CompletionStage<HttpResponse> onCall(HttpRequest request) {
        if (request.getHeader("Origin").isPresent()) {
            request.discardEntityBytes(system);
            return completedFuture(plain(403, "websites may not use this"));
        }
        return request.entity()
                .toStrict(MOST_MILLIS, MAX_BODY_BYTES, system)
                .thenApply(body -> body.getData().utf8String())
                .thenCompose(body -> request.getHeader("X-Amz-Target")
                        .map(HttpHeader::value)
                        .filter(it -> it.startsWith(SystemsManagerApi.TARGET))
                        .map(target -> systemsManager(target.substring(SystemsManagerApi.TARGET.length()), body))
                        .orElseGet(() -> api(AwsQueryRequest.parse(body), request)));
    }

    /** Gives the instances an agent of Systems Manager. */
    public void connect(SystemsManagerApi.Agents agents) {
        systemsManager = Optional.of(new SystemsManagerApi(emulatedGroup, agents));
    }

    CompletionStage<HttpResponse> systemsManager(String action, String body) {
        return completedFuture(
                systemsManager.map(it -> it.answer(action, body)).orElseGet(() -> plain(404, "404 - Not Found")));
    }

    CompletionStage<HttpResponse> api(AwsQueryRequest query, HttpRequest request) {
        return completedFuture(call(query, emulatedGroup));
    }

    static HttpResponse call(AwsQueryRequest query, EmulatedGroup of) {
        try {
            return xml(200, isScaling(query) ? new AutoScalingApi(of).answer(query) : new Ec2Api(of).answer(query));
        } catch (AwsErrorException awsErrorException) {
            return refuse(query, awsErrorException);
        }
    }

    static HttpResponse refuse(AwsQueryRequest query, AwsErrorException awsErrorException) {
        return xml(
                awsErrorException.status(),
                isScaling(query) ? AutoScalingApi.error(awsErrorException) : Ec2Api.error(awsErrorException));
    }

    static boolean isScaling(AwsQueryRequest query) {
        return query.find("Version").orElse("").equals(AutoScalingApi.VERSION);
    }

    private CompletionStage<HttpResponse> metadata(EmulatedInstance launched, HttpRequest request) {
        request.discardEntityBytes(system);
        EmulatedInstance instance = emulatedGroup.find(launched.id()).orElse(launched);
        return answer(instance, request);
    }

    CompletionStage<HttpResponse> answer(EmulatedInstance instance, HttpRequest request) {
        return completedFuture(
                request.getUri().path().equals(TOKEN) ? token(instance, request) : read(instance, request));
    }

    String accessKeyOf(EmulatedInstance instance) {
        return instance.id();
    }

    HttpResponse readOther(EmulatedInstance instance, String path) {
        return plain(404, "404 - Not Found");
    }

    private HttpResponse read(EmulatedInstance instance, HttpRequest request) {
        String token = request.getHeader(TOKEN_HEADER).map(HttpHeader::value).orElse("");
        if (!instance.address().equals(tokens.get(token))) {
            return plain(401, "401 - Unauthorized");
        }
        String path = request.getUri().path();
        return switch (path) {
            case "/latest/dynamic/instance-identity/document" -> {
                JsonObject document = new JsonObject();
                document.addProperty("availabilityZone", instance.zone());
                document.addProperty("instanceId", instance.id());
                document.addProperty(
                        "privateIp", emulatedGroup.subnet().hasIpv4() ? instance.address() : instance.ipv6Address());
                document.addProperty("region", EmulatedGroup.REGION);
                yield plain(200, document.toString());
            }
            case "/latest/meta-data/autoscaling/target-lifecycle-state" -> plain(200, instance.target());
            case "/latest/meta-data/instance-id" -> plain(200, instance.id());
            case "/latest/meta-data/ipv6" ->
                emulatedGroup.subnet().hasIpv6() ? plain(200, instance.ipv6Address()) : plain(404, "404 - Not Found");
            case "/latest/meta-data/placement/region" -> plain(200, EmulatedGroup.REGION);
            case "/latest/meta-data/services/domain" -> plain(200, "amazonaws.com");
            case ROLES -> plain(200, "node");
            case ROLES + "node" -> {
                JsonObject credentials = new JsonObject();
                credentials.addProperty("AccessKeyId", accessKeyOf(instance));
                credentials.addProperty("SecretAccessKey", "none");
                credentials.addProperty("Token", "none");
                credentials.addProperty("Expiration", LATER);
                yield plain(200, credentials.toString());
            }
            default -> readOther(instance, path);
        };
    }

    private HttpResponse token(EmulatedInstance instance, HttpRequest request) {
        Optional<String> seconds = request.getHeader(TTL_HEADER).map(HttpHeader::value);
        if (!request.method().equals(HttpMethods.PUT) || seconds.isEmpty()) {
            return plain(400, "400 - Bad Request");
        }
        String token = UUID.randomUUID().toString();
        tokens.put(token, instance.address());
        return plain(200, token).addHeader(RawHeader.create(TTL_HEADER, seconds.get()));
    }

    static HttpResponse xml(int status, String document) {
        HttpHeader id = RawHeader.create("x-amzn-RequestId", UUID.randomUUID().toString());
        HttpResponse response = HttpResponse.create().withStatus(status).addHeader(id);
        return response.withEntity(ContentTypes.TEXT_XML_UTF8, document);
    }

    static HttpResponse plain(int status, String text) {
        return HttpResponse.create().withStatus(status).withEntity(text);
    }
}
