package io.etcdaws.platform.aws;

import static io.etcdaws.platform.aws.AwsCallException.Kind.OTHER;
import static io.etcdaws.platform.aws.AwsCallException.Kind.THROTTLED;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.MetadataAnnouncements;
import io.etcdaws.model.aws.MetadataAnnouncements.Rebalance;
import io.etcdaws.model.aws.MetadataAnnouncements.SpotAction;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.aws.AwsSettings.IpFamily;
import io.etcdaws.platform.http.NetworkRoute;
import io.etcdaws.platform.http.PooledHttp;
import io.etcdaws.platform.http.PooledHttp.Response;
import io.etcdaws.platform.os.ProcessUser;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Reads the instance metadata over HTTP, with a token (IMDSv2). Without a token only if the service gives none and the
 * operator allows it.
 */
public final class ImdsClient implements InstanceMetadata {
    private static final String TOKEN = "/latest/api/token";
    private static final String IDENTITY = "/latest/dynamic/instance-identity/document";
    private static final String IPV6 = "/latest/meta-data/ipv6";
    private static final String TARGET_STATE = "/latest/meta-data/autoscaling/target-lifecycle-state";
    private static final String SPOT_ACTION = "/latest/meta-data/spot/instance-action";
    private static final String REBALANCE = "/latest/meta-data/events/recommendations/rebalance";

    /** Saves a request for each reading; the service allows six hours. */
    private static final int TOKEN_SECONDS = 3 * 60 * 60;

    private static final int MAX_BODY_BYTES = 64 * 1024;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int MAX_SHOWN = 80;
    private static final Pattern TOKEN_FORM = Pattern.compile("[\\x21-\\x7e]+");
    private static final Pattern LIFECYCLE_FORM = Pattern.compile("[A-Za-z]+(:[A-Za-z]+)*");
    private static final Pattern REGION_FORM = Pattern.compile("[a-z0-9-]+");
    /** The answers of a service without IMDSv2. */
    private static final Set<Integer> NO_TOKENS_HERE = Set.of(403, 404, 405);

    private final AwsSettings settings;
    private final PooledHttp http;
    private final String base;

    /** The header with the last token; no header if the service needs none. Empty until the service was asked. */
    private volatile Optional<List<HttpHeader>> authorization = Optional.empty();

    private ImdsClient(AwsSettings settings, PooledHttp http) {
        this.settings = settings;
        this.http = http;
        this.base = settings.metadata().endpoint().toString().replaceAll("/+$", "");
    }

    public static ImdsClient create(ActorSystem<?> system, AwsSettings settings) {
        return new ImdsClient(
                settings, new PooledHttp(system, settings.metadata().timeout(), NetworkRoute.DIRECT));
    }

    @Override
    public CompletionStage<LocalNode> node() {
        return get(IDENTITY).thenCompose(reply -> {
            JsonObject document = document(IDENTITY, body(IDENTITY, reply));
            return address(document).thenApply(address -> node(document, address));
        });
    }

    @Override
    public CompletionStage<Optional<TerminationNotice>> notice() {
        return readIfPresent(TARGET_STATE, this::targetState)
                .thenCompose(target -> readIfPresent(SPOT_ACTION, this::spotAction)
                        .thenCompose(spot -> readIfPresent(REBALANCE, this::rebalance)
                                .thenApply(rebalance -> noticeIn(target, spot, rebalance))));
    }

    /** An item of the metadata, or why it cannot be read. */
    private record Item<T>(Optional<T> value, Optional<AwsCallException> failure) {}

    private <T> CompletionStage<Item<T>> readIfPresent(String path, Function<String, T> parse) {
        return get(path)
                .thenApply(reply ->
                        Optional.of(reply).filter(it -> it.status() != 404).map(it -> parse.apply(body(path, it))))
                .handle((value, failure) -> failure == null
                        ? new Item<>(value, Optional.empty())
                        : new Item<T>(Optional.empty(), Optional.of(AwsCallException.unwrap(failure))));
    }

