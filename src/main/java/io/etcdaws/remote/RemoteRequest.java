package io.etcdaws.remote;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.remote.rules.JobState;
import io.etcdaws.remote.rules.MemberChoice;
import io.etcdaws.remote.rules.Placement;
import io.etcdaws.remote.rules.RemoteLine;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** One line of an operator, from the choice of the member to the exit code. */
final class RemoteRequest {
    private static final int ATTEMPTS = 3;
    private static final int NOT_FOUND = 127;
    static final String GOES_ON = "If the command has arrived, it goes on. Run the same line again to see its result";

    private final CommandSession session;
    private final RemoteGroup group;
    private final RemoteLine line;
    private final RequestNote note;
    private final List<RequestNote.Visited> visited = new ArrayList<>();
    private volatile Optional<JobFollower> follower = Optional.empty();

    RemoteRequest(CommandSession session, RemoteGroup group, RemoteLine line, RequestNote note) {
        this.session = session;
        this.group = group;
        this.line = line;
        this.note = note;
    }

    CommandReport run(Placement placement, Optional<InstanceId> named) throws CommandFailedException, IOException {
        MemberChoice choice = group.look();
        boolean visitsAll = placement == Placement.EACH && named.isEmpty();
        Optional<RequestNote.Content> earlier = note.read();
        Optional<Result> found = earlier.isPresent() ? resume(earlier.get(), placement, choice) : Optional.empty();
        if (found.isEmpty()) {
            requireAgents(choice, placement, named);
        }
        CommandReport report = visitsAll
                ? new MemberVisit(session, group, this, visited, choice).run(found, line.needsPasses())
                : (found.isPresent() ? found.get() : send(choose(placement, named, choice))).print(session);
        if (session.terminal().results().checkError()) {
            throw new CommandFailedException(
                    ExitCode.PEERS_FILE,
                    "cannot write the output. The command has run"
                            + (note.exists() ? ". Run the same line again to see its result" : ""));
        }
        note.delete();
        return report;
    }

    /** Handles a signal that ends this process. Returns what the operator must know. */
    String interrupt() {
        RemoteJob job = follower.flatMap(JobFollower::asking).orElse(null);
        if (job == null) {
            return note.exists() ? "etcd-aws: interrupted. " + GOES_ON : "";
        }
        try {
            note.delete();
            job.decline();
            return "\nnot confirmed; nothing was changed";
        } catch (IOException | RuntimeException _) {
            return "\nnot confirmed. The command on " + job.instance() + " gives up within ten minutes";
        }
    }

    private static void requireAgents(MemberChoice choice, Placement placement, Optional<InstanceId> named)
            throws CommandFailedException {
        Optional<Problem> obstacle = choice.obstacle(placement, named);
        if (obstacle.isPresent()) {
            throw new CommandFailedException(ExitCode.AWS, obstacle.get());
        }
    }

    private MemberChoice.Chosen choose(Placement placement, Optional<InstanceId> named, MemberChoice choice) {
        if (named.isPresent()) {
            return new MemberChoice.Chosen(named.get(), "");
        }
        return switch (placement) {
            case HERE, EACH, ANY -> new MemberChoice.Chosen(choice.candidates().getFirst(), "");
            case HEALTHY -> choice.healthy(group.surveyByAny(choice.candidates()));
            case NEWEST_DATA ->
                choice.boundToRestore(line).orElseGet(() -> choice.newestData(group.surveys(choice.candidates())));
        };
    }

    /** How a command has ended on one instance. */
    record Result(InstanceId instance, int exitCode, String heldBack) {
        CommandReport print(CommandSession session) {
            session.terminal().results().print(heldBack);
            return withExitCode(heldBack.isEmpty() && exitCode != 0 ? CommandReport.NOTHING : CommandReport.PRINTED);
        }

