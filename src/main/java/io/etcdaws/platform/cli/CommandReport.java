package io.etcdaws.platform.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * What a command prints at its end, for people and for programs.
 *
 * @param text whole lines; may be empty
 * @param problem why the command fails although it has a result; the log gets it
 */
public record CommandReport(String text, JsonElement json, ExitCode exitCode, Optional<Problem> problem) {
    /** Of a command that has printed all that it has to say. */
    public static final CommandReport NOTHING =
            new CommandReport("", new JsonObject(), ExitCode.DONE, Optional.empty());

    /** The value is a record, a map, a list or a {@link JsonElement}. Its fields must not be {@code Optional}. */
    public static CommandReport of(String text, Object value) {
        String lines = text.isEmpty() || text.endsWith("\n") ? text : text + "\n";
        return new CommandReport(lines, Json.tree(value), ExitCode.DONE, Optional.empty());
    }

    public static CommandReport of(List<String> lines, Object value) {
        return of(String.join("\n", lines), value);
    }

    /** For a failure that the report itself explains. */
    public CommandReport withExitCode(ExitCode code) {
        return new CommandReport(text, json, code, problem);
    }

    public CommandReport failing(ExitCode code, String why) {
        return failing(code, Problem.of(why));
    }

    public CommandReport failing(ExitCode code, Problem why) {
        return new CommandReport(text, json, code, Optional.of(why));
    }

    public CommandReport failing(IOException failure) {
        return failing(ExitCode.of(failure), FileErrors.problem(failure));
    }

    CommandReport withProblem(UnaryOperator<Problem> change) {
        return new CommandReport(text, json, exitCode, problem.map(change));
    }

    /** Adds a line to the text, and the field {@code warning} to the JSON, which must be an object. */
    public CommandReport withWarning(String warning) {
        JsonObject marked = json.getAsJsonObject().deepCopy();
        marked.addProperty("warning", warning);
        return new CommandReport(text + "warning: " + warning + "\n", marked, exitCode, problem);
    }

    public CommandReport ofDryRun() {
        JsonObject marked = json.getAsJsonObject().deepCopy();
        marked.addProperty("dryRun", true);
        return new CommandReport(text + "nothing was changed\n", marked, exitCode, problem);
    }

    public String as(OutputFormat format) {
        if (format == OutputFormat.TEXT) {
            return text;
        }
        if (format == OutputFormat.JSON_STREAM && json.isJsonArray()) {
            return json.getAsJsonArray().asList().stream().map(Json::text).collect(Collectors.joining());
        }
        JsonElement document = json.deepCopy();
        if (document instanceof JsonObject object && problem.isPresent()) {
            object.addProperty("error", problem.get().toString());
            object.addProperty("cause", problem.get().text());
            object.add("advice", Json.tree(problem.get().fix().shown()));
            object.addProperty("exitCode", exitCode.code());
        }
        return Json.text(document);
    }
}
