package io.etcdaws.remote;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.remote.rules.MemberChoice;
import io.etcdaws.remote.rules.NodeSurvey;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs a command on all members in turn. After each one, it waits until the group is healthy. A command that {@linkplain RemoteLine#needsPasses needs
 * several passes} gets them, until one has changed no URL of a member.
 */
final class MemberVisit {
    private static final Duration FOR_HEALTH = Duration.ofMinutes(10);
    private static final Duration BETWEEN_SURVEYS = Duration.ofSeconds(2);

    private final CommandSession session;
    private final RemoteGroup group;
    private final RemoteRequest request;
    private final List<RequestNote.Visited> visited;
    private MemberChoice choice;
    private Optional<NodeSurvey> seen = Optional.empty();

    /** The request keeps {@code visited} in its note. */
    MemberVisit(
            CommandSession session,
            RemoteGroup group,
            RemoteRequest request,
            List<RequestNote.Visited> visited,
            MemberChoice choice) {
        this.session = session;
        this.group = group;
        this.request = request;
        this.visited = visited;
        this.choice = choice;
    }

    /** Goes on after the member on which an interrupted run has ended, if there is one. */
    CommandReport run(Optional<RemoteRequest.Result> resumed, boolean needsPasses)
            throws CommandFailedException, IOException {
        Optional<CommandReport> stop = resumed.flatMap(this::after);
        if (resumed.isEmpty()) {
            seen = group.surveyByAny(choice.candidates());
        }
        Optional<Set<String>> urlsBefore = seen.filter(_ -> resumed.isEmpty()).map(NodeSurvey::urls);
        while (stop.isEmpty()) {
            if (choice.next(visitedIds(), seen).isEmpty()
                    && needsPasses
                    && !seen.map(NodeSurvey::urls).equals(urlsBefore)) {
                urlsBefore = seen.map(NodeSurvey::urls);
                visited.clear();
            }
            Optional<InstanceId> next = choice.next(visitedIds(), seen);
            if (next.isEmpty()) {
                return summary();
            }
            String place = " (" + (visited.size() + 1) + " of "
                    + (visited.size() + untouched().size()) + ")";
            stop = after(request.send(new MemberChoice.Chosen(next.get(), place)));
        }
        return stop.get();
    }

    /** Returns the report if the visit must stop. */
    private Optional<CommandReport> after(RemoteRequest.Result result) {
        List<InstanceId> done = visitedIds();
        visited.add(result.visited());
        if (result.exitCode() != 0) {
            request.say("stopped, because the command has failed on " + result.instance() + ". " + account(done));
            return Optional.of(result.withExitCode(summary()));
        }
        Fix fix = Fix.of("find the cause", EtcdAwsCommand.inGroup(choice.group().name(), EtcdAwsCommand.STATUS));
        return session.invocation().has(CommonOptions.DRY_RUN)
                ? Optional.empty()
                : awaitHealth()
                        .map(why -> summary()
                                .failing(
                                        ExitCode.TIMED_OUT,
                                        new Problem("stopped, because " + why + ". " + account(visitedIds()), fix)));
    }

    /** Returns why the group is still not healthy at the end. */
    private Optional<String> awaitHealth() {
        Retry retry =
                Retry.within(session.invocation().value(CommonOptions.TIMEOUT).orElse(FOR_HEALTH), BETWEEN_SURVEYS);
        Optional<String> why = Optional.empty();
        do {
            Optional<String> told = why;
            choice = group.look();
            seen = group.surveyByAny(choice.candidates());
            why = choice.whyNotHealthy(seen);
            why.filter(it -> !told.equals(Optional.of(it))).ifPresent(it -> request.say("waiting, because " + it));
        } while (why.isPresent() && retry.pause());
        return why;
    }

    private List<InstanceId> visitedIds() {
        return visited.stream().map(it -> new InstanceId(it.instance())).toList();
    }

    private List<InstanceId> untouched() {
        return choice.group().expected().stream()
                .map(Instance::id)
                .filter(it -> !visitedIds().contains(it))
                .toList();
    }

    private String account(List<InstanceId> done) {
        return "Done: " + list(done) + ". Not touched: " + list(untouched());
    }

    private static String list(List<InstanceId> instances) {
        return instances.isEmpty()
                ? "none"
                : instances.stream().map(InstanceId::value).collect(Collectors.joining(", "));
    }

    private CommandReport summary() {
        return CommandReport.of("", Map.of("members", visited));
    }
}
