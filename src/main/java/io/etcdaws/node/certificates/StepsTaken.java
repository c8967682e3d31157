package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.IoProblem;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/** Keeps the message of a failure true when earlier steps of a command have succeeded. Each of them is complete in itself, and stays. */
public record StepsTaken(List<String> steps) {
    private static final String DONE = ". Already done: ";

    public <T> T then(Retry.Attempt<T, IOException> next) throws IOException {
        try {
            return next.run();
        } catch (IOException e) {
            if (steps.isEmpty()) {
                throw e;
            }
            Problem problem =
                    e instanceof Problem.Source source ? source.problem() : Problem.of(String.valueOf(e.getMessage()));
            String[] parts = problem.text().replace("; nothing was changed", "").split(Pattern.quote(DONE), 2);
            String text = parts[0] + DONE + String.join(", ", steps) + (parts.length > 1 ? ", " + parts[1] : "");
            IOException told = new IoProblem(text, problem.fix());
            told.initCause(e);
            throw told;
        }
    }
}
