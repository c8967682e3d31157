package io.etcdaws.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.files.AtomicFile;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Remembers on the operator's machine which job a line has started, until its result is shown. The same line then finds that job again. */
final class RequestNote {
    /** A member that has finished its part, with its result if that is JSON. */
    record Visited(String instance, int exitCode, @Nullable JsonElement result) {}

    record Content(String instance, String job, long sentAt, List<Visited> visited) {}

    private final Optional<Path> file;
    private final Consumer<String> warnings;

    private RequestNote(Optional<Path> file, Consumer<String> warnings) {
        this.file = file;
        this.warnings = warnings;
    }

    /** For a line that changes nothing, and so can simply run again. */
    static RequestNote none() {
        return new RequestNote(Optional.empty(), _ -> {});
    }

    static RequestNote of(String group, String line, Map<String, String> variables, Consumer<String> warnings) {
        Path home = Path.of(variables.getOrDefault("HOME", System.getProperty("user.home")));
        Path state = Optional.ofNullable(variables.get("XDG_STATE_HOME"))
                .filter(it -> !it.isEmpty())
                .map(Path::of)
                .orElse(home.resolve(".local/state"));
        return new RequestNote(
                Optional.of(state.resolve("etcd-aws").resolve(nameOf(group)).resolve(nameOf(line))), warnings);
    }

    private static String nameOf(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
    }

    /** A note that cannot be read may be about a request that has arrived, so nothing is sent then. */
    Optional<Content> read() throws CommandFailedException {
        Path path = file.filter(Files::exists).orElse(null);
        try {
            Optional<Content> found = path == null
                    ? Optional.empty()
                    : Optional.of(Json.read(SizeLimitedReader.readText(path, SizeLimitedReader.MIB), Content.class));
            if (found.filter(it -> !String.valueOf(it.job()).matches("[0-9a-f-]{36}")
                            || InstanceId.fromName(String.valueOf(it.instance()))
                                    .isEmpty())
                    .isPresent()) {
                throw new JsonParseException("it names no job");
            }
            return found;
        } catch (IOException | JsonParseException e) {
            throw new CommandFailedException(
                    ExitCode.PEERS_FILE,
                    "this line was interrupted before, and its note cannot be read: " + FileErrors.describe(e)
                            + ". Nothing was sent",
                    Fix.of(
                            "to run it again all the same, delete the note",
                            ExternalCommand.delete(String.valueOf(path))));
        }
    }

    /** Returns whether this machine has sent no other change to the group since. */
    boolean wasLastRequest() {
        try {
            return file.isPresent()
                    && Files.readString(file.get().resolveSibling("last"))
                            .equals(file.get().toString());
        } catch (IOException _) {
            return false;
        }
    }

    void write(RemoteJob job, List<Visited> visited) {
        Path path = file.orElse(null);
        try {
            if (path != null) {
                DurableFiles.createDirectories(path.resolveSibling(""));
                long now = Threads.wallClock().getEpochSecond();
                AtomicFile.replace(
                        path,
                        Json.text(new Content(job.instance().value(), job.id(), now, visited))
                                .getBytes(UTF_8));
                AtomicFile.replace(path.resolveSibling("last"), path.toString().getBytes(UTF_8));
            }
        } catch (IOException e) {
            warnings.accept("warning: if this line is interrupted, it cannot find its work again: "
                    + FileErrors.describe(e) + ". Set XDG_STATE_HOME to a directory that you can write");
        }
    }

    boolean exists() {
        return file.filter(Files::exists).isPresent();
    }

    void delete() throws IOException {
        if (exists()) {
            DurableFiles.delete(file.orElseThrow());
        }
    }
}
