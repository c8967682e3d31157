package io.etcdaws.platform.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * All commands.
 *
 * @param root runs if the command line names no command
 * @param topics only created if they are needed, so that the root starts fast
 */
public record CommandTree(Command root, Supplier<List<Topic>> topics) {
    /** Commands that the help lists under one heading. */
    public record Topic(String heading, List<Command> commands) {}

    /** The root first. */
    public List<Command> all() {
        return Stream.concat(Stream.of(root), topics.get().stream().flatMap(it -> it.commands().stream()))
                .toList();
    }

    /** The commands whose name has one more word, by that word. */
    public Map<String, Command> below(Command parent) {
        String prefix = parent.usage().fullName() + " ";
        Map<String, Command> children = new LinkedHashMap<>();
        for (Command command : all()) {
            String name = command.usage().fullName();
            if (name.startsWith(prefix) && name.indexOf(' ', prefix.length()) < 0) {
                children.put(name.substring(prefix.length()), command);
            }
        }
        return children;
    }

    /** The options that a command's help shows. */
    public static List<Option<?>> optionsOf(Command command) {
        Map<String, Option<?>> options = new LinkedHashMap<>();
        command.usage().options().forEach(option -> options.put(option.name(), option));
        if (command instanceof MutatingCommand) {
            options.putIfAbsent(CommonOptions.DRY_RUN.name(), CommonOptions.DRY_RUN);
        }
        if (command instanceof MutatingCommand || command instanceof ReadOnlyCommand) {
            options.putIfAbsent(CommonOptions.OUTPUT.name(), CommonOptions.OUTPUT);
        }
        options.put(CommonOptions.HELP.name(), CommonOptions.HELP);
        return List.copyOf(options.values());
    }

    /** The other options that it accepts. */
    public static List<Option<?>> hiddenOptionsOf(Command command) {
        List<Option<?>> hidden = new ArrayList<>(command.usage().ignored());
        if (command instanceof ReadOnlyCommand) {
            hidden.add(CommonOptions.DRY_RUN);
        }
        hidden.add(CommonOptions.VERSION);
        hidden.removeAll(command.usage().options());
        return hidden;
    }
}
