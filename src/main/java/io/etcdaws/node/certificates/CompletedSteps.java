package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText.Unchanged;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Keeps the message of a failure true when earlier steps of a command have succeeded. Each of them is complete in itself, and stays. */
public record CompletedSteps(List<String> steps) {

    public <T> T then(Retry.Attempt<T, IOException> next) throws IOException {
        try {
            return next.run();
        } catch (IOException e) {
            if (steps.isEmpty()) {
                throw e;
            }
            if (e instanceof LateFailure inner) {
                throw new LateFailure(
                        inner.failure,
                        Stream.concat(steps.stream(), inner.done.stream()).toList(),
                        e);
            }
            throw new LateFailure(
                    e instanceof Problem.Source source ? source.problem() : Problem.of(FileErrors.describe(e)),
                    steps,
                    e);
        }
    }

    /** Keeps the steps apart from the failure, so that a caller can put its own steps before them. */
    private static final class LateFailure extends IOException implements Problem.Source {
        private final transient Problem failure;
        private final transient List<String> done;

        LateFailure(Problem failure, List<String> done, IOException cause) {
            super(cause);
            this.failure = failure;
            this.done = List.copyOf(done);
        }

        @Override
        public Problem problem() {
            return new Problem(
                    failure.wording().without(Unchanged.CLAUSE).plus(". Already done: " + String.join(", ", done)),
                    failure.fix());
        }

        @Override
        public String getMessage() {
            return problem().toString();
        }
    }
}
