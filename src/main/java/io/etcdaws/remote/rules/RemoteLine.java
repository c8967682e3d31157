package io.etcdaws.remote.rules;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A command line without {@code --group} and {@code --instance}.
 *
 * @param name such as {@code snapshot save}; empty for {@code --once} and periodic mode
 */
public record RemoteLine(String name, List<String> arguments, List<Word> options) implements ShellCommand {
    /** An option with its value, if it has one. */
    public record Word(String name, Optional<String> value) {
        private Stream<String> typed() {
            return value.map(it -> it.startsWith("-") ? Stream.of(name + "=" + it) : Stream.of(name, it))
                    .orElseGet(() -> Stream.of(name));
        }
    }

    /** Returns whether a member can only go on when the others have taken their step, so that one visit of each is not enough. */
    public boolean needsPasses() {
        return name.startsWith("tls ");
    }

    public boolean has(String option) {
        return options.stream().anyMatch(it -> it.name().equals(option));
    }

    Stream<String> valuesOf(String option) {
        return options.stream().filter(it -> it.name().equals(option)).flatMap(it -> it.value().stream());
    }

    public RemoteLine and(String option, String value) {
        return new RemoteLine(
                name,
                arguments,
                Stream.concat(options.stream(), Stream.of(new Word(option, Optional.of(value))))
                        .toList());
    }

    public RemoteLine without(String option) {
        return new RemoteLine(
                name,
                arguments,
                options.stream().filter(it -> !it.name().equals(option)).toList());
    }

    @Override
    public List<String> words() {
        List<String> words = new ArrayList<>(
                List.of((EtcdAwsCommand.PROGRAM + " " + name).strip().split(" ")));
        boolean looksLikeOption = arguments.stream().anyMatch(it -> it.matches("(?s)-.+"));
        words.addAll(looksLikeOption ? List.of() : arguments);
        options.stream().flatMap(Word::typed).forEach(words::add);
        if (looksLikeOption) {
            words.add("--");
            words.addAll(arguments);
        }
        return words;
    }
}
