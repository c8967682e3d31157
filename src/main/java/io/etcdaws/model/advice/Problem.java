package io.etcdaws.model.advice;

import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What is wrong, and how to fix it. The printed text may end with a command, so nothing may be appended to it. */
public record Problem(ProblemText wording, Fix fix) {
    private static final String BEFORE_FIX = "To fix: ";

    /** An exception that knows its fix. */
    public interface Source {
        Problem problem();
    }

    /** The fix is there twice: as text for people, and as steps for programs. Only a diagnosis knows the kind and the subject. */
    public record Shown(
            @Nullable String kind, @Nullable String subject, String text, String fix, List<Fix.Shown> advice) {}

    public Problem(String text, Fix fix) {
        this(ProblemText.of(text), fix);
    }

    /** Without a fix. */
    public static Problem of(ProblemText wording) {
        return new Problem(wording, Fix.NONE);
    }

    public static Problem of(String text) {
        return new Problem(text, Fix.NONE);
    }

    /** Returns the first line of a printed problem, without its fix. */
    public static String firstLineOf(String printed) {
        return printed.split("\\R|\\. " + BEFORE_FIX, 2)[0];
    }

    public String text() {
        return wording.toString();
    }

    public Shown shown(@Nullable String kind, @Nullable String subject) {
        return new Shown(kind, subject, text(), fix.toString(), fix.shown());
    }

    /** Changes the text, and each step of the fix. */
    public Problem reworded(UnaryOperator<ProblemText> change) {
        return new Problem(change.apply(wording), fix.reworded(change));
    }

    /** Puts words before the text, such as "cannot save the snapshot: ". */
    public Problem after(String words) {
        return new Problem(ProblemText.of(words).plus(wording), fix);
    }

    /** Adds a sentence to the text, before the fix. */
    public Problem and(String sentence) {
        return new Problem(continued(". ", sentence), fix);
    }

    /** Adds a remark in parentheses to the text, such as the exit code. */
    public Problem withRemark(String remark) {
        return new Problem(continued(" ", "(" + remark + ")"), fix);
    }

    /** Adds steps to the fix. */
    public Problem then(Fix later) {
        return new Problem(wording, fix.then(later));
    }

    /** A text of several lines may quote another problem, and end with its command. */
    private ProblemText continued(String separator, String more) {
        return wording.plus((text().contains("\n") ? "\n" : separator) + more);
    }

    @Override
    public String toString() {
        return fix.isEmpty() ? text() : continued(". ", BEFORE_FIX + fix).toString();
    }
}