    /** An item that cannot be read must neither hide a certain notice, nor look as if there were none. */
    private static Optional<TerminationNotice> noticeIn(
            Item<String> target, Item<SpotAction> spot, Item<Rebalance> rebalance) {
        Optional<TerminationNotice> notice =
                new MetadataAnnouncements(target.value(), spot.value(), rebalance.value()).notice();
        Optional<AwsCallException> failure = target.failure().or(spot::failure).or(rebalance::failure);
        if (failure.isPresent() && notice.filter(TerminationNotice::isCertain).isEmpty()) {
            throw failure.get();
        }
        return notice;
    }

    private String targetState(String state) {
        requireForm(TARGET_STATE, state, LIFECYCLE_FORM, "a lifecycle state");
        return state;
    }

    private SpotAction spotAction(String body) {
        JsonObject document = document(SPOT_ACTION, body);
        return new SpotAction(required(SPOT_ACTION, document, "action"), text(document, "time"));
    }

    private Rebalance rebalance(String body) {
        return new Rebalance(text(document(REBALANCE, body), "noticeTime"));
    }

    /** Retries once with a new token if the old one has expired. */
    private CompletionStage<Response> get(String path) {
        Optional<List<HttpHeader>> known = authorization;
        if (known.isEmpty()) {
            return getWithNewToken(path);
        }
        return send(HttpMethods.GET, path, known.get())
                .thenCompose(reply -> reply.status() == 401 ? getWithNewToken(path) : completedFuture(reply));
    }

    private CompletionStage<Response> getWithNewToken(String path) {
        HttpHeader lifetime = RawHeader.create("X-aws-ec2-metadata-token-ttl-seconds", "" + TOKEN_SECONDS);
        return send(HttpMethods.PUT, TOKEN, List.of(lifetime)).thenCompose(reply -> {
            boolean needsNone = NO_TOKENS_HERE.contains(reply.status())
                    && settings.metadata().v1Allowed();
            List<HttpHeader> headers = needsNone ? List.of() : List.of(tokenHeader(body(TOKEN, reply)));
            authorization = Optional.of(headers);
            return send(HttpMethods.GET, path, headers);
        });
    }

    private HttpHeader tokenHeader(String token) {
        requireForm(TOKEN, token, TOKEN_FORM, "a token");
        return RawHeader.create("X-aws-ec2-metadata-token", token);
    }

    private CompletionStage<Response> send(HttpMethod method, String path, List<HttpHeader> headers) {
        try {
            HttpRequest request =
                    HttpRequest.create(base + path).withMethod(method).withHeaders(headers);
            return http.send(request, MAX_BODY_BYTES).exceptionally(failure -> {
                throw unreachable(path, AwsCallException.causeOf(failure));
            });
        } catch (RuntimeException e) {
            String message = "cannot read the instance metadata at " + base + ": " + e.getMessage()
                    + "; check AWS_EC2_METADATA_SERVICE_ENDPOINT";
            return CompletableFuture.failedFuture(new AwsCallException(OTHER, message, false, e));
        }
    }

    private CompletionStage<HostAddress> address(JsonObject document) {
        Optional<String> own = text(document, "privateIp");
        // An IPv6-only instance has its IPv6 address there.
        boolean ipv6Only = own.filter(text -> text.contains(":")).isPresent();
        if (settings.group().ipFamily() == IpFamily.IPV4 && ipv6Only) {
            throw AwsCallException.of(
                    OTHER,
                    "this instance has only the IPv6 address " + own.get()
                            + ", but group.ip-family is ipv4. Set it to auto or ipv6 on all nodes");
        }
        if (settings.group().ipFamily() == IpFamily.IPV4 && own.isEmpty()) {
            throw unusable(IDENTITY, document.toString(), "a privateIp");
        }
        if (own.isPresent() && (ipv6Only || settings.group().ipFamily() != IpFamily.IPV6)) {
            return completedFuture(literal(IDENTITY, own.get(), ipv6Only));
        }
        return get(IPV6).thenApply(reply -> literal(IPV6, body(IPV6, reply), true));
    }

