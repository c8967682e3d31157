package io.etcdaws.membership;

import io.etcdaws.model.Observation;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.os.ProcessUser;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** The plan of {@code pause} and {@code resume}. */
public record PausePlan(OperatorPause pause, Observation seen) {

    public static PausePlan of(Duration length, String reason, CommandSession session) throws CommandFailedException {
        ClusterAccess.of(session).expect(Finding.Kind.PAUSED);
        Observation seen = ClusterAccess.of(session).observe();
        String user = session.environment()
                .getOrDefault("SUDO_USER", ProcessUser.name())
                .replaceAll("[^\\w.-]", "_");
        String by = user.substring(0, Math.min(user.length(), 32)) + "@"
                + seen.self().id();
        Instant now = Threads.wallClock().truncatedTo(ChronoUnit.SECONDS);
        return new PausePlan(new OperatorPause(now, now.plusSeconds(length.toSeconds()), by, reason, List.of()), seen);
    }

    public void write(RecordChange change, CommandSession session) throws CommandFailedException {
        try {
            ClusterAccess.of(session)
                    .callAws(aws -> aws.write(seen.self(), seen.group().name(), change));
        } catch (CommandFailedException e) {
            boolean denied =
                    e.getCause() instanceof AwsCallException cause && cause.kind() == AwsCallException.Kind.DENIED;
            Fix toAllow = Fix.of(
                    "the role of the instances needs autoscaling:CreateOrUpdateTags for the tags " + OperatorPause.TAG
                            + " and "
                            + OperatorPause.CONFIRMATION_TAG
                            + ": update the stack. For your own role, allow what this command prints",
                    EtcdAwsCommand.IAM_POLICY);
            throw new CommandFailedException(
                    ExitCode.AWS,
                    "cannot " + (pause.isResume() ? "end the pause" : "pause the group") + ": " + e.getMessage(),
                    denied ? toAllow : Fix.of("run this again"));
        }
    }
}
