package io.etcdaws.platform;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import java.io.IOException;

/** A failure of a file, a store or a program that knows its fix, or whose wording a caller may adapt. */
public final class ProblemIOException extends IOException implements Problem.Source {
    private final transient Problem problem;

    public ProblemIOException(String text, Fix fix) {
        this(new Problem(text, fix));
    }

    public ProblemIOException(ProblemText wording) {
        this(Problem.of(wording));
    }

    public ProblemIOException(ProblemText wording, Exception cause) {
        this(wording);
        initCause(cause);
    }

    public ProblemIOException(Problem problem) {
        super(problem.toString());
        this.problem = problem;
    }

    @Override
    public Problem problem() {
        return problem;
    }
}
