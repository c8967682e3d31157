package io.etcdaws.platform;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.Problem;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** Writes and reads records as JSON. The fields have the names and the order of the components. A null or an empty optional is left out. */
public final class Json {
    private static final JsonSerializer<Enum<?>> NAMES =
            (value, _, _) -> new JsonPrimitive(ObservationText.name(value));
    private static final JsonSerializer<Instant> MOMENTS = (moment, _, _) -> new JsonPrimitive(moment.toString());

    private static final JsonSerializer<Problem> PROBLEMS =
            (problem, _, context) -> context.serialize(problem.shown(null, null));

    private static final JsonSerializer<Optional<?>> OPTIONALS =
            (value, _, context) -> value.isPresent() ? context.serialize(value.get()) : JsonNull.INSTANCE;
    private static final JsonSerializer<OptionalLong> OPTIONAL_NUMBERS =
            (value, _, _) -> value.isPresent() ? new JsonPrimitive(value.getAsLong()) : JsonNull.INSTANCE;

    private static final Gson GSON = new GsonBuilder()
            .setPrettyPrinting()
            .disableHtmlEscaping()
            .registerTypeHierarchyAdapter(Enum.class, NAMES)
            .registerTypeAdapter(Instant.class, MOMENTS)
            .registerTypeAdapter(Problem.class, PROBLEMS)
            .registerTypeHierarchyAdapter(Optional.class, OPTIONALS)
            .registerTypeAdapter(OptionalLong.class, OPTIONAL_NUMBERS)
            .create();

    private Json() {}

    public static JsonElement tree(Object value) {
        return GSON.toJsonTree(value);
    }

    /** One object with the fields of all these records, maps or objects. */
    public static JsonObject merged(Object... parts) {
        JsonObject all = new JsonObject();
        for (Object part : parts) {
            all.asMap().putAll(tree(part).getAsJsonObject().asMap());
        }
        return all;
    }

    /** A whole document. */
    public static String text(Object value) {
        return GSON.toJson(value) + "\n";
    }

    /** Without spaces and line breaks. */
    public static String line(Object value) {
        return tree(value).toString();
    }

    /**
     * Reads a record, in which a missing field is null. So its components must not be optionals.
     *
     * @throws JsonParseException also if the text is empty
     */
    public static <T> T read(String text, Class<T> type) {
        return Optional.ofNullable(GSON.fromJson(text, type)).orElseThrow(() -> new JsonParseException("it is empty"));
    }
}
