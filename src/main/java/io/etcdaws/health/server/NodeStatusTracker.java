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
    private record Past(long number, MonotonicTime startedAt, StatusJson.Outcome outcome) {}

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
        return Json.text(new StatusJson(
                now,
                clock.toWallClock(startedAt),
                version,
                ObservationText.name(role),
                problem,
                last.map(this::lastRound),
                observed.flatMap(RoundResult::decision).map(DecisionJson::of),
                notice(),
                conditions.all().stream().map(this::condition).toList(),
                observed.flatMap(RoundResult::observation)
                        .map(it -> ObservationJson.of(it, clock.toWallClock(it.now()))),
                backups.map(it -> backups(it, now)),
                recording.map(NodePageTexts::recording),
                history.stream().map(this::withStart).toList(),
                changes.stream().map(MembershipAuditRecord::asJson).toList()));
    }

    private String subjectOf(Finding condition) {
        FindingCollector found = FindingCollector.in(observed.flatMap(RoundResult::observation));
        found.report(condition);
        return found.all().getFirst().subject().orElseThrow();
    }

    private StatusJson.Condition condition(Finding condition) {
        return new StatusJson.Condition(
                condition.kind(),
                subjectOf(condition),
                condition.message(),
                condition.fix().toString(),
                condition.fix().shown());
    }

    private static StatusJson.Backups backups(BackupStatus backups, Instant now) {
        return new StatusJson.Backups(
                backups.location(),
                backups.newest().map(it -> it.id().toString()),
                backups.newest().map(it -> it.takenAt()),
                backups.newest().map(it -> Duration.between(it.takenAt(), now).toSeconds()));
    }

    private JsonObject lastRound(RoundResult round) {
        MonotonicTime nextAt = round.endedAt().plus(round.timing().nextIn());
        return Json.merged(withStart(history.getFirst()), Map.of("nextAt", clock.toWallClock(nextAt)));
    }

    private static Past summarize(RoundResult round) {
        Optional<DecisionReason> reason = round.decision().map(Decision::reason);
        StatusJson.Outcome outcome = new StatusJson.Outcome(
                round.timing().took().toMillis(),
                reason.map(it -> it.rule().toString()).orElse(""),
                round.decision().map(Decision::summary).orElse(""),
                reason.map(DecisionReason::why).orElse(""),
                round.result(),
                round.failed(),
                round.converged());
        return new Past(round.number(), round.timing().startedAt(), outcome);
    }

    /** Adds the start of a round, by the wall clock as it is set now. */
    private JsonObject withStart(Past past) {
        return Json.merged(new StatusJson.Start(past.number(), clock.toWallClock(past.startedAt())), past.outcome());
    }
}
