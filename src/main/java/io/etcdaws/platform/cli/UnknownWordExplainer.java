package io.etcdaws.platform.cli;

import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.platform.config.SimilarNameFinder;
import io.etcdaws.platform.config.UserTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Says what is wrong with a word of a command line, and guesses what was meant. */
record UnknownWordExplainer(CommandTree commands, Command command) {

    /** What other programs, such as etcdctl and kubectl, call our options and commands. */
    private static final Map<String, String> SYNONYMS = Map.of(
            "-o",
            "--output",
            "-w",
            "--output",
            "--write-out",
            "--output",
            "--format",
            "--output",
            "--json",
            "--output json",
            "-n",
            "--namespace",
            "unpause",
            "resume",
            "continue",
            "resume");

    String explain(String word) {
        if (word.startsWith("-")) {
            String name = word.split("=", 2)[0];
            return "unknown option '" + name + "'" + SimilarNameFinder.clause(option(name));
        }
        Set<String> children = commands.below(command).keySet();
        return children.isEmpty()
                ? "unexpected argument '" + word + "'"
                        + SimilarNameFinder.clause(withDashes(word).or(() -> asValue(word)))
                : "unknown command '" + word + "'" + SimilarNameFinder.clause(child(word, children));
    }

    /** An option that gives consent takes part in the guess, so that its misspelling does not lead to another option. */
    private Optional<String> option(String typed) {
        List<String> names =
                CommandTree.optionsOf(command).stream().map(Option::name).toList();
        String full = typed.replaceFirst("^-+", "--");
        Optional<String> guess = typed.length() > 2 && !SYNONYMS.containsKey(typed)
                ? similar(full, names)
                : Optional.ofNullable(SYNONYMS.get(typed));
        return guess.filter(it -> harmless().anyMatch(option -> (it + " ").startsWith(option.name() + " ")));
    }

    /** People also leave out the first word of a command. */
    private Optional<String> child(String word, Set<String> children) {
        List<String> known = Stream.concat(
                        children.stream(),
                        SYNONYMS.entrySet().stream()
                                .filter(it -> children.contains(it.getValue()))
                                .map(Map.Entry::getKey))
                .toList();
        return commands.all().stream()
                .map(it -> it.usage().name())
                .filter(it -> it.endsWith(" " + word))
                .findFirst()
                .or(() -> withDashes(word))
                .or(() -> similar(word, known).map(it -> SYNONYMS.getOrDefault(it, it)));
    }

    private static Optional<String> similar(String typed, List<String> names) {
        List<String> longer = names.stream().filter(it -> it.startsWith(typed)).toList();
        return longer.stream()
                .min(Comparator.comparing(String::length))
                .or(() -> SimilarNameFinder.nearest(typed, names));
    }

    private Optional<String> withDashes(String word) {
        return harmless().map(Option::name).filter(("--" + word)::equals).findFirst();
    }

    private Optional<String> asValue(String word) {
        return harmless()
                .filter(it -> recognizes(it, word))
                .findFirst()
                .<ShellCommand>map(it -> () -> List.of(it.name(), word))
                .map(ShellCommand::line);
    }

    /** An option that takes any text recognizes nothing. */
    private static boolean recognizes(Option<?> option, String word) {
        try {
            Object value = option.parser().apply(word);
            return value instanceof Duration
                    || value instanceof UserTime
                    || value instanceof Long
                    || value instanceof OutputFormat;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private Stream<Option<?>> harmless() {
        return CommandTree.optionsOf(command).stream().filter(it -> !it.isConsent());
    }
}
