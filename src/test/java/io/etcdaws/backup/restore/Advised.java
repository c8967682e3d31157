package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.rules.RestoreCommandLine;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.platform.CommandFailedException;
import java.util.List;
import java.util.Optional;

/** A restore or an export that a failure advises, and the instance to run it on unless it is this one. */
public record Advised(RestoreRequest request, Optional<InstanceId> on) {
    public static List<Advised> allIn(Problem problem) {
        return problem.fix().steps().stream()
                .flatMap(step -> step
                        .command()
                        .filter(RestoreCommandLine.class::isInstance)
                        .map(it -> new Advised(
                                ((RestoreCommandLine) it).request(),
                                step.on().stream().findFirst()))
                        .stream())
                .toList();
    }

    /** The one with which the message ends. */
    public static Optional<Advised> lastIn(Problem problem) {
        return allIn(problem).stream().reduce((_, later) -> later);
    }

    public static RestoreRequest by(CommandFailedException failure) {
        return lastIn(failure.problem())
                .orElseThrow(() -> new AssertionError("no advice", failure))
                .request();
    }
}
