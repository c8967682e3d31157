package io.etcdaws.platform;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.platform.files.FileErrors;
import java.util.Map;

/** A command ended before it was done. The problem says why and what to do. */
public class CommandFailedException extends Exception implements Problem.Source {
    private final ExitCode exitCode;
    private final transient Problem problem;
    private final transient Map<String, ?> details;

    public CommandFailedException(ExitCode exitCode, Problem problem) {
        this(exitCode, problem, Map.of());
    }

    /** {@code details} are further fields for {@code --output json}. */
    public CommandFailedException(ExitCode exitCode, Problem problem, Map<String, ?> details) {
        super(problem.toString());
        this.details = details;
        this.exitCode = exitCode;
        this.problem = problem;
    }

    public CommandFailedException(ExitCode exitCode, String text, Fix fix) {
        this(exitCode, new Problem(text, fix));
    }

    public CommandFailedException(ExitCode exitCode, ProblemText wording, Fix fix) {
        this(exitCode, new Problem(wording, fix));
    }

    public CommandFailedException(ExitCode exitCode, ProblemText wording) {
        this(exitCode, Problem.of(wording));
    }

    /** For a failure that needs no command. */
    public CommandFailedException(ExitCode exitCode, String message) {
        this(exitCode, Problem.of(message));
    }

    @SuppressWarnings("this-escape") // no subclass overrides initCause
    public CommandFailedException(ExitCode exitCode, Exception cause) {
        this(exitCode, cause instanceof Problem.Source it ? it.problem() : Problem.of(FileErrors.describe(cause)));
        initCause(cause);
    }

    public Map<String, ?> details() {
        return details;
    }

    public ExitCode exitCode() {
        return exitCode;
    }

    @Override
    public Problem problem() {
        return problem;
    }
}
