package io.etcdaws.platform.files;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import java.io.IOException;

/** The disk, the memory or the programs of this machine have kept a step from running. That says nothing about the data of the step. */
public final class LocalResourceException extends IOException implements Problem.Source {
    private static final Fix CHECK_RESOURCES =
            Fix.of(ProblemText.of("check the free space and the memory of this machine")
                    .plus(ProblemText.Rerun.after(", and ")));

    private final transient Fix fix;

    public LocalResourceException(String message) {
        this(message, CHECK_RESOURCES);
    }

    public LocalResourceException(String message, Fix fix) {
        super(message);
        this.fix = fix;
    }

    public LocalResourceException(String what, IOException cause) {
        this(what + ": " + FileErrors.reason(cause));
        initCause(cause);
    }

    @Override
    public Problem problem() {
        return new Problem(String.valueOf(getMessage()), fix);
    }
}
