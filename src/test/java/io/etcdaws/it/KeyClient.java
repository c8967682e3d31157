package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.TreeMap;

/** A client that makes every kind of change, and fails if etcd refuses it. */
public record KeyClient(LabNode node) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public JsonObject call(String path, String json) {
        HttpResponse<String> answer = send(path, json);
        assertEquals(200, answer.statusCode(), answer.body());
        return JsonParser.parseString(answer.body()).getAsJsonObject();
    }

    public HttpResponse<String> send(String path, String json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.labUrl() + "/v3/" + path))
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }

    public static String put(String key, String value, long lease) {
        return "{\"key\":\"%s\",\"value\":\"%s\",\"lease\":\"%d\"}"
                .formatted(EtcdGateway.encode(key), EtcdGateway.encode(value), lease);
    }

    public static String range(String from, String to) {
        return "{\"key\":\"%s\",\"range_end\":\"%s\"}".formatted(EtcdGateway.encode(from), EtcdGateway.encode(to));
    }

    /** Returns the revision. */
    public long write(String key, String value) {
        return revisionIn(call("kv/put", put(key, value, 0)));
    }

    public long grant(long seconds) {
        return call("lease/grant", "{\"TTL\":" + seconds + "}").get("ID").getAsLong();
    }

    public JsonObject all() {
        return call("kv/range", range("\0", "\0"));
    }

    public static long revisionIn(JsonObject answer) {
        return answer.getAsJsonObject("header").get("revision").getAsLong();
    }

    /** Each key with its value, the revision of its last change, its version and its lease. */
    public static Map<String, String> keysIn(JsonObject answer) {
        Map<String, String> keys = new TreeMap<>();
        for (JsonElement found : EtcdGateway.array(answer, "kvs")) {
            JsonObject key = found.getAsJsonObject();
            keys.put(
                    EtcdGateway.decode(key, "key"),
                    describe(
                            key.has("value") ? EtcdGateway.decode(key, "value") : "",
                            key.get("mod_revision").getAsLong(),
                            key.get("version").getAsLong(),
                            key.has("lease") ? key.get("lease").getAsLong() : 0));
        }
        return keys;
    }

    public static String describe(String value, long revision, long version, long lease) {
        return value + " at " + revision + ", version " + version + ", lease " + lease;
    }
}
