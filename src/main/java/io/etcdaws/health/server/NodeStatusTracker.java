package io.etcdaws.health.server;

import com.google.gson.JsonObject;
import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.health.page.PageHeadline;
import io.etcdaws.health.page.PageView;
import io.etcdaws.health.rules.ClusterVerdict;
import io.etcdaws.health.rules.Diagnosis;
import io.etcdaws.health.rules.FindingCollector;
import io.etcdaws.health.rules.NodeChecks;
import io.etcdaws.membership.report.DecisionJson;
import io.etcdaws.membership.report.InterventionAuditRecord;
import io.etcdaws.membership.report.MembershipAuditRecord;
import io.etcdaws.membership.report.ObservationJson;
import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.lifecycle.JoinEligibilityRules;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.jobs.OpenConditions;
import io.etcdaws.platform.os.MonotonicClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/** Keeps the last observation and decision, and the history. It is thread-safe. */
public final class NodeStatusTracker implements RoundListener {
    /** Each history keeps this many entries. */
    static final int MOST = 50;

    /** Holds a round of the history without its observation, which is large. */
    private record Past(MonotonicTime startedAt, JsonObject json) {}

    private final MonotonicClock clock;
    private final String version;
    private final Role role;
    private final MonotonicTime startedAt;
    private final long run;
    private final Deque<Past> history = new ArrayDeque<>();
    private final Deque<MembershipAuditRecord> changes = new ArrayDeque<>();
    private final TimelineRecorder timeline;
    private final OpenConditions conditions;
    private Optional<RoundResult> last = Optional.empty();
    private Optional<RoundResult> observed = Optional.empty();
    private Optional<BackupStatus> backups = Optional.empty();
    private Optional<RecordingHealth> recording = Optional.empty();
    private OptionalLong quota = OptionalLong.empty();
    private Function<HostAddress, Optional<Instant>> expiry = _ -> Optional.empty();
    private Optional<String> problem = Optional.empty();
    private Optional<PageChecks> pageChecks = Optional.empty();
    private Optional<DecisionPolicy> policy = Optional.empty();
    private Optional<Shown> shown = Optional.empty();

    /** Caches the last answer for the page. */
    private record Shown(long after, Optional<PageChecks.Checked> checks, String json) {}

    public NodeStatusTracker(MonotonicClock clock, String version, Role role, OpenConditions conditions) {
        this.conditions = conditions;
        this.clock = clock;
        this.version = version;
        this.role = role;
        this.startedAt = clock.now();
        this.run = clock.toWallClock(startedAt).toEpochMilli();
        this.timeline = new TimelineRecorder(clock.toWallClock(startedAt));
        conditions.listen(this::conditionsChanged);
    }

    private synchronized void conditionsChanged(List<Finding> begun, List<Finding> ended) {
        timeline.conditionsChanged(begun, ended, clock.wallClock());
        shown = Optional.empty();
    }

    @Override
    public synchronized void ended(RoundResult round) {
        last = Optional.of(round);
        if (round.observation().isPresent()) {
            observed = last;
        }
        remember(history, summarize(round));
        timeline.ended(round, clock.wallClock());
        shown = Optional.empty();
    }

    @Override
    public synchronized void onChangeTried(MembershipAuditRecord audit) {
        remember(changes, audit);
        timeline.onChangeTried(audit);
    }

    public synchronized void intervened(InterventionAuditRecord audit) {
        timeline.intervened(audit);
        shown = Optional.empty();
    }

    /** Notes why a new configuration is invalid. The argument is empty if it is valid. */
    public synchronized void problem(Optional<String> found) {
        problem = found;
    }

    public synchronized void backups(BackupStatus known) {
        backups = Optional.of(known);
        timeline.backups(known, clock.wallClock());
        shown = Optional.empty();
    }

    /** The argument is empty if no changes are recorded. */
    public synchronized void recording(Optional<RecordingHealth> known) {
        recording = known;

        shown = Optional.empty();
    }

    public synchronized void quota(OptionalLong bytes) {
        quota = bytes;
    }

    public synchronized void certificates(Function<HostAddress, Optional<Instant>> known) {
        expiry = known;
    }

    public synchronized void checkWith(DecisionPolicy inEffect, PageChecks.Starter starter) {
        policy = Optional.of(inEffect);
        pageChecks = Optional.of(new PageChecks(starter));
    }