    private LocalNode node(JsonObject document, HostAddress address) {
        String id = required(IDENTITY, document, "instanceId");
        String region = settings.region().orElseGet(() -> required(IDENTITY, document, "region"));
        requireForm(IDENTITY, region, REGION_FORM, "a region");
        try {
            return new LocalNode(new InstanceId(id), address, region, required(IDENTITY, document, "availabilityZone"));
        } catch (IllegalArgumentException _) {
            throw unusable(IDENTITY, id, "an instance id");
        }
    }

    private JsonObject document(String path, String body) {
        try {
            return JsonParser.parseString(body).getAsJsonObject();
        } catch (JsonParseException | IllegalStateException _) {
            throw unusable(path, body, "a JSON document");
        }
    }

    private String required(String path, JsonObject document, String field) {
        return text(document, field).orElseThrow(() -> unusable(path, document.toString(), "the field " + field));
    }

    /** Empty if the field is missing, null or blank. */
    private static Optional<String> text(JsonObject document, String field) {
        return Optional.ofNullable(document.get(field))
                .filter(JsonElement::isJsonPrimitive)
                .map(JsonElement::getAsString)
                .filter(text -> !text.isBlank() && !text.equals("null"));
    }

    private HostAddress literal(String path, String text, boolean ipv6) {
        return Ec2InstanceParser.parse(text)
                .filter(address -> !address.isName() && address.isIpv6() == ipv6)
                .orElseThrow(() -> unusable(path, text, ipv6 ? "an IPv6 address" : "an IPv4 address"));
    }

    private void requireForm(String path, String text, Pattern form, String wanted) {
        if (!form.matcher(text).matches()) {
            throw unusable(path, text, wanted);
        }
    }

    private String body(String path, Response reply) {
        if (reply.status() != 200) {
            String message = "the instance metadata service answered " + reply.status() + " to " + base + path + ": ";
            boolean throttled = reply.status() == TOO_MANY_REQUESTS;
            throw new AwsCallException(
                    throttled ? THROTTLED : OTHER,
                    message + advice(path, reply.status()),
                    throttled || reply.status() >= 500,
                    null);
        }
        String body = reply.body().utf8String().trim();
        if (body.isEmpty() || body.equals("null")) {
            throw unusable(path, body, "a value");
        }
        return body;
    }

    private String advice(String path, int status) {
        if (status == TOO_MANY_REQUESTS) {
            return "it throttles this instance. If that continues, find the program that calls it too often";
        }
        if (status >= 500) {
            return "it is failing. If that continues, restart the instance";
        }
        if (path.equals(IPV6) && status == 404) {
            return "the instance has no IPv6 address";
        }
        if (path.equals(TOKEN) && status != 403) {
            return "it does not support tokens (IMDSv2). Check AWS_EC2_METADATA_SERVICE_ENDPOINT, or allow IMDSv1";
        }
        if (status == 401) {
            return "it rejected the token (IMDSv2). Check for a metadata proxy";
        }
        if (status == 403) {
            return "it is disabled for this instance, or blocked on it. Set the metadata option --http-endpoint enabled";
        }
        return "check AWS_EC2_METADATA_SERVICE_ENDPOINT";
    }

    private AwsCallException unusable(String path, String got, String wanted) {
        String message = "the instance metadata at " + base + path + " should contain " + wanted + ", not '"
                + AwsCallException.shorten(got, MAX_SHOWN) + "'; check AWS_EC2_METADATA_SERVICE_ENDPOINT";
        return AwsCallException.of(OTHER, message);
    }

    private AwsCallException unreachable(String path, Throwable reason) {
        String message = "cannot read the instance metadata at " + base + path + ": " + reason.getMessage()
                + adviceForOtherUser().map(it -> ". First " + it).orElse("")
                + ". In a container, use the host's network or allow a second hop (the metadata option --http-put-response-hop-limit 2); outside EC2, set AWS_EC2_METADATA_SERVICE_ENDPOINT";
        return new AwsCallException(OTHER, message, true, reason);
    }

    /** Empty for the two users that the guard of the metadata service always lets in. */
    public static Optional<String> adviceForOtherUser() {
        String user = ProcessUser.name();
        return ProcessUser.isRoot() || user.equals("etcd")
                ? Optional.empty()
                : Optional.of("try this with sudo, because a node keeps the user " + user
                        + " from the metadata service unless METADATA_USERS names that user");
    }
}
