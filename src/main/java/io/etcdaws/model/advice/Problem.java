package io.etcdaws.model.advice;

/** What is wrong, and how to fix it. The printed text may end with a command, so nothing may be appended to it. */
public record Problem(String text, Fix fix) {
    /** An exception that knows its fix. */
    public interface Source {
        Problem problem();
    }

    /** Without a fix. */
    public static Problem of(String text) {
        return new Problem(text, Fix.NONE);
    }

    /** Puts words before the text, such as "cannot save the snapshot: ". */
    public Problem after(String words) {
        return new Problem(words + text, fix);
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
        return new Problem(text, fix.then(later));
    }

    /** A text of several lines may quote another problem, and end with its command. */
    private String continued(String separator, String more) {
        return text + (text.contains("\n") ? "\n" : separator) + more;
    }

    @Override
    public String toString() {
        return fix.isEmpty() ? text : continued(". ", "To fix: " + fix);
    }
}
