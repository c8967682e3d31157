package io.etcdaws.it;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.DoubleStream;

/** The harness's client for etcd's JSON gateway and the management endpoint. It also reaches isolated nodes. */
public final class EtcdGateway {
    private static final Gson GSON = new Gson();
    private static final HttpClient HTTP = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(1))
            .build();

    private EtcdGateway() {}

    /** Calls a node's etcd. The result is empty if the call fails or times out. */
    public static CompletableFuture<Optional<JsonObject>> ask(
            LabNode node, String path, Map<String, ?> body, Duration limit) {
        return ask(node, path, body, Optional.empty(), limit);
    }

    /** The same with the token of a user, if there is one. */
    public static CompletableFuture<Optional<JsonObject>> ask(
            LabNode node, String path, Map<String, ?> body, Optional<String> token, Duration limit) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node.labUrl() + "/v3/" + path))
                .timeout(limit)
                .POST(BodyPublishers.ofString(GSON.toJson(body)));
        token.ifPresent(it -> request.header("Authorization", it));
        return HTTP.sendAsync(request.build(), BodyHandlers.ofString())
                .thenApply(EtcdGateway::read)
                .exceptionally(_ -> Optional.empty());
    }

    private static Optional<JsonObject> read(HttpResponse<String> response) {
        return response.statusCode() == 200
                ? Optional.of(GSON.fromJson(response.body(), JsonObject.class))
                : Optional.empty();
    }

    public static CompletableFuture<Optional<JsonObject>> status(LabNode node, Duration limit) {
        return ask(node, "maintenance/status", Map.of(), limit);
    }

    /** etcd leaves out empty arrays. */
    public static List<JsonElement> array(JsonObject json, String key) {
        return json.has(key) ? json.getAsJsonArray(key).asList() : List.of();
    }

    /** A member or cluster id in hexadecimal, as etcdctl and etcd-aws write it. */
    public static String id(JsonObject json, String key) {
        return Long.toHexString(Long.parseUnsignedLong(json.get(key).getAsString()));
    }

    /** Writes a key through a node. Returns whether etcd acknowledged the write. */
    public static boolean put(LabNode node, String key, byte[] value, Duration limit) {
        Map<String, String> body =
                Map.of("key", encode(key), "value", Base64.getEncoder().encodeToString(value));
        return ask(node, "kv/put", body, limit).join().isPresent();
    }

    /** The value of one of etcd's metrics that has no labels. */
    public static double metric(LabNode node, String name) {
        return samples(node, name + " ").findFirst().orElseThrow();
    }

    /** The sum of one of etcd's metrics over all its labels. */
    public static double sumOfMetric(LabNode node, String name) {
        return samples(node, name + "{").sum();
    }

    /** The size of the page with etcd's metrics, in bytes. */
    public static int sizeOfMetrics(LabNode node) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(node.labUrl() + "/metrics")).build();
        return HTTP.sendAsync(request, BodyHandlers.ofByteArray()).join().body().length;
    }

    private static DoubleStream samples(LabNode node, String prefix) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(node.labUrl() + "/metrics")).build();
        return HTTP.sendAsync(request, BodyHandlers.ofLines())
                .join()
                .body()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line ->
                        Double.parseDouble(line.substring(line.lastIndexOf(' ')).replace("Inf", "Infinity")));
    }

    /** Gets a page of a node's management endpoint. */
    public static Optional<HttpResponse<String>> management(LabNode node, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.address() + ":2378" + path))
                .timeout(Duration.ofSeconds(5))
                .build();
        return HTTP.sendAsync(request, BodyHandlers.ofString())
                .handle((response, _) -> Optional.ofNullable(response))
                .join();
    }

    /** The last round that a node has finished; empty if there is none, or if the node does not answer. */
    public static Optional<JsonObject> lastRound(LabNode node) {
        return management(node, "/status").flatMap(EtcdGateway::read).map(status -> status.getAsJsonObject("round"));
    }

    /** The gateway requires keys and values in Base64. */
    public static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    public static String decode(JsonElement json, String key) {
        String text = json.getAsJsonObject().get(key).getAsString();
        return new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8);
    }
}
