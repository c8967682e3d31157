package io.etcdaws.membership.round;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.Until;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Reason;
import io.etcdaws.model.Describe;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsFailure;
import java.time.Duration;
import java.util.Optional;

/**
 * The result of a run, with what it saw and decided last.
 *
 * @param message what was done; or what failed, and how to fix it
 */
public record RunResult(
        ExitCode exitCode, String message, Optional<Observation> observation, Optional<Decision> decision) {
    public RunResult(ExitCode exitCode, String message) {
        this(exitCode, message, Optional.empty(), Optional.empty());
    }

    static RunResult planned(Decision decision) {
        return new RunResult(ExitCode.DONE, "planned: " + decision.summary());
    }

    static RunResult of(AwsFailure failure) {
        return new RunResult(failure.kind().isAboutGroup() ? ExitCode.GROUP : ExitCode.AWS, failure.getMessage());
    }

    static RunResult refused(Refuse refusal) {
        return new RunResult(ExitCode.REFUSED, refused(refusal.reason(), refusal.fix()));
    }

    static RunResult bug(String what) {
        return new RunResult(ExitCode.BUG, "this is a bug, please report it: " + what);
    }

    static RunResult timedOutUndecided(Duration timeout, Awaited awaited) {
        return new RunResult(awaited.exitCode, after(timeout) + awaited.problem);
    }

    static RunResult timedOut(Duration timeout, Decision last, String doing) {
        if (last instanceof Wait wait && wait.until() == Until.SAFE) {
            return new RunResult(ExitCode.REFUSED, after(timeout) + refused(wait.reason(), wait.fix()));
        }
        Reason reason = last.reason();
        String still = last instanceof Wait wait ? "waiting for " + wait.waitingFor() : doing;
        return new RunResult(
                ExitCode.TIMED_OUT,
                after(timeout) + "still " + still + ". Last decision: " + reason.why() + " (rule " + reason.rule()
                        + ")");
    }

    private static String after(Duration timeout) {
        return "timed out after " + Describe.duration(timeout) + ": ";
    }

    private static String refused(Reason reason, String fix) {
        return reason.why() + " (rule " + reason.rule() + ")"
                + (reason.evidence().isEmpty() ? "" : ". Seen: " + String.join("; ", reason.evidence()))
                + ". To fix: " + fix;
    }
}
