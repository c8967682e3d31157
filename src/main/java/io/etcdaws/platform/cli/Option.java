package io.etcdaws.platform.cli;

import java.util.Optional;
import java.util.function.Function;

/**
 * An option of a command.
 *
 * @param label stands for the value in the help; empty for a flag
 * @param parser throws an {@link IllegalArgumentException} that says what is allowed
 * @param repeats whether it may be given more than once
 * @param withoutValue its value if none follows; empty if one must follow
 */
public record Option<T>(
        String name,
        String label,
        Function<String, T> parser,
        String description,
        boolean repeats,
        Optional<String> withoutValue) {
    public static Option<Boolean> flag(String name, String description) {
        return of(name, "", text -> true, description);
    }

    public static Option<String> text(String name, String label, String description) {
        return of(name, label, Function.identity(), description);
    }

    public static <T> Option<T> of(String name, String label, Function<String, T> parser, String description) {
        return new Option<>(name, label, parser, description, false, Optional.empty());
    }

    public Option<T> repeatable() {
        return new Option<>(name, label, parser, description, true, withoutValue);
    }

    public Option<T> withOptionalValue(String fallback) {
        return new Option<>(name, label, parser, description, repeats, Optional.of(fallback));
    }

    /** The same option, with the meaning that it has for one command. */
    public Option<T> describedAs(String meaning) {
        return new Option<>(name, label, parser, meaning, repeats, withoutValue);
    }

    public boolean isFlag() {
        return label.isEmpty();
    }
}