    private Optional<PageChecks.Checked> checks() {
        return last.flatMap(RoundResult::observation)
                .flatMap(seen -> pageChecks.flatMap(it -> it.of(seen, recording, clock.now())));
    }

    private static <T> void remember(Deque<T> past, T next) {
        past.addFirst(next);
        if (past.size() > MOST) {
            past.removeLast();
        }
    }

    /** Returns what the page shows, with the events after the one that has this id. */
    synchronized PageView view(long after) {
        Optional<Observation> seen = observed.flatMap(RoundResult::observation);
        Optional<PageChecks.Checked> checks = checks();
        Diagnosis diagnosis = diagnose(checks, seen);
        ClusterVerdict verdict = diagnosis.verdict();
        boolean isOpen = checks.isEmpty() && !verdict.fails();
        return new PageView(
                seen.map(NodePageTexts::title).orElse("etcd-aws"),
                run,
                seen.map(it -> clock.toWallClock(it.now()).toEpochMilli()).orElse(0L),
                isOpen ? PageHeadline.whileChecking(timeline.verdict()) : PageHeadline.of(verdict),
                timeline.since().toEpochMilli(),
                observed.flatMap(RoundResult::decision)
                        .map(NodePageTexts::detail)
                        .orElse("The first round is not finished yet."),
                diagnosis.distinct().stream().map(Finding::shown).toList(),
                seen.map(it -> InstanceCardBuilder.of(it, quota, expiry)).orElse(List.of()),
                backups.flatMap(NodePageTexts::snapshotAt).orElse(null),
                recording.map(NodePageTexts::recording).orElse(null),
                timeline.after(after));
    }

    /** Adds what the last round knows to the findings of the checks, unless they have that kind already. */
    private Diagnosis diagnose(Optional<PageChecks.Checked> checks, Optional<Observation> seen) {
        List<Finding> checked =
                new ArrayList<>(checks.map(PageChecks.Checked::results).orElse(List.of()));
        FindingCollector found = FindingCollector.in(seen);
        if (checks.filter(it -> it.ofMembers().equals(timeline.verdict())).isEmpty()) {
            // The checks may take long, and the round has newer facts about the members.
            checked.removeIf(it -> it.check() == HealthCheckName.NODES || it.check() == HealthCheckName.CLUSTER);
            checkNodesOfLastRound(found);
        }
        List<Finding> known = found.diagnose(timeline.verdict(), checked).findings();
        Stream.concat(conditions.all().stream(), problemsOfPeriodicMode().stream())
                .filter(more -> known.stream().noneMatch(it -> it.kind() == more.kind()))
                .forEach(more -> (more.kind().source() == Finding.Source.DIAGNOSIS
                                ? found.on(HealthCheckName.PERIODIC_MODE)
                                : found)
                        .report(more));
        return found.diagnose(timeline.verdict(), checked);
    }

    /** Finds nothing without quorum, because the advice for a node then depends on the advice for the cluster, which the decision gives. */
    private void checkNodesOfLastRound(FindingCollector found) {
        Optional<Decision> decision = last.flatMap(RoundResult::decision).filter(_ -> role == Role.MEMBER);
        last.flatMap(RoundResult::observation)
                .filter(seen -> seen.clusters().serves())
                .ifPresent(seen ->
                        policy.ifPresent(it -> new NodeChecks(seen, it, decision, false, Map.of(), found).run()));
    }

    private List<Finding> problemsOfPeriodicMode() {
        List<Finding> problems = new ArrayList<>();
        observed.flatMap(RoundResult::decision)
                .filter(decision -> NodePageTexts.needsHelp(decision, PageHeadline.of(timeline.verdict())))
                .ifPresent(it -> problems.add(new Finding(NodeChecks.kindOf(it), it.problem())));
        last.filter(round -> round.failed() && round.decision().isEmpty())
                .ifPresent(it -> problems.add(new Finding(
                        Kind.ROUND_FAILED,
                        "the last round failed: " + it.result(),
                        Fix.of("find the cause", EtcdAwsCommand.DOCTOR))));
        problem.map(it -> "the new configuration is invalid, so the old one is still used: " + it)
                .ifPresent(text -> problems.add(new Finding(Kind.CONFIGURATION_INVALID, text, "correct it")));
        notice().filter(it -> it.kind() != TerminationNotice.Kind.WARM_POOL)
                .map(it -> "this instance is terminating: " + it.detail())
                .ifPresent(
                        text -> problems.add(new Finding(Kind.TERMINATING, text, JoinEligibilityRules.FIX_IF_LEAVING)));
        return problems;
    }

