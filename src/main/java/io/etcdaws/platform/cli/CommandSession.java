package io.etcdaws.platform.cli;

import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsClients;
import io.etcdaws.platform.config.CommandLineOverrides;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.logging.Logging;
import io.etcdaws.platform.os.CloseableStack;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Represents one run of a command. It reads the settings and starts actors only if the command needs them, and ends what it started. */
public final class CommandSession implements AutoCloseable {
    private final ParsedCommandLine parsedCommandLine;
    private final CommandTree commands;
    private final Map<String, String> environment;
    private final Terminal terminal;
    private final ProgressDisplay display;
    private final CloseableStack opened = new CloseableStack();
    private final Map<Class<?>, Object> shared = new ConcurrentHashMap<>();
    private @Nullable Settings settings;
    private @Nullable ActorSystem<?> system;

    CommandSession(
            ParsedCommandLine parsedCommandLine,
            CommandTree commands,
            Map<String, String> environment,
            Terminal terminal) {
        this.parsedCommandLine = parsedCommandLine;
        this.commands = commands;
        this.environment = environment;
        this.display = new ProgressDisplay(terminal, parsedCommandLine.output());
        this.terminal = display.sharedTerminal();
        opened.push(display::close);
    }

    public ParsedCommandLine invocation() {
        return parsedCommandLine;
    }

    public CommandTree commands() {
        return commands;
    }

    public Map<String, String> environment() {
        return environment;
    }

    public Terminal terminal() {
        return terminal;
    }

    /** Loads the settings. From then on only warnings are logged, because the results are on standard output. */
    public Settings settings() {
        return settingsFor(Optional.empty());
    }

    /** Loads the settings at the first call. With a group, this machine looks at that group from outside, as a proxy does. */
    public Settings settingsFor(Optional<String> group) {
        if (settings == null) {
            settings = Settings.load(overrides().lookingAt(group), environment);
            Logging.applyForCommand(settings.process().log());
            settings.warnings()
                    .forEach(warning ->
                            LoggerFactory.getLogger(CommandSession.class).warn("{}", warning));
        }
        return settings;
    }

    /** Loads the settings again, with the values that the group tells in place of the defaults. */
    public Settings settingsFor(String group, Map<String, String> ofGroup) {
        settings = Settings.load(overrides().lookingAt(Optional.of(group)).withDefaults(ofGroup), environment);
        return settings;
    }

    private CommandLineOverrides overrides() {
        return CommandLineOverrides.observing(
                parsedCommandLine.value(CommonOptions.CONFIG), parsedCommandLine.value(CommonOptions.TIMEOUT));
    }

    /** Returns the one object of this type that all steps of the command share. */
    public <T> T shared(Class<T> type, Function<CommandSession, T> create) {
        T found = Optional.ofNullable(shared.get(type)).map(type::cast).orElseGet(() -> create.apply(this));
        shared.put(type, found);
        return found;
    }

    public ActorSystem<?> system() {
        return system(settings());
    }

    /** Returns clients for any API of AWS, with the network and the metadata service of these settings. */
    public AwsClients aws(Settings used) {
        AwsClients clients = new AwsClients(system(used), used.aws());
        atEnd(clients::close);
        return clients;
    }

    private ActorSystem<?> system(Settings used) {
        if (system == null) {
            system = used.start(Behaviors.empty());
            atEnd(system::terminate);
        }
        return system;
    }

    public void say(String line) {
        terminal.dialog(parsedCommandLine.output()).println(line);
    }

    public Progress progress(String label) {
        return display.begin(label);
    }

    /** Reads the answer to a question that is printed already. Empty if nobody can answer. */
    public Optional<String> answer() {
        Optional<String> answer = terminal.readLine();
        display.answered();
        return answer;
    }

    public boolean confirm(String question) throws CommandFailedException {
        PrintStream dialog = terminal.dialog(parsedCommandLine.output());
        dialog.print(question + " [y/N] ");
        dialog.flush();
        String answer = answer().orElseThrow(
                        () -> new CommandFailedException(
                                ExitCode.CONFIGURATION,
                                "cannot ask for confirmation without a terminal. Read the plan above, then add --yes. Nothing was changed"));
        return isYes(answer);
    }

    public static boolean isYes(String answer) {
        return answer.strip().toLowerCase(Locale.ROOT).matches("y(es)?");
    }

    /** Closes something when the command ends, for example a temporary file of its plan. The last one is closed first. */
    public void atEnd(Closeable resource) {
        opened.push(resource);
    }

    @Override
    public void close() throws IOException {
        opened.close();
    }
}
