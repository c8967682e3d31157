package io.etcdaws.model.advice;

import io.etcdaws.model.aws.InstanceId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What an operator can do, step by step. This is the only type that prints commands, each alone on its line so that it can be pasted.
 * The printed text may end with a command, so nothing may be appended to it.
 */
public record Fix(List<Step> steps) {
    public static final Fix NONE = new Fix(List.of());

    /** Where the command of a step runs. */
    public enum Machine {
        /** The machine that prints the advice. */
        THIS,
        /** The instances that the step names. */
        NAMED,
        /** One machine that the operator must choose, as the text says. */
        ONE,
        /** Each node, or each of those that the text describes. */
        EACH
    }

    /**
     * One or more sentences without the last period, and the command that they introduce.
     *
     * @param on the instances to run the command on, unless it is this one
     */
    public record Step(ProblemText wording, Optional<ShellCommand> command, List<InstanceId> on, Machine machine) {
        Step(ProblemText wording, Optional<ShellCommand> command, List<InstanceId> on) {
            this(wording, command, on, on.isEmpty() ? Machine.THIS : Machine.NAMED);
        }

        public String text() {
            return wording.toString();
        }
    }

    /**
     * A step as JSON shows it.
     *
     * @param command the line for a shell
     * @param words the program and its arguments
     */
    public record Shown(
            String text,
            @Nullable String command,
            @Nullable List<String> words,
            @Nullable String on,
            @Nullable String machine,
            @Nullable Boolean losesData) {}

    public static Fix of(ProblemText wording) {
        return new Fix(List.of(new Step(wording, Optional.empty(), List.of())));
    }

    public static Fix of(String text) {
        return NONE.then(text);
    }

    public static Fix of(String text, ShellCommand command) {
        return NONE.then(text, command);
    }

    /** For a command that must run on another instance. */
    public static Fix on(InstanceId instance, String text, ShellCommand command) {
        return on(List.of(instance), text, command);
    }

    /** The same for several instances. There are none for a member whose machine EC2 does not know. */
    public static Fix on(List<InstanceId> instances, String text, ShellCommand command) {
        return instances.isEmpty()
                ? of(text + ". Run on that machine", command).at(Machine.ONE)
                : new Fix(List.of(new Step(ProblemText.of(text), Optional.of(command), List.copyOf(instances))));
    }

    public static Fix on(List<InstanceId> instances, String text, ServiceCommand command) {
        return on(instances, text, command.here());
    }

    /** For machines that the operator must choose, such as "the other instance". */
    public static Fix on(String machines, String text, ServiceCommand command) {
        return of(text + ". Run on " + machines, command.here()).at(Machine.ONE);
    }

    /** Reads what another process has shown. */
    public static Fix from(List<Shown> shown) {
        return new Fix(shown.stream().map(Fix::from).toList());
    }

    private static Step from(Shown shown) {
        Step step = new Step(
                ProblemText.of(shown.text()),
                Optional.ofNullable(shown.words()).map(PlainShellCommand::new),
                Optional.ofNullable(shown.on()).flatMap(InstanceId::fromName).stream()
                        .toList());
        Machine machine = Stream.of(Machine.values())
                .filter(it -> it.name().equalsIgnoreCase(shown.machine()))
                .findFirst()
                .orElse(step.machine());
        return new Step(step.wording(), step.command(), step.on(), machine);
    }

    /** Tells programs where the last command runs. The text of its step must tell people. */
    public Fix at(Machine machine) {
        List<Step> all = new ArrayList<>(steps);
        Step last = all.removeLast();
        all.add(new Step(last.wording(), last.command(), last.on(), machine));
        return new Fix(List.copyOf(all));
    }

    public Fix then(String text) {
        return then(ProblemText.of(text));
    }

    public Fix then(ProblemText wording) {
        return then(of(wording));
    }

    public Fix then(String text, ShellCommand command) {
        return then(new Fix(List.of(new Step(ProblemText.of(text), Optional.of(command), List.of()))));
    }

