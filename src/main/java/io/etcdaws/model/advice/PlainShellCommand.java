package io.etcdaws.model.advice;

import java.util.List;
import java.util.stream.Stream;

/** A command whose words are all that anybody needs to know about it. */
record PlainShellCommand(List<String> words) implements ShellCommand {
    /** The fixed beginning is split at its spaces. Each value is one word. */
    static PlainShellCommand of(String beginning, Object... values) {
        return new PlainShellCommand(List.of(beginning.split(" "))).and(values);
    }

    PlainShellCommand and(Object... values) {
        return new PlainShellCommand(
                Stream.concat(words.stream(), Stream.of(values).map(String::valueOf))
                        .toList());
    }
}
