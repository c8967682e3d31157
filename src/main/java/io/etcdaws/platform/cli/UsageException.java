package io.etcdaws.platform.cli;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;

/** The command line is wrong. The text is one line, and a hint at the command's help is added to it. */
public final class UsageException extends Exception implements Problem.Source {
    private final transient Problem problem;

    public UsageException(String text) {
        this(text, Fix.NONE);
    }

    public UsageException(String text, Fix fix) {
        this(new Problem(text, fix));
    }

    public UsageException(Problem problem) {
        super(problem.toString());
        this.problem = problem;
    }

    @Override
    public Problem problem() {
        return problem;
    }
}
