package io.etcdaws.platform.cli;

import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.platform.config.Durations;
import io.etcdaws.platform.config.UserTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A parsed command line. Each value was checked by the parser of its option.
 *
 * @param given the options, in the order of the command line
 * @param target where the command runs; empty for this machine
 */
public record ParsedCommandLine(Command command, List<Given> given, List<String> arguments, Optional<Target> target) {
    /** The values of {@code --group} and {@code --instance}. */
    public record Target(String group, Optional<InstanceId> instance) {}

    /** An option with its value as it was typed, which is empty for a flag. */
    public record Given(String name, String value) {}

    /** The first one. */
    public Optional<String> argument() {
        return arguments.stream().findFirst();
    }

    public boolean has(Option<?> option) {
        return given.stream().anyMatch(it -> it.name().equals(option.name()));
    }

    /** The last value. */
    public <T> Optional<T> value(Option<T> option) {
        return given.stream()
                .filter(it -> it.name().equals(option.name()))
                .reduce((_, later) -> later)
                .map(it -> option.parser().apply(it.value()));
    }

    public OutputFormat output() {
        return value(CommonOptions.OUTPUT).orElse(OutputFormat.TEXT);
    }

    /** About durations that may not mean what was wanted. */
    public List<String> warnings() {
        return given.stream()
                .filter(it -> Durations.mayMeanMonths(it.value()) && isDuration(it))
                .map(it -> it.name() + " " + it.value() + " is read as minutes. " + Durations.MINUTES_OR_MONTHS)
                .toList();
    }

    private boolean isDuration(Given typed) {
        return command.usage().options().stream()
                .anyMatch(it -> it.name().equals(typed.name()) && it.parser().apply(typed.value()) instanceof Duration);
    }

    /** A command line to suggest: this one with other arguments, and more options. Without --yes, so that the operator sees the new plan. */
    public ShellCommand repeatedWith(List<String> others, String... more) {
        Stream<String> options = given.stream()
                .filter(it -> !it.name().equals("--yes"))
                .flatMap(it -> it.value().isEmpty() ? Stream.of(it.name()) : Stream.of(it.name(), exactly(it)));
        List<String> words = Stream.of(
                        Stream.of(command.usage().fullName().split(" ")), others.stream(), options, Stream.of(more))
                .flatMap(it -> it)
                .toList();
        return () -> words;
    }

    /** A relative time would mean a later one when the suggestion is run. */
    private String exactly(Given typed) {
        return command.usage().options().stream()
                .filter(it -> it.name().equals(typed.name()))
                .findFirst()
                .map(it -> it.parser().apply(typed.value()) instanceof UserTime time
                        ? time.instant().toString()
                        : typed.value())
                .orElse(typed.value());
    }
}
