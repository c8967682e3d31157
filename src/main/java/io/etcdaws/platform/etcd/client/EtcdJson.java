package io.etcdaws.platform.etcd.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * An object in etcd's JSON. etcd omits zero values, so an absent field reads as 0, false or empty. 64-bit numbers are
 * unsigned and may be text. {@link HttpReply#read} reports malformed content.
 */
record EtcdJson(JsonObject fields) {
    EtcdJson() {
        this(new JsonObject());
    }

    static EtcdJson parse(String text) {
        return new EtcdJson(JsonParser.parseString(text).getAsJsonObject());
    }

    static Stream<EtcdJson> objectsIn(JsonElement array) {
        return array.getAsJsonArray().asList().stream().map(it -> new EtcdJson(it.getAsJsonObject()));
    }

    String text(String field) {
        return fields.get(field) instanceof JsonPrimitive value ? value.getAsString() : "";
    }

    long unsigned(String field) {
        return text(field).isEmpty() ? 0 : Long.parseUnsignedLong(text(field));
    }

    boolean isTrue(String field) {
        return text(field).equals("true");
    }

    EtcdJson object(String field) {
        return fields.get(field) instanceof JsonObject value ? new EtcdJson(value) : new EtcdJson();
    }

    Stream<EtcdJson> objects(String field) {
        return objectsIn(array(field));
    }

    Stream<String> texts(String field) {
        return array(field).asList().stream().map(JsonElement::getAsString);
    }

    private JsonArray array(String field) {
        return fields.get(field) instanceof JsonArray value ? value : new JsonArray();
    }

    /** The APIs and the peer port differ only in how they spell a member's id. */
    Member toMember(String idField, Function<String, MemberId> id) {
        List<PeerUrl> peerUrls = texts("peerURLs").map(PeerUrl::parse).toList();
        if (peerUrls.isEmpty()) {
            throw new IllegalArgumentException("a member without peer URLs");
        }
        List<String> clientUrls = texts("clientURLs").toList();
        return new Member(id.apply(text(idField)), text("name"), peerUrls, clientUrls, isTrue("isLearner"));
    }

    EtcdJson put(String field, String value) {
        fields.addProperty(field, value);
        return this;
    }

    /** Omits false, because old versions refuse a field that they do not know. */
    EtcdJson put(String field, boolean value) {
        if (value) {
            fields.addProperty(field, true);
        }
        return this;
    }

    /** etcd takes keys and values in Base64. */
    EtcdJson putBytes(String field, String text) {
        return put(field, Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)));
    }

    EtcdJson put(String field, EtcdJson object) {
        fields.add(field, object.fields());
        return this;
    }

    /** Puts a list with one element. */
    EtcdJson putOnly(String field, EtcdJson element) {
        fields.add(field, new JsonArray());
        array(field).add(element.fields());
        return this;
    }

    EtcdJson put(String field, long value) {
        fields.addProperty(field, value);
        return this;
    }

    EtcdJson put(PeerUrl only) {
        fields.add("peerURLs", new JsonArray());
        array("peerURLs").add(only.text());
        return this;
    }

    HttpRequest asBodyOf(HttpRequest request) {
        return request.withEntity(ContentTypes.APPLICATION_JSON, fields.toString());
    }
}
