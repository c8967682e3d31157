package io.etcdaws.membership.compare;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.peersfile.LastAgreementStore;
import io.etcdaws.membership.peersfile.NoteFile;
import io.etcdaws.membership.report.InterventionListener;
import io.etcdaws.membership.rules.comparison.ComparisonFindings;
import io.etcdaws.membership.rules.comparison.ComparisonSchedule;
import io.etcdaws.membership.rules.comparison.CorruptAlarmVoters;
import io.etcdaws.membership.rules.comparison.LastAgreementRules;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.marks.MarkRules;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.tag.LastAgreement;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.jobs.Job;
import io.etcdaws.platform.jobs.JobContext;
import io.etcdaws.platform.jobs.JobDependencies;
import io.etcdaws.platform.jobs.RecordWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this node's member with the others, see {@link ComparisonFindings}, and keeps the result in the group's {@link LastAgreement}. It also ends
 * the alarm CORRUPT, as {@link CorruptAlarmVoters} decides.
 */
public record CompareDataJob(
        JobDependencies dependencies,
        LastAgreementStore store,
        RecordWriter writer,
        ComparisonVerdictStore verdicts,
        InterventionListener interventions,
        Consumer<OwnDataAgreement> listener)
        implements Job<CompareDataJob.State, JobContext> {
    private static final Logger log = LoggerFactory.getLogger(CompareDataJob.class);

    private static final Duration DEADLINE = Duration.ofHours(1);
    private static final Duration AFTER_REFUSAL = Duration.ofMinutes(1);

    /**
     * Holds what the job keeps between two comparisons.
     *
     * @param awayAt says when this node's etcd was last seen stopped
     * @param record is this node's copy of the group's record, from its first comparison on
     * @param decided says whether the last comparison has found a majority or a difference
     */
    public record State(
            ComparisonFindings findings,
            ComparisonSchedule schedule,
            CorruptAlarmVoters alarm,
            MonotonicTime awayAt,
            Optional<RecordCopy> record,
            boolean decided) {
        public OwnDataAgreement agreement() {
            return findings.agreement();
        }

        State with(ComparisonSchedule next, MonotonicTime away) {
            return new State(findings, next, alarm, away, record, decided);
        }

        State with(RecordCopy copy) {
            return new State(findings, schedule, alarm, awayAt, Optional.of(copy), decided);
        }
    }

    /**
     * The last agreement, as this node knows it.
     *
     * @param writeAt an earlier observation may not show the last write, so it causes no further one
     * @param failure why the last write has failed
     */
    public record RecordCopy(LastAgreement known, MonotonicTime writeAt, Optional<String> failure) {}

    @Override
    public State initial() {
        ComparisonSchedule schedule = ComparisonSchedule.of(
                dependencies.round(), dependencies.settings().compareIntervalPerGigabyte());
        return new State(
                ComparisonFindings.NONE,
                schedule,
                CorruptAlarmVoters.NONE,
                MonotonicTime.LONG_AGO,
                Optional.empty(),
                true);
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
                    return new State(
                            findings.orElse(
                                    seen.dataDirectory().isEmpty()
                                            ? state.findings().withoutCondition()
                                            : state.findings()),
                            schedule,
                            state.alarm().observed(view),
                            awayAt,
                            state.record(),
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
                .map(view -> new Work<>(DEADLINE, () -> compare(state, seen, view)))
                .or(() -> state.record().flatMap(copy -> dueForTag(copy, context)));
    }

    private Optional<Work<State>> dueForTag(RecordCopy copy, JobContext context) {
        return LastAgreementRules.toWrite(copy.known(), context.seen())
                .filter(_ -> !context.seen().now().isBefore(copy.writeAt()))
                .map(latest -> new Work<>(DEADLINE, () -> write(latest, copy.failure(), context)));
    }

    /** A failure of the job would hold the comparisons back, so a refused tag is only logged. */
    private UnaryOperator<State> write(LastAgreement latest, Optional<String> earlier, JobContext context) {
        Optional<String> failure = tryToWrite(latest, context.seen());
        if (failure.isPresent() && earlier.isEmpty()) {
            log.warn(
                    "cannot keep the result of the comparison in the group's tags, so the other nodes may not know it: {}",
                    failure.get());
        }
        MonotonicTime next =
                dependencies.clock().now().plus(failure.isPresent() ? AFTER_REFUSAL : RecordWriter.UNTIL_SHOWN);
        return state -> state.with(new RecordCopy(latest, next, failure));
    }

    private Optional<String> tryToWrite(LastAgreement latest, Observation seen) {
        if (!LastAgreementRules.hasRoom(seen)) {
            return Optional.of(MarkRules.NO_ROOM);
        }
        try {
            log.debug("{}", writer.write(RecordChange.of(latest), seen));
            return Optional.empty();
        } catch (CommandFailedException | IOException e) {
            return Optional.of(FileErrors.describe(e));
        }
    }

    private UnaryOperator<State> compare(State known, Observation observed, ClusterView view) {
        ReadResult<LastAgreement> stored = store.read();
        Stream<LastAgreement> copies =
                Stream.concat(stored.ifKnown().stream(), known.record().map(RecordCopy::known).stream());
        Observation seen = LastAgreementRules.latest(view.id(), copies, observed)
                .map(observed::with)
                .orElse(observed);
        ComparisonFindings before = known.findings();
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
        LastAgreement agreement = comparison.agreement();
        if (LastAgreementRules.replacesNote(agreement, stored, observed)) {
            NoteFile.orWarn(
                    "cannot note the result of the comparison beside the peers file", () -> store.write(agreement));
        }
        boolean decides = comparison.showsDifference() || !comparison.majority().isEmpty();
        logResult(comparison, after, known.decided() && !decides);
        after.newProof(before, view)
                .ifPresent(proof -> interventions.tried(
                        seen, proof, new ChangeOutcome.Changed(view.members(), "its data differs")));
        RecordCopy copy = known.record()
                .filter(it -> it.known().equals(agreement))
                .orElseGet(() -> new RecordCopy(
                        agreement, MonotonicTime.LONG_AGO, known.record().flatMap(RecordCopy::failure)));
        return state -> new State(
                after, known.schedule().started(seen, view), state.alarm(), state.awayAt(), Optional.of(copy), decides);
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
