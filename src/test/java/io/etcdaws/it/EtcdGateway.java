package io.etcdaws.it;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The harness's client for etcd's JSON gateway and the management endpoint. It also reaches isolated nodes. */
final class EtcdGateway {
    private static final HttpClient HTTP = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(1))
            .build();

    private EtcdGateway() {}

    /** Calls a node's etcd. The result is empty if the call fails or times out. */
    static CompletableFuture<Optional<JsonObject>> ask(LabNode node, String path, JsonObject body, Duration limit) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.labUrl() + path))
                .timeout(limit)
                .POST(BodyPublishers.ofString(body.toString()))
                .build();
        return HTTP.sendAsync(request, BodyHandlers.ofString())
                .handle((response, failure) -> failure == null ? read(response) : Optional.empty());
    }

    private static Optional<JsonObject> read(HttpResponse<String> response) {
        try {
            return response.statusCode() == 200
                    ? Optional.of(JsonParser.parseString(response.body()).getAsJsonObject())
                    : Optional.empty();
        } catch (JsonParseException | IllegalStateException cut) {
            return Optional.empty();
        }
    }

    /** Writes a key through a node. Returns whether etcd acknowledged the write. */
    static boolean put(LabNode node, String key, byte[] value, Duration limit) {
        JsonObject body = new JsonObject();
        body.addProperty("key", encode(key));
        body.addProperty("value", Base64.getEncoder().encodeToString(value));
        return ask(node, "/v3/kv/put", body, limit).join().isPresent();
    }

    /** Gets a page of a node's management endpoint. */
    static Optional<HttpResponse<String>> management(LabNode node, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.address() + ":2378" + path))
                .timeout(Duration.ofSeconds(5))
                .build();
        return HTTP.sendAsync(request, BodyHandlers.ofString())
                .handle((response, failure) -> Optional.ofNullable(response))
                .join();
    }

    /** The gateway requires keys and values in Base64. */
    static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    static String decode(String text) {
        return new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8);
    }
}
