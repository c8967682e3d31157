package io.etcdaws.released;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Lists the fields of JSON documents with their types and enumerated values, such as {@code plan .decision.kind = wait}. The fields of
 * decisions and peers depend on their kind, so their paths contain it: {@code plan .decision(wait).fix is text}.
 */
public final class JsonShape {
    /** The fields whose values are names from a fixed set. */
    private static final Pattern ENUMERATED = Pattern.compile(
            "\\.(kind|rule|state|role|outcome|transition|level|mood|move|topic|initialClusterState|initial-cluster-state|proxy"
                    + "|old[A-Z]\\w+|decision\\.title|dataDirectory(\\.content)?|checks\\[]\\.name)$");

    private final Set<String> lines = new TreeSet<>();

    public void add(String document, String json) {
        add(document + " ", document + " ", JsonParser.parseString(json));
    }

    public Set<String> lines() {
        return lines;
    }

    private void add(String path, String pathWithKinds, JsonElement element) {
        if (element instanceof JsonObject object) {
            String parent = pathWithKinds + kindOf(path, object);
            object.asMap().forEach((name, value) -> addField(path + "." + name, parent + "." + name, value));
        } else if (element instanceof JsonArray array) {
            array.forEach(value -> addField(path + "[]", pathWithKinds + "[]", value));
        }
    }

    private void addField(String path, String pathWithKinds, JsonElement value) {
        lines.add(pathWithKinds + " is " + typeOf(value));
        if (value instanceof JsonPrimitive name && ENUMERATED.matcher(path).find()) {
            // Text for people may follow after a colon.
            String text = name.getAsString().replaceFirst(": .*", ": ...");
            if (!text.isEmpty() && !text.equals(Specimens.TEXT)) {
                lines.add(path + " = " + text);
            }
        }
        add(path, pathWithKinds, value);
    }

    private static String kindOf(String path, JsonObject object) {
        String field = path.endsWith(".decision") ? "kind" : path.endsWith(".peers[]") ? "state" : "";
        return object.has(field) ? "(" + object.get(field).getAsString() + ")" : "";
    }

    private static String typeOf(JsonElement value) {
        if (value instanceof JsonPrimitive plain) {
            return plain.isString() ? "text" : plain.isNumber() ? "a number" : "a boolean";
        }
        return value.isJsonArray() ? "a list" : value.isJsonObject() ? "an object" : "null";
    }
}
