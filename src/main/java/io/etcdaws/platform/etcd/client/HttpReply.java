package io.etcdaws.platform.etcd.client;

import com.google.gson.JsonParseException;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.etcd.EtcdException;
import java.util.Optional;
import java.util.function.Function;

/** A complete response with two of its headers. {@code from} is the method and URL of the request, for messages. */
record HttpReply(String from, int status, Optional<String> clusterId, Optional<String> date, String body) {
    private static final int EXCERPT_CHARACTERS = 200;

    boolean ok() {
        return status >= 200 && status < 300;
    }

    /** This reply, if etcd did not refuse the request. */
    HttpReply orRefusal() {
        if (!ok()) {
            throw EtcdErrorClassifier.of(this);
        }
        return this;
    }

    /** Reads this reply, and names it in the failure if it has unexpected content. */
    <T> T read(Function<HttpReply, T> reader) {
        try {
            return reader.apply(this);
        } catch (JsonParseException | IllegalStateException | IllegalArgumentException | ClassCastException e) {
            throw garbled("with an answer that is not from etcd ('" + excerpt() + "': " + e.getMessage() + ")");
        }
    }

    <T> T readJson(Function<EtcdJson, T> reader) {
        return read(_ -> reader.apply(EtcdJson.parse(body)));
    }

    EtcdJson json() {
        return readJson(json -> json);
    }

    /** Only within {@link #read}. */
    ClusterId cluster() {
        return ClusterId.parseHex(
                clusterId.orElseThrow(() -> new IllegalArgumentException("no header X-Etcd-Cluster-Id")));
    }

    EtcdException garbled(String why) {
        return new EtcdException(EtcdException.Kind.GARBLED, from + ": HTTP " + status + " " + why);
    }

    /** The start of the body, for messages. */
    String excerpt() {
        String line = body.strip().replaceAll("\\s+", " ");
        return line.length() <= EXCERPT_CHARACTERS ? line : line.substring(0, EXCERPT_CHARACTERS) + "…";
    }
}
