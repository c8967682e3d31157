package io.etcdaws.sandbox.aws;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Adds what only tests need to the emulated AWS: outages, notices, a change of roles, and a count of the requests. */
public final class ControlledAws extends EmulatedAws {
    /** Holds the metadata that only some instances have, by instance id and path. */
    private final Map<String, String> notices = new ConcurrentHashMap<>();

    private final Set<String> withSecondRole = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> requests = new ConcurrentHashMap<>();

    private volatile Function<String, EmulatedOutage> apiOutage = _ -> EmulatedOutage.NONE;
    private volatile Function<String, EmulatedOutage> metadataOutage = _ -> EmulatedOutage.NONE;

    public ControlledAws(ActorSystem<?> system, EmulatedGroup emulatedGroup) {
        super(system, emulatedGroup);
    }

    /** Sets how calls of the APIs fail from now on, by action. */
    public void failApis(Function<String, EmulatedOutage> byAction) {
        apiOutage = byAction;
    }

    /** Sets how requests for metadata fail from now on, by instance id. */
    public void failMetadata(Function<String, EmulatedOutage> byInstance) {
        metadataOutage = byInstance;
    }

    /** Gives an instance another role. The APIs refuse the key of its first role from now on. */
    public void changeRole(String id) {
        withSecondRole.add(id);
    }

    /** Announces the interruption of a spot instance in its metadata. */
    public void interrupt(String id) {
        notices.put(
                id + "/latest/meta-data/spot/instance-action", "{\"action\":\"terminate\",\"time\":\"" + LATER + "\"}");
    }

    /** Recommends in an instance's metadata to replace it. */
    public void recommendRebalance(String id) {
        notices.put(id + "/latest/meta-data/events/recommendations/rebalance", "{\"noticeTime\":\"" + LATER + "\"}");
    }

    /** Returns how often each action of the APIs and each path of the metadata was requested. */
    public Map<String, Long> requests() {
        return Map.copyOf(requests);
    }

    private static HttpResponse refuseKey(AwsQueryRequest query) {
        return refuse(
                query,
                isScaling(query)
                        ? new AwsErrorException(403, "InvalidClientTokenId", "The key is invalid.")
                        : new AwsErrorException(401, "AuthFailure", "The key is invalid."));
    }

    @Override
    CompletionStage<HttpResponse> api(AwsQueryRequest query, HttpRequest request) {
        String signature =
                request.getHeader("Authorization").map(HttpHeader::value).orElse("");
        boolean revoked = withSecondRole.stream().anyMatch(id -> signature.contains(id + "/"));
        if (revoked) {
            return completedFuture(refuseKey(query));
        }
        requests.merge(query.action(), 1L, Long::sum);
        AwsErrorException throttled = isScaling(query)
                ? new AwsErrorException("Throttling", "Rate exceeded")
                : new AwsErrorException(503, "RequestLimitExceeded", "Request limit exceeded.");
        return switch (apiOutage.apply(query.action())) {
            case NONE -> super.api(query, request);
            case THROTTLED -> completedFuture(refuse(query, throttled));
            case SERVER_ERROR ->
                completedFuture(refuse(query, new AwsErrorException(500, "InternalFailure", "Internal failure")));
            case DENIED ->
                completedFuture(refuse(query, new AwsErrorException(403, "AccessDenied", "Not authorized.")));
            case RESOURCE_IN_USE ->
                completedFuture(refuse(query, new AwsErrorException("ResourceInUse", "The resource is in use.")));
            case NO_ANSWER -> new CompletableFuture<>();
            case GARBAGE -> completedFuture(xml(200, "<" + query.action() + "Response><"));
            case EMPTY -> completedFuture(call(query, new EmulatedGroup("", "", 0, InstantSource.system())));
        };
    }

    @Override
    CompletionStage<HttpResponse> answer(EmulatedInstance instance, HttpRequest request) {
        String path = request.getUri().path();
        requests.merge(path, 1L, Long::sum);
        return switch (metadataOutage.apply(instance.id())) {
            case NONE -> super.answer(instance, request);
            case THROTTLED -> completedFuture(plain(429, "429 - Too Many Requests"));
            case SERVER_ERROR, RESOURCE_IN_USE, DENIED -> completedFuture(plain(500, "500 - Internal Server Error"));
            case NO_ANSWER -> new CompletableFuture<>();
            case GARBAGE -> completedFuture(plain(200, "{"));
            case EMPTY -> completedFuture(plain(200, ""));
        };
    }

    @Override
    String accessKeyOf(EmulatedInstance instance) {
        return instance.id() + (withSecondRole.contains(instance.id()) ? "-second" : "");
    }

    @Override
    HttpResponse readOther(EmulatedInstance instance, String path) {
        return Optional.ofNullable(notices.get(instance.id() + path))
                .map(notice -> plain(200, notice))
                .orElseGet(() -> super.readOther(instance, path));
    }

    @Override
    CompletionStage<HttpResponse> systemsManager(String action, String body) {
        requests.merge(action, 1L, Long::sum);
        return switch (apiOutage.apply(action)) {
            case NONE -> super.systemsManager(action, body);
            case DENIED ->
                completedFuture(
                        SystemsManagerApi.refuse(new AwsErrorException("AccessDeniedException", "Not authorized.")));
            case THROTTLED ->
                completedFuture(
                        SystemsManagerApi.refuse(new AwsErrorException("ThrottlingException", "Rate exceeded")));
            case SERVER_ERROR, RESOURCE_IN_USE ->
                completedFuture(SystemsManagerApi.refuse(new AwsErrorException(500, "InternalServerError", "")));
            // The request has arrived.
            case GARBAGE, EMPTY -> super.systemsManager(action, body).thenApply(_ -> plain(502, ""));
            case NO_ANSWER -> new CompletableFuture<>();
        };
    }
}
