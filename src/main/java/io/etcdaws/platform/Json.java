package io.etcdaws.platform;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.Problem;
import java.time.Instant;

/** Writes records as JSON for programs. */
public final class Json {
    private static final JsonSerializer<Enum<?>> NAMES =
            (value, _, _) -> new JsonPrimitive(ObservationText.name(value));
    private static final JsonSerializer<Instant> MOMENTS = (moment, _, _) -> new JsonPrimitive(moment.toString());

    private static final JsonSerializer<Problem> PROBLEMS =
            (problem, _, context) -> context.serialize(problem.shown(null, null));

    private static final Gson GSON = new GsonBuilder()
            .setPrettyPrinting()
            .disableHtmlEscaping()
            .registerTypeHierarchyAdapter(Enum.class, NAMES)
            .registerTypeAdapter(Instant.class, MOMENTS)
            .registerTypeAdapter(Problem.class, PROBLEMS)
            .create();

    private Json() {}

    public static JsonElement tree(Object value) {
        return GSON.toJsonTree(value);
    }

    /** A whole document. */
    public static String text(Object value) {
        return GSON.toJson(value) + "\n";
    }
}
