package io.etcdaws.membership;

import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.config.Durations;
import io.etcdaws.platform.os.Retry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Pauses the group, and waits until all nodes obey. */
public final class PauseCommand implements MutatingCommand<PausePlan> {

    /** The longest reason, in characters, that fits into the group's tag. */
    private static final int LONGEST_REASON = 150;

    private static final int ROUNDS_TO_CONFIRM = 3;

    private static final Option<Duration> FOR =
            Option.of("--for", "DURATION", PauseCommand::length, "When the pause ends by itself. Default: 1h.");
    private static final Option<String> REASON =
            Option.of("--reason", "TEXT", PauseCommand::reason, "Why, for the other operators.");

    private record Result(String by, String until, String reason, List<String> unconfirmed) {}

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "pause",
                        "Keep all nodes from removing, rebuilding, defragmenting or restarting members, from moving the leadership, and from an automatic recovery.")
                .withDetails(
                        "Backups and your own commands go on, and instances that AWS terminates still leave. A new pause replaces the last one.")
                .withOptions(
                        FOR,
                        REASON,
                        CommonOptions.CONFIG,
                        CommonOptions.TIMEOUT.describedAs(
                                "How long to wait until all nodes have confirmed the pause. Default: three rounds and 10s."))
                .withExample("pause --for 2h --reason 'moving the disks'", "Pause the whole group for two hours.");
    }

    private static Duration length(String text) {
        return Durations.parse(text)
                .filter(it -> it.toSeconds() >= 1 && it.compareTo(OperatorPause.LONGEST) <= 0)
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + text + "' is not a duration with a unit, such as 30m or 2h, between 1 second and "
                                + OperatorPause.LONGEST.toDays() + " days"));
    }

    private static String reason(String text) {
        if (text.length() > LONGEST_REASON || text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("it must be one line of at most " + LONGEST_REASON + " characters");
        }
        return text.strip();
    }

    @Override
    public PausePlan plan(CommandSession session) throws CommandFailedException {
        ParsedCommandLine given = session.invocation();
        return PausePlan.of(
                given.value(FOR).orElse(Duration.ofHours(1)),
                given.value(REASON).orElse(""),
                session);
    }

    @Override
    public CommandReport describe(PausePlan plan) {
        return report(
                "would pause group " + plan.seen().group().name() + " until "
                        + plan.pause().until(),
                plan.pause(),
                List.of());
    }

    @Override
    public CommandReport apply(PausePlan plan, CommandSession session) throws CommandFailedException {
        OperatorPause pause = plan.pause();
        // Comes first, so that a missing permission for either tag leaves the group as it is.
        plan.write(RecordChange.unconfirmed(pause), session);
        plan.write(RecordChange.of(pause), session);
        session.say(pause.describe() + "; waiting for the next round of each node");
        Duration round = session.settings().reconcile().interval();
        Duration timeout = session.invocation()
                .value(CommonOptions.TIMEOUT)
                .orElse(round.multipliedBy(ROUNDS_TO_CONFIRM).plusSeconds(10));
        Duration length = Duration.between(pause.from(), pause.until());
        boolean endsFirst = length.compareTo(timeout) <= 0;
        Duration wait = endsFirst ? length : timeout;
        List<String> missing = awaitNodes(plan, wait, session);
        return missing.isEmpty()
                ? report("all running nodes have confirmed the pause", pause, missing)
                : report("", pause, missing)
                        .failing(
                                ExitCode.TIMED_OUT,
                                whyUnconfirmed(session, missing, wait, round, endsFirst ? FOR : CommonOptions.TIMEOUT)
                                        .after((endsFirst ? "the pause has ended, and" : "the group is paused, but")
                                                + " these nodes have not confirmed it: " + String.join(", ", missing)
                                                + ". "));
    }

    /** Explains why nodes have not confirmed the pause. It only blames a node that has had the time to read the pause and to confirm it. */
    private static Problem whyUnconfirmed(
            CommandSession session, List<String> missing, Duration waited, Duration round, Option<Duration> limit) {
        Optional<UnfinishedRestore> restore =
                ClusterAccess.of(session).lastSeen().flatMap(UnfinishedRestore::in);
        if (restore.isPresent()) {
            return restore.get().problem().after("A pause does not stop a restore that has begun, and ");
        }
        return waited.compareTo(round.multipliedBy(ROUNDS_TO_CONFIRM)) < 0
                ? Problem.of("A node reads the pause only every " + ObservationText.duration(round)
                        + ". Run this again with a longer " + limit.name() + ", or without it")
                : new Problem(
                        "Periodic mode does not run there, or their clock is ahead",
                        Fix.on(
                                missing.stream().map(InstanceId::new).toList(),
                                "until you have corrected that, stop periodic mode there",
                                ExternalCommand.STOP_PERIODIC_MODE));
    }

    /** Waits for the nodes to confirm the pause, and returns the running instances that have not confirmed it in time. */
    private static List<String> awaitNodes(PausePlan plan, Duration wait, CommandSession session)
            throws CommandFailedException {
        Retry retry = Retry.within(wait, Duration.ofSeconds(2));
        List<InstanceId> missing = new ArrayList<>(plan.seen().group().mayHoldData().stream()
                .filter(it -> it.state().mayBeRunning())
                .map(Instance::id)
                .toList());
        while (!missing.isEmpty() && retry.pause()) {
            ScalingGroup group = ClusterAccess.of(session).observe().group();
            group.record()
                    .pause()
                    .filter(it -> it.tag().equals(plan.pause().tag()))
                    .ifPresent(it -> missing.removeIf(it::isConfirmedBy));
        }
        return missing.stream().map(InstanceId::value).toList();
    }

    private static CommandReport report(String text, OperatorPause pause, List<String> unconfirmed) {
        return CommandReport.of(text, new Result(pause.by(), pause.until().toString(), pause.reason(), unconfirmed));
    }
}
