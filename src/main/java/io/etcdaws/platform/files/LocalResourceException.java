package io.etcdaws.platform.files;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import java.io.IOException;

/** The disk or the memory of this machine has kept a step from running. That says nothing about the data of the step. */
public final class LocalResourceException extends IOException implements Problem.Source {
    public LocalResourceException(String message) {
        super(message);
    }

    public LocalResourceException(String what, IOException cause) {
        super(what + ": " + FileErrors.reason(cause), cause);
    }

    @Override
    public Problem problem() {
        return new Problem(
                String.valueOf(getMessage()),
                Fix.of(ProblemText.of(
                        ProblemText.Rerun.after("check the free space and the memory of this machine, and "))));
    }
}
