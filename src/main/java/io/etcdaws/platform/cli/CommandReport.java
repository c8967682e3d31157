package io.etcdaws.platform.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.util.List;
import java.util.Map;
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

    /** Of a command that has printed its result in each format. */
    public static final CommandReport PRINTED =
            new CommandReport("", JsonNull.INSTANCE, ExitCode.DONE, Optional.empty());

    private record Failure(String error, String cause, List<Fix.Shown> advice, int exitCode) {}

    /** The value is a record, a map, a list or a {@link JsonElement}. */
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
        JsonElement marked = Json.merged(json, Map.of("warning", warning));
        return new CommandReport(text + "warning: " + warning + "\n", marked, exitCode, problem);
    }

    public CommandReport ofDryRun() {
        JsonElement marked = Json.merged(json, Map.of("dryRun", true));
        return new CommandReport(text + "nothing was changed\n", marked, exitCode, problem);
    }

    public String as(OutputFormat format) {
        if (format == OutputFormat.TEXT || json.isJsonNull()) {
            return text;
        }
        if (format == OutputFormat.JSON_STREAM && json.isJsonArray()) {
            return json.getAsJsonArray().asList().stream().map(Json::text).collect(Collectors.joining());
        }
        return Json.text(json.isJsonObject() && problem.isPresent() ? Json.merged(json, failure(problem.get())) : json);
    }

    private Failure failure(Problem why) {
        return new Failure(why.toString(), why.text(), why.fix().shown(), exitCode.code());
    }
}
