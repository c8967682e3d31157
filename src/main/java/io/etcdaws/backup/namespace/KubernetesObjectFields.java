package io.etcdaws.backup.namespace;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonReader;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.pekko.util.ByteString;

/** A part of a stored Kubernetes object. Protocol buffers find a field by its number, and JSON by its name. */
sealed interface KubernetesObjectFields {
    /** All values of a field, which may be repeated or missing. */
    List<KubernetesObjectFields> all(int number, String name) throws IOException;

    /** A string with one character for each byte, or a number. A flag that is set is 1. */
    String text();

    default String text(int number, String name) throws IOException {
        return get(number, name).text();
    }

    /** A missing field is empty. */
    default KubernetesObjectFields get(int number, String name) throws IOException {
        List<KubernetesObjectFields> all = all(number, name);
        return all.isEmpty() ? new OfProtobuf(ByteString.emptyByteString()) : all.getFirst();
    }

    /** Fails for another format. Of JSON, it keeps only the named parts, because their tree needs much memory. */
    static KubernetesObjectFields of(ByteString value, Set<String> parts) throws IOException {
        ByteString magic = ByteString.fromString("k8s\0");
        if (value.take(magic.size()).equals(magic)) {
            return new OfProtobuf(value.drop(magic.size())).get(2, "raw");
        }
        JsonObject kept = new JsonObject();
        try (JsonReader reader =
                new JsonReader(new StringReader(new String(value.toArrayUnsafe(), StandardCharsets.ISO_8859_1)))) {
            reader.beginObject();
            while (kept.size() < parts.size() && reader.hasNext()) {
                String name = reader.nextName();
                if (parts.contains(name)) {
                    kept.add(name, JsonParser.parseReader(reader));
                } else {
                    reader.skipValue();
                }
            }
        } catch (JsonParseException | IllegalStateException e) {
            throw new IOException("it is no object of Kubernetes", e);
        }
        return new OfJson(kept);
    }

    record OfProtobuf(ByteString bytes) implements KubernetesObjectFields {
        @Override
        public List<KubernetesObjectFields> all(int number, String name) throws IOException {
            List<KubernetesObjectFields> found = new ArrayList<>();
            for (var message = new ProtobufReader(new ByteArrayInputStream(bytes.toArrayUnsafe()), bytes.size());
                    message.next(); ) {
                // Kubernetes also writes the fields that are zero or empty.
                if (message.field() == number && message.number() != 0) {
                    found.add(new OfProtobuf(
                            message.hasBytes()
                                    ? message.bytes()
                                    : ByteString.fromString(Long.toString(message.number()))));
                }
            }
            return found;
        }

        @Override
        public String text() {
            return new String(bytes.toArrayUnsafe(), StandardCharsets.ISO_8859_1);
        }
    }

    record OfJson(JsonElement json) implements KubernetesObjectFields {
        @Override
        public List<KubernetesObjectFields> all(int number, String name) {
            JsonElement field = json instanceof JsonObject object ? object.get(name) : null;
            if (field == null || field.isJsonNull()) {
                return List.of();
            }
            return (field instanceof JsonArray array ? array.asList() : List.of(field))
                    .stream().<KubernetesObjectFields>map(OfJson::new).toList();
        }

        @Override
        public String text() {
            if (json.equals(new JsonPrimitive(true))) {
                return "1";
            }
            return json.isJsonPrimitive() ? json.getAsString() : "";
        }
    }
}
