package io.etcdaws.platform.cli;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ShellCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * All commands.
 *
 * @param root runs if the command line names no command
 * @param topics only created if they are needed, so that the root starts fast
 */
public record CommandTree(Command root, Supplier<List<Topic>> topics, Optional<GroupRelay> relay) {
    public CommandTree(Command root, Supplier<List<Topic>> topics) {
        this(root, topics, Optional.empty());
    }

    /** The heading of the commands that no operator types. The help only names them. */
    public static final String INTERNAL = "Used by units and scripts";

    /** Commands that the help lists under one heading. */
    public record Topic(String heading, List<Command> commands) {
        public boolean isInternal() {
            return heading.equals(INTERNAL);
        }
    }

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

    /** Returns a problem as this command line reports it. After a dry run, each command of etcd-aws that the fix advises is a dry run, too. */
    public Problem reportedBy(ParsedCommandLine line, Problem problem) {
        return line.has(CommonOptions.DRY_RUN) && hasDryRun(line.command())
                ? new Problem(problem.wording(), problem.fix().withEachCommand(this::asDryRun))
                : problem;
    }

    private ShellCommand asDryRun(ShellCommand advised) {
        List<String> words = advised.words();
        Command named = root;
        for (String word : words.subList(1, words.size())) {
            Command child = below(named).get(word);
            if (child == null) {
                break;
            }
            named = child;
        }
        return words.getFirst().equals(EtcdAwsCommand.PROGRAM) && hasDryRun(named)
                ? EtcdAwsCommand.asDryRun(advised)
                : advised;
    }

    private static boolean hasDryRun(Command command) {
        return optionsOf(command).stream().anyMatch(it -> it.name().equals(CommonOptions.DRY_RUN.name()));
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
        List<Option<?>> hidden = new ArrayList<>();
        if (command instanceof ReadOnlyCommand) {
            hidden.add(CommonOptions.DRY_RUN);
        }
        hidden.addAll(List.of(CommonOptions.VERSION, CommonOptions.GROUP, CommonOptions.INSTANCE));
        hidden.removeIf(it ->
                command.usage().options().stream().anyMatch(own -> own.name().equals(it.name())));
        return hidden;
    }
}
