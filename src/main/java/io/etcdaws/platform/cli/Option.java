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
 * @param isConsent whether it skips a confirmation or gives up data. No hint offers such an option
 */
public record Option<T>(
        String name,
        String label,
        Function<String, T> parser,
        String description,
        boolean repeats,
        Optional<String> withoutValue,
        boolean isConsent) {
    public static Option<Boolean> flag(String name, String description) {
        return of(name, "", _ -> true, description);
    }

    public static Option<String> text(String name, String label, String description) {
        return of(name, label, Function.identity(), description);
    }

    public static <T> Option<T> of(String name, String label, Function<String, T> parser, String description) {
        return new Option<>(name, label, parser, description, false, Optional.empty(), false);
    }

    public Option<T> repeatable() {
        return new Option<>(name, label, parser, description, true, withoutValue, isConsent);
    }

    public Option<T> withOptionalValue(String fallback) {
        return new Option<>(name, label, parser, description, repeats, Optional.of(fallback), isConsent);
    }

    /** The same option, with the meaning that it has for one command. */
    public Option<T> describedAs(String meaning) {
        return new Option<>(name, label, parser, meaning, repeats, withoutValue, isConsent);
    }

    public Option<T> asConsent() {
        return new Option<>(name, label, parser, description, repeats, withoutValue, true);
    }

    public boolean isFlag() {
        return label.isEmpty();
    }
}