    /** The later steps begin with a capital letter. */
    public Fix then(Fix later) {
        if (isEmpty() || later.isEmpty()) {
            return isEmpty() ? later : this;
        }
        return new Fix(Stream.concat(steps.stream(), later.withFirstText(Fix::capitalized).steps.stream())
                .toList());
    }

    /** Continues the first sentence after these words, such as "Otherwise ". */
    public Fix after(String words) {
        return isEmpty() ? this : withFirstText(text -> words + text);
    }

    private Fix withFirstText(UnaryOperator<String> change) {
        List<Step> all = new ArrayList<>(steps);
        Step first = steps.getFirst();
        all.set(0, new Step(first.wording().withBeginning(change), first.command(), first.on(), first.machine()));
        return new Fix(List.copyOf(all));
    }

    /** Whether this fix advises each command of another one, on the same machines. False if the other one has none. */
    public boolean hasCommandsOf(Fix other) {
        return !other.commands().isEmpty()
                && other.steps.stream()
                        .filter(theirs -> theirs.command().isPresent())
                        .allMatch(theirs -> steps.stream()
                                .anyMatch(own -> own.command().equals(theirs.command())
                                        && own.on().isEmpty() == theirs.on().isEmpty()
                                        && own.on().containsAll(theirs.on())));
    }

    public Fix withEachCommand(UnaryOperator<ShellCommand> change) {
        return new Fix(steps.stream()
                .map(it -> new Step(it.wording(), it.command().map(change), it.on(), it.machine()))
                .toList());
    }

    /** Names the machines for each of these commands whose step names no instance. */
    public Fix runningOn(String machines, Predicate<ShellCommand> which) {
        return new Fix(steps.stream()
                .map(it -> it.on().isEmpty() && it.command().filter(which).isPresent()
                        ? new Step(
                                it.wording().plus(". Run on " + machines),
                                it.command(),
                                it.on(),
                                it.machine() == Machine.EACH ? Machine.EACH : Machine.ONE)
                        : it)
                .toList());
    }

    /** Drops a step that has no text left. */
    Fix reworded(UnaryOperator<ProblemText> change) {
        return new Fix(steps.stream()
                .map(it -> new Step(change.apply(it.wording()), it.command(), it.on(), it.machine()))
                .filter(it -> !it.text().isEmpty())
                .toList());
    }

    public boolean isEmpty() {
        return steps.isEmpty();
    }

    public List<ShellCommand> commands() {
        return steps.stream().flatMap(it -> it.command().stream()).toList();
    }

    /** A step of JSON has one instance, so a step for several is repeated. */
    public List<Shown> shown() {
        List<Shown> shown = new ArrayList<>();
        for (Step step : steps) {
            for (int at = 0; at < Math.max(1, step.on().size()); at++) {
                shown.add(new Shown(
                        at == 0 ? step.text() : "Do the same",
                        step.command().map(ShellCommand::line).orElse(null),
                        step.command().map(ShellCommand::words).orElse(null),
                        step.on().isEmpty() ? null : step.on().get(at).toString(),
                        step.command().isEmpty() ? null : step.machine().name().toLowerCase(Locale.ROOT),
                        step.command().map(DestructiveCommands::losesData).orElse(null)));
            }
        }
        return List.copyOf(shown);
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        String sentences = "";
        for (Step step : steps) {

            sentences += (sentences.isEmpty() ? "" : ". ") + step.text();
            if (step.command().isPresent()) {
                String machines = step.on().stream().map(InstanceId::toString).collect(Collectors.joining(" and on "));
                lines.add(sentences + (machines.isEmpty() ? "" : ". Run on " + machines) + ":");
                lines.add("  " + step.command().get().line());
                sentences = "";
            }
        }
        if (!sentences.isEmpty()) {
            lines.add(sentences);
        }
        return lines;
    }

    private static String capitalized(String text) {
        // A name such as etcd keeps its spelling.
        boolean isWord = text.matches("(?s)(?!etcd)[a-z]+[ ,;].*");
        return isWord ? Character.toUpperCase(text.charAt(0)) + text.substring(1) : text;
    }

    @Override
    public String toString() {
        return String.join("\n", lines());
    }
}
