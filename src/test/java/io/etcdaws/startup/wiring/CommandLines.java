package io.etcdaws.startup.wiring;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.Strictness;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Command;
import io.etcdaws.platform.cli.CommandLineParser;
import io.etcdaws.platform.cli.CommandRunner;
import io.etcdaws.platform.cli.CommandTree;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.Terminal;
import io.etcdaws.platform.os.ShellWordSplitter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Runs command lines in this process, and keeps what they print. */
public final class CommandLines {
    public final Map<String, String> environment = new HashMap<>();
    public boolean interactive;
    public String input = "";

    private final CommandTree commands;
    private final ByteArrayOutputStream results = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    public CommandLines() {
        this(CommandRegistry.ALL);
    }

    public CommandLines(Supplier<List<Command>> named) {
        this(new CommandTree(
                CommandRegistry.ALL.root(), () -> List.of(new CommandTree.Topic("Commands", named.get()))));
    }

    public CommandLines(CommandTree commands) {
        this.commands = commands;
    }

    public static ParsedCommandLine parse(String line) {
        return assertDoesNotThrow(() -> new CommandLineParser(CommandRegistry.ALL, words(line)).parse());
    }

    private static String[] words(String line) {
        return ShellWordSplitter.split(line).toArray(String[]::new);
    }

    /** Runs it, and forgets the output of the last run. */
    public ExitCode run(String line) {
        results.reset();
        errors.reset();
        Terminal terminal = new Terminal(
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                new PrintStream(results, true, StandardCharsets.UTF_8),
                new PrintStream(errors, true, StandardCharsets.UTF_8),
                interactive);
        return new CommandRunner(commands, environment, terminal).run(words(line));
    }

    public String results() {
        return results.toString(StandardCharsets.UTF_8);
    }

    /** Without the log. */
    public String errors() {
        return errors.toString(StandardCharsets.UTF_8);
    }

    /** Fails unless the results are exactly one JSON document. */
    public JsonElement json() {
        return new GsonBuilder().setStrictness(Strictness.STRICT).create().fromJson(results(), JsonElement.class);
    }
}
