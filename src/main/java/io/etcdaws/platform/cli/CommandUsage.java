package io.etcdaws.platform.cli;

import java.util.ArrayList;
import java.util.List;

/**
 * How a command is called. The parser, the help, the manual and the shell completion are made from it.
 *
 * @param name the words after {@code etcd-aws}, such as {@code snapshot list}; empty if there are none
 * @param details paragraphs that follow the summary in the command's own help
 * @param options without {@code --help}, {@code --version}, and those that follow from the kind of command
 */
public record CommandUsage(
        String name,
        String summary,
        List<String> details,
        List<Option<?>> options,
        List<Argument> arguments,
        List<Example> examples) {
    /** An argument that may follow the command's name. */
    public record Argument(String label, String description) {}

    /** What follows {@code etcd-aws}, and what that does. */
    public record Example(String arguments, String effect) {}

    public static CommandUsage of(String name, String summary) {
        return new CommandUsage(name, summary, List.of(), List.of(), List.of(), List.of());
    }

    public CommandUsage withDetails(String... paragraphs) {
        return new CommandUsage(name, summary, List.of(paragraphs), options, arguments, examples);
    }

    public CommandUsage withOptions(Option<?>... own) {
        return new CommandUsage(name, summary, details, List.of(own), arguments, examples);
    }

    public CommandUsage withArgument(String label, String description) {
        List<Argument> all = new ArrayList<>(arguments);
        all.add(new Argument(label, description));
        return new CommandUsage(name, summary, details, options, List.copyOf(all), examples);
    }

    public CommandUsage withExample(String words, String effect) {
        List<Example> all = new ArrayList<>(examples);
        all.add(new Example(words, effect));
        return new CommandUsage(name, summary, details, options, arguments, List.copyOf(all));
    }

    /** Such as {@code etcd-aws snapshot list}. */
    public String fullName() {
        return ("etcd-aws " + name).strip();
    }
}
