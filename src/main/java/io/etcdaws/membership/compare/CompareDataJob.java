package io.etcdaws.membership.compare;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.peersfile.ComparedVotersStore;
import io.etcdaws.membership.peersfile.NoteFile;
import io.etcdaws.membership.report.InterventionListener;
import io.etcdaws.membership.rules.comparison.ComparisonFindings;
import io.etcdaws.membership.rules.comparison.ComparisonSchedule;
import io.etcdaws.membership.rules.comparison.CorruptAlarmVoters;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.LastComparedVoters;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.JobContext;
import io.etcdaws.platform.jobs.JobDependencies;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares this node's member with the others, see {@link ComparisonFindings}, and ends the alarm CORRUPT as {@link CorruptAlarmVoters} decides. */
public record CompareDataJob(
        JobDependencies dependencies,
        ComparedVotersStore store,
        ComparisonVerdictStore verdicts,
        InterventionListener interventions,
        Consumer<OwnDataAgreement> listener)
        implements Job<CompareDataJob.State, JobContext> {
    private static final Logger log = LoggerFactory.getLogger(CompareDataJob.class);

    private static final Duration DEADLINE = Duration.ofHours(1);

    /**
     * Holds what the job keeps between two comparisons.
     *
     * @param awayAt says when this node's etcd was last seen stopped
     * @param resumes says whether the {@link LastComparedVoters} that the last process has stored must still be read
     * @param decided says whether the last comparison has found a majority or a difference
     */
    public record State(
            ComparisonFindings findings,
            ComparisonSchedule schedule,
            CorruptAlarmVoters alarm,
            MonotonicTime awayAt,
            boolean resumes,
            boolean decided) {
        public OwnDataAgreement agreement() {
            return findings.agreement();
        }

        State with(ComparisonSchedule next, MonotonicTime away) {
            return new State(findings, next, alarm, away, resumes, decided);
        }
    }

    @Override
    public State initial() {
        ComparisonSchedule schedule = ComparisonSchedule.of(
                dependencies.round(), dependencies.settings().compareIntervalPerGigabyte());
        return new State(
                ComparisonFindings.NONE, schedule, CorruptAlarmVoters.NONE, MonotonicTime.LONG_AGO, true, true);
    }

    @Override
    public State reloaded(State state, Settings before) {
        return state.with(initial().schedule(), state.awayAt());
    }

    @Override
    public Duration retryAfter() {
        return dependencies.round().multipliedBy(2);
    }

    @Override
    public State observed(State state, JobContext context) {
        Observation seen = context.seen();
        MonotonicTime awayAt = seen.ownEtcd() instanceof PeerState.NotServing ? seen.now() : state.awayAt();
        ComparisonSchedule schedule =
                awayAt.isAfter(state.schedule().last()) ? state.schedule().whileAway() : state.schedule();
        return view(context)
                .map(view -> {
                    Optional<ComparisonFindings> findings = ComparisonSchedule.ownMember(seen, view)
                            .map(own -> state.findings()
                                    .about(new DataDirectory.Identity(own.id(), view.id()), view.voters()));
                    boolean isAlone = findings.isPresent() && view.voters().size() == 1;
                    return new State(
                            findings.orElse(
                                    seen.dataDirectory().isEmpty()
                                            ? state.findings().withoutCondition()
                                            : state.findings()),
                            schedule,
                            state.alarm().observed(view),
                            awayAt,
                            state.resumes() && !isAlone,
                            state.decided());
                })
                .orElseGet(() -> state.with(schedule, awayAt));
    }

    private static Optional<ClusterView> view(JobContext context) {
        return context.fresh() ? ObservedCluster.toBackUp(context.seen()).map(ObservedCluster::view) : Optional.empty();
    }

    @Override
    public Optional<Work<State>> due(State state, JobContext context) {
        Observation seen = context.seen();
        return view(context)
                .filter(view -> ComparisonSchedule.ownMember(seen, view).isPresent())
                .filter(view -> state.schedule().isDue(seen, view, state.findings()))
                .map(view -> new Work<>(DEADLINE, () -> compare(state, seen, view)));
    }

    private UnaryOperator<State> compare(State known, Observation seen, ClusterView view) {
        Optional<LastComparedVoters> stored = switch (store.read()) {
            case Known(var voters) -> Optional.of(voters);
            case Absent() -> Optional.empty();
            case Unreadable(var why) -> {
                log.debug("beginning without the voters of the last comparison: {}", why);
                yield Optional.empty();
            }
        };
        ComparisonFindings before = stored.filter(it ->
                        known.resumes() && known.findings().agreement().of().equals(Optional.of(it.of())))
                .map(ComparisonFindings::beginningWith)
                .orElse(known.findings());
        MemberHashComparer comparer = new MemberHashComparer(dependencies.client(), dependencies.endpoints());
        MemberDataComparison comparison =
                CorruptAlarmVoters.isRaised(view) ? comparer.all(seen, view) : comparer.untilMajority(seen, view);
        if (CorruptAlarmVoters.isRaised(view) && comparison.isUnanimous()) {
            Set<MemberId> named = EtcdException.await(dependencies.client().corruptMembers(dependencies.own(seen)));
            known.alarm()
                    .end(named, view, comparison)
                    .ifPresent(end -> interventions.carryOut(
                            seen,
                            end,
                            () -> EtcdException.await(
                                    dependencies.client().endCorrupt(dependencies.own(seen), named))));
        }
        ComparisonFindings after = before.after(comparison, seen.now());
        NoteFile.orWarn(
                "cannot note the result of the comparison in etcd's data directory, so a restore will not know it",
                () -> verdicts.keepVerdict(after.agreement()));
        after.lasting()
                .filter(it -> !stored.equals(Optional.of(it)))
                .ifPresent(it -> NoteFile.orWarn(
                        "cannot note the voters of the last comparison beside the peers file", () -> store.write(it)));
        boolean decides = comparison.showsDifference() || !comparison.majority().isEmpty();
        logResult(comparison, after, known.decided() && !decides);
        after.newProof(before, view)
                .ifPresent(proof -> interventions.tried(
                        seen, proof, new ChangeOutcome.Changed(view.members(), "its data differs")));
        return state ->
                new State(after, known.schedule().started(seen, view), state.alarm(), state.awayAt(), false, decides);
    }

    private static void logResult(
            MemberDataComparison comparison, ComparisonFindings findings, boolean newlyUndecided) {
        String evidence = String.join("; ", comparison.evidence());
        if (comparison.showsDifference() && findings.condition().isEmpty()) {
            log.warn("the members' data differs; comparing again soon: {} (rule {})", evidence, Rule.COMPARE_DATA);
        } else if (newlyUndecided) {
            log.info("cannot compare the data with a majority: {} (rule {})", evidence, Rule.COMPARE_DATA);
        } else {
            log.debug("compared the data: {} (rule {})", evidence, Rule.COMPARE_DATA);
        }
    }

    @Override
    public List<Finding> conditions(State state) {
        return state.findings().condition().stream().toList();
    }

    @Override
    public void report(State state) {
        listener.accept(state.agreement());
    }
}
