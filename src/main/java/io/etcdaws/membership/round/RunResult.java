package io.etcdaws.membership.round;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.Until;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import java.time.Duration;
import java.util.Optional;

/**
 * The result of a run, with what it saw and decided last.
 *
 * @param outcome what was done; or what failed, and how to fix it
 */
public record RunResult(
        ExitCode exitCode, Problem outcome, Optional<Observation> observation, Optional<Decision> decision) {
    public RunResult(ExitCode exitCode, String message) {
        this(exitCode, Problem.of(message));
    }

    public RunResult(ExitCode exitCode, Problem outcome) {
        this(exitCode, outcome, Optional.empty(), Optional.empty());
    }

    /** Returns the outcome as text. The text may end with a command, so nothing may be appended to it. */
    public String message() {
        return outcome.toString();
    }

    RunResult with(Optional<Observation> seen, Optional<Decision> decided) {
        return new RunResult(exitCode, outcome, seen, decided);
    }

    static RunResult planned(Decision decision) {
        return new RunResult(ExitCode.DONE, "planned: " + decision.summary());
    }

    static RunResult of(AwsCallException failure) {
        return new RunResult(failure.kind().isAboutGroup() ? ExitCode.GROUP : ExitCode.AWS, failure.getMessage());
    }

    static RunResult refused(Refuse refusal) {
        return new RunResult(ExitCode.REFUSED, refused(refusal.reason(), refusal.fix()));
    }

    static RunResult bug(String what) {
        return new RunResult(ExitCode.BUG, "this is a bug, please report it: " + what);
    }

    static RunResult timedOutUndecided(Duration timeout, FirstDecisionBlocker blocker) {
        return new RunResult(blocker.exitCode, after(timeout) + blocker.problem);
    }

    static RunResult timedOut(Duration timeout, Decision last, String doing) {
        if (last instanceof Wait wait && wait.until() == Until.SAFE) {
            return new RunResult(
                    ExitCode.REFUSED, refused(wait.reason(), wait.fix()).after(after(timeout)));
        }
        DecisionReason reason = last.reason();
        String still = last instanceof Wait wait ? "waiting for " + wait.waitingFor() : doing;
        return new RunResult(
                ExitCode.TIMED_OUT,
                new Problem(after(timeout) + "still " + still + ". Last decision: " + reason.why(), last.fix())
                        .withRemark("rule " + reason.rule()));
    }

    private static String after(Duration timeout) {
        return "timed out after " + ObservationText.duration(timeout) + ": ";
    }

    private static Problem refused(DecisionReason reason, Fix fix) {
        Problem problem = new Problem(reason.why(), fix).withRemark("rule " + reason.rule());
        return reason.evidence().isEmpty() ? problem : problem.and("Seen: " + String.join("; ", reason.evidence()));
    }
}