    private Optional<TerminationNotice> notice() {
        return observed.flatMap(RoundResult::observation)
                .flatMap(seen -> seen.process().lifecycle().notice());
    }

    /** Returns the view as JSON. Pages ask each second, so the answer is only built when something is new. */
    synchronized String viewJson(long after) {
        Optional<PageChecks.Checked> checks = checks();
        if (shown.filter(it -> it.after() == after && it.checks().equals(checks))
                .isEmpty()) {
            shown = Optional.of(new Shown(after, checks, view(after).toJson() + "\n"));
        }
        return shown.orElseThrow().json();
    }

    public synchronized String toJson() {
        Instant now = clock.wallClock();
        JsonObject json = new JsonObject();
        json.addProperty("now", now.toString());
        json.addProperty("startedAt", clock.toWallClock(startedAt).toString());
        json.addProperty("version", version);
        json.addProperty("role", ObservationText.name(role));
        problem.ifPresent(it -> json.addProperty("configurationProblem", it));
        last.ifPresent(it -> json.add("round", lastRound(it)));
        observed.flatMap(RoundResult::decision).ifPresent(it -> json.add("decision", DecisionJson.of(it)));
        notice().ifPresent(it -> json.add("notice", Json.tree(it)));
        json.add(
                "conditions",
                Json.tree(conditions.all().stream().map(this::condition).toList()));
        observed.flatMap(RoundResult::observation)
                .ifPresent(it -> json.add("observation", ObservationJson.of(it, clock.toWallClock(it.now()))));
        backups.ifPresent(it -> json.add("backups", backups(it, now)));
        recording.ifPresent(it -> json.add("recording", Json.tree(NodePageTexts.recording(it))));
        json.add("history", Json.tree(history.stream().map(this::withStart).toList()));
        json.add(
                "changes",
                Json.tree(changes.stream().map(MembershipAuditRecord::asJson).toList()));
        return Json.text(json);
    }

    private String subjectOf(Finding condition) {
        FindingCollector found = FindingCollector.in(observed.flatMap(RoundResult::observation));
        found.report(condition);
        return found.all().getFirst().subject().orElseThrow();
    }

    private JsonObject condition(Finding condition) {
        JsonObject json = new JsonObject();
        json.add("kind", Json.tree(condition.kind()));
        json.addProperty("subject", subjectOf(condition));
        json.addProperty("message", condition.message());
        json.addProperty("fix", condition.fix().toString());
        json.add("advice", Json.tree(condition.fix().shown()));
        return json;
    }

    private static JsonObject backups(BackupStatus backups, Instant now) {
        JsonObject json = new JsonObject();
        backups.location().ifPresent(it -> json.addProperty("location", it));
        backups.newest().ifPresent(it -> {
            json.addProperty("newest", it.id().toString());
            json.addProperty("takenAt", it.takenAt().toString());
            json.addProperty("ageSeconds", Duration.between(it.takenAt(), now).toSeconds());
        });
        return json;
    }

    private JsonObject lastRound(RoundResult round) {
        JsonObject json = withStart(history.getFirst());
        MonotonicTime nextAt = round.endedAt().plus(round.timing().nextIn());
        json.addProperty("nextAt", clock.toWallClock(nextAt).toString());
        return json;
    }

    private static Past summarize(RoundResult round) {
        Optional<DecisionReason> reason = round.decision().map(Decision::reason);
        JsonObject json = new JsonObject();
        json.addProperty("number", round.number());
        json.addProperty("startedAt", ""); // withStart fills this property in.
        json.addProperty("tookMillis", round.timing().took().toMillis());
        json.addProperty("rule", reason.map(it -> it.rule().toString()).orElse(""));
        json.addProperty("decision", round.decision().map(Decision::summary).orElse(""));
        json.addProperty("why", reason.map(DecisionReason::why).orElse(""));
        json.addProperty("result", round.result());
        json.addProperty("failed", round.failed());
        json.addProperty("converged", round.converged());
        return new Past(round.timing().startedAt(), json);
    }

    /** Adds the start of a round, by the wall clock as it is set now. */
    private JsonObject withStart(Past past) {
        JsonObject json = past.json().deepCopy();
        json.addProperty("startedAt", clock.toWallClock(past.startedAt()).toString());
        return json;
    }
}