        CommandReport withExitCode(CommandReport report) {
            String hint = exitCode == NOT_FOUND
                    ? ". Install the package of etcd-aws there, or put its launcher on the PATH"
                    : "";
            return ExitCode.of(exitCode)
                    .map(report::withExitCode)
                    .orElseGet(() -> report.failing(
                            ExitCode.FAILED,
                            "the command on " + instance + " has ended with the code " + exitCode + hint));
        }

        RequestNote.Visited visited() {
            try {
                return new RequestNote.Visited(
                        instance.value(), exitCode, heldBack.isEmpty() ? null : JsonParser.parseString(heldBack));
            } catch (JsonParseException _) {
                return new RequestNote.Visited(instance.value(), exitCode, null);
            }
        }
    }

    /** Follows the job of an interrupted run. Empty if that job has never started. */
    private Optional<Result> resume(RequestNote.Content earlier, Placement placement, MemberChoice choice)
            throws CommandFailedException, IOException {
        InstanceId instance = new InstanceId(earlier.instance());
        String sent = "this line was sent to " + instance + " at " + Instant.ofEpochSecond(earlier.sentAt());
        if (choice.group()
                .find(instance)
                .filter(it -> it.state().mayBeRunning())
                .isEmpty()) {
            throw over(
                    ExitCode.REFUSED,
                    sent + ", and that instance has stopped or left since. What the command has done is unknown");
        }
        RemoteJob job = new RemoteJob(group.systemsManager(), instance, earlier.job());
        RemoteJob.Report first = job.next();
        boolean wasLast = note.wasLastRequest();
        if (first.state() == JobState.UNSTARTED) {
            Duration age = Duration.between(Instant.ofEpochSecond(earlier.sentAt()), Threads.wallClock());
            visited.addAll(JobState.ENDED.answersRepeatedLine(placement, age, wasLast) ? earlier.visited() : List.of());
            return Optional.empty();
        }
        say(sent + ", so it is not sent again. This is the output of that run");
        Result result = finish(job, first);
        if (!first.state().answersRepeatedLine(placement, first.sinceEnd(), wasLast)) {
            Problem outdated = over(
                            ExitCode.REFUSED,
                            "that run has ended with the exit code " + result.exitCode() + ", "
                                    + ObservationText.duration(first.sinceEnd())
                                    + " ago, and the group may have changed since. Nothing was sent now")
                    .problem();
            throw new CommandFailedException(ExitCode.REFUSED, outdated, Map.of("earlier", result.visited()));
        }
        visited.addAll(wasLast ? earlier.visited() : List.of());
        return Optional.of(result);
    }

    /** Ends the request, so that the same line is a new one. */
    private CommandFailedException over(ExitCode code, String why) throws IOException {
        note.delete();
        return new CommandFailedException(
                code,
                why,
                Fix.of("check the state of the group. If you still want the command, run the same line again"));
    }

    Result send(MemberChoice.Chosen chosen) throws CommandFailedException, IOException {
        say("running on " + chosen.instance() + chosen.reason());
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            RemoteJob job = RemoteJob.on(chosen.instance(), group.systemsManager());
            note.write(job, visited);
            try {
                job.start(line);
            } catch (AwsCallException e) {
                note.delete();
                throw e;
            }
            RemoteJob.Report first = job.next();
            // The member has made sure that this job never starts.
            if (first.state() != JobState.UNSTARTED) {
                return finish(job, first);
            }
        }
        throw over(
                ExitCode.AWS,
                "Systems Manager has not delivered the command to " + chosen.instance() + ", so it has not run there");
    }

    private Result finish(RemoteJob job, RemoteJob.Report first) throws CommandFailedException, IOException {
        follower = Optional.of(new JobFollower(session, job, new AtomicBoolean()));
        JobFollower.Ending ending = follower.orElseThrow().follow(first);
        if (ending.last().state() != JobState.ENDED) {
            throw over(
                    ExitCode.FAILED,
                    "the command on " + job.instance() + " has ended without a result, as it does in a reboot");
        }
        return new Result(job.instance(), ending.last().exitCode(), ending.heldBack());
    }

    void say(String text) {
        session.terminal().errors().println("etcd-aws: " + text);
    }
}
