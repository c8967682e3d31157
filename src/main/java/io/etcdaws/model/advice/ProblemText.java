package io.etcdaws.model.advice;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The text of a problem or a fix. Some phrases are only true for a command that an operator has typed, and that has done nothing before.
 * They are parts with their own types, so that a caller that knows better can replace them without searching the text.
 */
public record ProblemText(List<Part> parts) {
    public sealed interface Part {
        String text();
    }

    private record Plain(String text) implements Part {}

    /** Says that nothing was changed. */
    public enum Unchanged implements Part {
        OPENING("nothing"),
        CLAUSE("; nothing"),
        SENTENCE(". Nothing");

        private final String subject;

        Unchanged(String subject) {
            this.subject = subject;
        }

        @Override
        public String text() {
            return subject + " was changed";
        }
    }

    /** Advises to run the present command again. The automatic recovery has no command, and needs other words. */
    public record Rerun(String text, String inRecovery) implements Part {
        public static final Rerun THEN = after("then ");

        public static Rerun after(String words) {
            return new Rerun(words + "run this command again", words + "let the recovery try again");
        }
    }

    /** Advises to add an option to the present command. The text must be complete without this part. */
    public record AddOption(String text) implements Part {}

    public static ProblemText of(String text) {
        return of(new Plain(text));
    }

    public static ProblemText of(Part part) {
        return new ProblemText(List.of(part));
    }

    /** "…; nothing was changed" */
    public static ProblemText unchanged(String failure) {
        return of(failure).plus(Unchanged.CLAUSE);
    }

    /** "nothing was changed, because …" */
    public static ProblemText unchangedBecause(String reason) {
        return of(Unchanged.OPENING).plus(", because " + reason);
    }

    /** Joins plain parts, so that equality does not depend on how a text was put together. */
    public ProblemText {
        List<Part> joined = new ArrayList<>();
        for (Part part : parts) {
            int last = joined.size() - 1;
            if (part instanceof Plain && last >= 0 && joined.get(last) instanceof Plain before) {
                joined.set(last, new Plain(before.text() + part.text()));
            } else if (!part.text().isEmpty()) {
                joined.add(part);
            }
        }
        parts = List.copyOf(joined);
    }

    public ProblemText plus(String text) {
        return plus(new Plain(text));
    }

    public ProblemText plus(Part part) {
        return plus(of(part));
    }

    public ProblemText plus(ProblemText more) {
        List<Part> all = new ArrayList<>(parts);
        all.addAll(more.parts);
        return new ProblemText(all);
    }

    /** For a step that knows nothing of the steps before it. */
    public ProblemText aboutOneStep() {
        return map(part -> part instanceof Unchanged it ? new Plain(it.subject + " more was done") : part);
    }

    /** Names what was changed after all. */
    public ProblemText apartFrom(List<String> changes) {
        return map(part -> part instanceof Unchanged it && !changes.isEmpty()
                ? new Plain(it.subject + " but " + String.join(" and ", changes) + " was changed")
                : part);
    }

    public ProblemText without(Part unwanted) {
        return new ProblemText(parts.stream().filter(it -> !it.equals(unwanted)).toList());
    }

    /** For a restore that nobody has typed, so that nobody can add an option to it. */
    public ProblemText withoutOptions() {
        return new ProblemText(
                parts.stream().filter(it -> !(it instanceof AddOption)).toList());
    }

    /** For a job, which has no command to run again. */
    public ProblemText withoutRerun() {
        return new ProblemText(
                parts.stream().filter(it -> !(it instanceof Rerun)).toList());
    }

    public ProblemText inRecovery() {
        return withoutOptions().map(part -> part instanceof Rerun it ? new Plain(it.inRecovery()) : part);
    }

    /** Changes the first part, which keeps its meaning. */
    ProblemText withBeginning(UnaryOperator<String> change) {
        Part first = parts.isEmpty() ? new Plain("") : parts.getFirst();
        String text = change.apply(first.text());
        ProblemText rest = new ProblemText(parts.stream().skip(1).toList());
        Part changed = switch (first) {
            case Rerun(var _, var inRecovery) -> new Rerun(text, change.apply(inRecovery));
            case AddOption _ -> new AddOption(text);
            case Plain _, Unchanged _ -> new Plain(text);
        };
        return of(changed).plus(rest);
    }

    private ProblemText map(UnaryOperator<Part> change) {
        return new ProblemText(parts.stream().map(change).toList());
    }

    @Override
    public String toString() {
        return parts.stream().map(Part::text).collect(Collectors.joining());
    }
}
