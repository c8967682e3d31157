package io.etcdaws.etcd;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.etcdaws.etcd.EtcdException.Kind;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.PeerUrl;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Reads etcd's JSON. Zero values are absent, and 64-bit numbers are unsigned and may be text. */
final class EtcdJson {
    private EtcdJson() {}

    /**
     * Reads a JSON object.
     *
     * @throws EtcdException of kind GARBLED for other content
     */
    static JsonObject object(HttpReply reply) {
        return parse(reply, JsonElement::getAsJsonObject);
    }

    static JsonArray array(HttpReply reply) {
        return parse(reply, JsonElement::getAsJsonArray);
    }

    /** Empty if absent. */
    static String text(JsonObject object, String field) {
        JsonElement value = object.get(field);
        return value != null && value.isJsonPrimitive() ? value.getAsString() : "";
    }

    /** 0 if absent. */
    static long unsigned(JsonObject object, String field) {
        String text = text(object, field);
        return text.isEmpty() ? 0 : Long.parseUnsignedLong(text);
    }

    static boolean readBoolean(JsonObject object, String field) {
        return text(object, field).equals("true");
    }

    /** Empty if absent. */
    static JsonObject inner(JsonObject object, String field) {
        return object.get(field) instanceof JsonObject value ? value : new JsonObject();
    }

    /** Empty if absent. */
    static JsonArray list(JsonObject object, String field) {
        return object.get(field) instanceof JsonArray value ? value : new JsonArray();
    }

    /**
     * A list of members.
     *
     * @param idField {@code ID} in v3, {@code id} elsewhere
     * @param id reads its spelling: decimal in v3 and on the peer port, hexadecimal in v2
     * @throws IllegalArgumentException if a member is malformed
     */
    static List<Member> members(JsonArray array, String idField, Function<String, MemberId> id) {
        List<Member> members = new ArrayList<>();
        for (JsonElement element : array) {
            JsonObject member = element.getAsJsonObject();
            List<PeerUrl> peerUrls =
                    texts(member, "peerURLs").stream().map(PeerUrl::parse).toList();
            if (peerUrls.isEmpty()) {
                throw new IllegalArgumentException("a member without peer URLs");
            }
            members.add(new Member(
                    id.apply(text(member, idField)),
                    text(member, "name"),
                    peerUrls,
                    texts(member, "clientURLs"),
                    readBoolean(member, "isLearner")));
        }
        return members;
    }

    /** A member's peer URLs, in the format that both APIs accept. */
    static JsonObject peerUrls(PeerUrl only) {
        JsonArray peerUrls = new JsonArray();
        peerUrls.add(only.text());
        JsonObject request = new JsonObject();
        request.add("peerURLs", peerUrls);
        return request;
    }

    /** Reads a reply, and names it in the failure if it has unexpected content. */
    static <T> T read(HttpReply reply, Function<HttpReply, T> reader) {
        try {
            return reader.apply(reply);
        } catch (JsonParseException | IllegalStateException | IllegalArgumentException | ClassCastException e) {
            throw new EtcdException(
                    Kind.GARBLED,
                    reply.from() + ": HTTP " + reply.status() + " with an answer that is not from etcd"
                            + " ('" + reply.excerpt()
                            + "': " + e.getMessage() + ")");
        }
    }

    private static List<String> texts(JsonObject object, String field) {
        List<String> texts = new ArrayList<>();
        list(object, field).forEach(element -> texts.add(element.getAsString()));
        return texts;
    }

    private static <T> T parse(HttpReply reply, Function<JsonElement, T> as) {
        return read(reply, it -> as.apply(JsonParser.parseString(it.body())));
    }
}
