package io.etcdaws.health.server;

import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.RestorableRanges;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.report.MembershipAuditRecord;
import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.Progress;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.etcd.credentials.Credentials.Expiry;
import io.etcdaws.platform.jobs.OpenConditions;
import io.etcdaws.platform.os.MonotonicClock;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Provides the metrics for Prometheus. Gauges are computed from the last observation at each scrape. It is thread-safe. */
public final class PrometheusMetrics implements RoundListener {
    private static final String PREFIX = "etcd_aws_";
    private static final List<String> RESULTS = List.of("converged", "acted", "waiting", "refused", "failed");
    private static final List<String> KINDS =
            Stream.of(MembershipChange.Kind.values()).map(String::valueOf).toList();
    private static final List<String> OUTCOMES = Stream.of(ChangeOutcome.Kind.values())
            .map(PrometheusMetrics::lowerCase)
            .toList();

    /** The buckets range from fast probes to changes that took until their timeout. */
    private static final double[] ROUND_SECONDS = {0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60};

    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
    private final MonotonicClock clock;
    private final OpenConditions conditions;
    private final Counter rounds;
    private final Histogram roundDuration;
    private final Counter decisions;
    private final Counter awsCalls;
    private final Counter changes;

    private volatile MonotonicTime convergedAt;
    private volatile Optional<MonotonicTime> newVoterAt = Optional.empty();
    private volatile List<MemberId> voters = List.of();
    private volatile Optional<Observation> seen = Optional.empty();

    private volatile Optional<BackupStatus> backups = Optional.empty();
    private volatile Optional<RecordingHealth> recording = Optional.empty();
    private volatile List<Expiry> certificates = List.of();
    private volatile Optional<MonotonicTime> agreedAt = Optional.empty();
    private volatile boolean ready;
    private volatile boolean leads;
    private volatile boolean leavesInOrder;

    public PrometheusMetrics(MonotonicClock clock, String version, OpenConditions conditions) {
        this.conditions = conditions;
        this.clock = clock;
        this.convergedAt = clock.now();
        this.rounds = counter("rounds", "Finished rounds by result.", "result");
        RESULTS.forEach(rounds::initLabelValues);
        this.roundDuration = Histogram.builder()
                .name(PREFIX + "round_duration_seconds")
                .help("Duration of rounds, including the changes they made.")
                .classicOnly()
                .classicUpperBounds(ROUND_SECONDS)
                .register(registry);
        this.decisions = counter("decisions", "Decisions by rule.", "rule");
        Stream.of(Rule.values()).map(Rule::toString).forEach(decisions::initLabelValues);
        this.awsCalls = counter(
                "aws_calls", "Calls of the AWS API by action and outcome. Each attempt counts.", "action", "outcome");
        this.changes = counter(
                "membership_changes",
                "Membership changes that this node has tried, by kind and outcome.",
                "kind",
                "outcome");
        KINDS.forEach(kind -> OUTCOMES.forEach(outcome -> changes.initLabelValues(kind, outcome)));
        registerGauges();
        registerRecordingGauges();
        Info.builder()
                .name(PREFIX + "build_info")
                .help("The version of etcd-aws.")
                .labelNames("version")
                .register(registry)
                .setLabelValues(version);
    }

    private Counter counter(String name, String help, String... labels) {
        return Counter.builder()
                .name(PREFIX + name + "_total")
                .help(help)
                .labelNames(labels)
                .register(registry);
    }

    private void registerGauges() {
        gauge(
                "since_converged_seconds",
                "Seconds since the members last matched the group, or since the start.",
                at -> at.call(seconds(convergedAt.until(clock.now()))));
        gauge(
                "since_new_voter_seconds",
                "Seconds since this node last saw that the cluster has a new voter.",
                at -> newVoterAt.ifPresent(then -> at.call(seconds(then.until(clock.now())))));
        gauge("members", "Members of the cluster by role and state.", this::countMembers, "role", "state");
        gauge(
                "desired_instances",
                "How many instances the group should have.",
                at -> seen.ifPresent(it -> at.call(it.group().desiredInstances())));
        gauge(
                "reporting_nodes",
                "How many nodes should report: this one, and the others that run in service or on standby.",
                at -> seen.ifPresent(it -> at.call(reportingNodes(it))));
        gauge("peers", "Probed etcds, including this node's, by what they answered.", this::countPeers, "seen");
        gauge("condition", "Whether a condition needs attention (1) or not (0).", this::reportConditions, "kind");
        gauge(
                "last_snapshot_timestamp_seconds",
                "When the newest good snapshot was taken, in seconds since 1970.",
                at -> backups.flatMap(BackupStatus::newest)
                        .ifPresent(newest -> at.call((double) newest.takenAt().getEpochSecond())));
        gauge(
                "since_data_agreed_seconds",
                "Seconds since this node's member last had the same data as a majority.",
                at -> agreedAt.ifPresent(then -> at.call(seconds(then.until(clock.now())))));
        gauge(
                "certificate_expiry_timestamp_seconds",
                "When the first certificate in a file expires, in seconds since 1970.",
                at -> expiries().forEach((file, when) -> at.call(when, file)),
                "file");
        gauge(
                "paused_until_timestamp_seconds",
                "When the pause of the group ends, in seconds since 1970.",
                at -> seen.flatMap(Observation::pause)
                        .ifPresent(it -> at.call((double) it.until().getEpochSecond(), it.by(), it.reason())),
                "by",
                "reason");
        gauge(
                "last_automatic_recovery_timestamp_seconds",
                "When the automatic recovery began that the cluster comes from, in seconds since 1970.",
                at -> seen.flatMap(Observation::recovery)
                        .ifPresent(it -> at.call((double) it.at().getEpochSecond())));
        gauge(
                "last_automatic_recovery_unproven_seconds",
                "The seconds before the loss whose writes that recovery may have lost, by the source of its data.",
                at -> seen.flatMap(Observation::recovery)
                        .ifPresent(it -> at.call(seconds(it.unproven()), lowerCase(it.source()))),
                "source");
        gauge("leader", "Whether this node's member is the leader (1) or not (0).", at -> at.call(leads ? 1 : 0));
        gauge("ready", "Whether /health/ready answers yes (1) or no (0).", at -> at.call(ready ? 1 : 0));
        gauge(
                "leaving",
                "Whether this node is not ready only because it leaves the cluster (1) or not (0).",
                at -> at.call(leavesInOrder ? 1 : 0));
    }

    /** An instance that starts or ends may have no periodic mode, so it only counts itself. */
    private static double reportingNodes(Observation seen) {
        return 1
                + seen.group().instances().stream()
                        .filter(it ->
                                !it.id().equals(seen.self().id()) && it.state().mayBeRunning())
                        .flatMap(it -> it.lifecycle().stream())
                        .filter(state -> state.isInService() || state.isStandby())
                        .count();
    }

    private void registerRecordingGauges() {
        gauge(
                "recording_behind_seconds",
                "How long this node's member has had a change that the backup lacks.",
                at -> recording.flatMap(RecordingHealth::behind).ifPresent(behind -> at.call(seconds(behind))));
        gauge(
                "recording_gaps",
                "Gaps in the recorded changes that are kept.",
                at -> restorable().ifPresent(it -> at.call(it.gaps())));
        gauge(
                "restorable_from_timestamp_seconds",
                "The begin of the last span in which any revision can be restored, in seconds since 1970.",
                at -> restorable()
                        .flatMap(RestorableRanges::last)
                        .ifPresent(it -> at.call((double) it.from().getEpochSecond())));
        gauge(
                "restorable_to_timestamp_seconds",
                "The last change or snapshot of that span, in seconds since 1970.",
                at -> restorable()
                        .flatMap(RestorableRanges::last)
                        .ifPresent(it -> at.call((double) it.to().getEpochSecond())));
    }

    private Optional<RestorableRanges> restorable() {
        return recording.flatMap(RecordingHealth::restorable);
    }

    private void gauge(String name, String help, Consumer<GaugeWithCallback.Callback> values, String... labels) {
        GaugeWithCallback.builder()
                .name(PREFIX + name)
                .help(help)
                .labelNames(labels)
                .callback(values)
                .register(registry);
    }

    @Override
    public void ended(RoundResult round) {
        rounds.labelValues(result(round)).inc();
        roundDuration.observe(seconds(round.timing().took()));
        round.decision()
                .ifPresent(it ->
                        decisions.labelValues(it.reason().rule().toString()).inc());
        if (round.converged()) {
            convergedAt = round.endedAt();
        }
        if (round.observation().isPresent()) {
            seen = round.observation();
        }
        round.observation().flatMap(ObservedCluster::withQuorum).ifPresent(view -> noteVoters(view, round.endedAt()));
    }

    private void noteVoters(ClusterView view, MonotonicTime at) {
        List<MemberId> now = view.voters().stream().map(Member::id).toList();
        if (!voters.isEmpty() && !voters.containsAll(now)) {
            newVoterAt = Optional.of(at);
        }
        voters = now;
    }

    private static String result(RoundResult round) {
        Decision decision = round.decision().orElse(null);
        if (decision != null && decision.progress() == Progress.REFUSES) {
            return "refused";
        }
        if (round.failed()) {
            return "failed";
        }
        if (round.converged()) {
            return "converged";
        }
        // A round that waits for the local lock, or for the group to list this instance, has no decision.
        return decision == null || decision.progress() == Progress.WAITS ? "waiting" : "acted";
    }

    @Override
    public void onChangeTried(MembershipAuditRecord audit) {
        changes.labelValues(
                        audit.change().kind().toString(),
                        lowerCase(audit.outcome().kind()))
                .inc();
    }

    /** Counts a call of the AWS API. The action is spelled as in IAM policies, such as {@code ec2:DescribeInstances}. */
    public void awsCall(String action, String outcome) {
        awsCalls.labelValues(action, outcome).inc();
    }

    public void backups(BackupStatus known) {
        backups = Optional.of(known);
    }

    /** The argument is empty if no changes are recorded. */
    public void recording(Optional<RecordingHealth> known) {
        recording = known;
    }

    public void agreement(OwnDataAgreement known) {
        agreedAt = known.agreedAt();
    }

    public void certificates(List<Expiry> inUse) {
        certificates = List.copyOf(inUse);
    }

    void leavesInOrder(boolean known) {
        leavesInOrder = known;
    }

    /** Returns the metrics in the text format of Prometheus. */
    public String text(boolean isReady, boolean isLeader) {
        ready = isReady;
        leads = isLeader;
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            writer.write(text, registry.scrape());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString(StandardCharsets.UTF_8);
    }

    private void countMembers(GaugeWithCallback.Callback gauge) {
        List<List<String>> members = seen.flatMap(ObservedCluster::in).map(ObservedCluster::view).stream()
                .flatMap(view -> view.members().stream().map(member -> labels(member, view)))
                .toList();
        for (String role : List.of("voter", "learner")) {
            for (String state : List.of("healthy", "unhealthy", "unstarted")) {
                gauge.call(Collections.frequency(members, List.of(role, state)), role, state);
            }
        }
    }

    private static List<String> labels(Member member, ClusterView view) {
        String unhealthy = member.started() ? "unhealthy" : "unstarted";
        return List.of(member.voter() ? "voter" : "learner", view.healthy(member) ? "healthy" : unhealthy);
    }

    private void countPeers(GaugeWithCallback.Callback gauge) {
        Map<String, Integer> counts = new TreeMap<>();
        Stream.of(PeerState.Kind.values()).forEach(kind -> counts.put(kind.inMetrics(), 0));
        for (PeerState state : seen.map(Observation::peers).orElse(Map.of()).values()) {
            counts.merge(state.kind().inMetrics(), 1, Integer::sum);
        }
        counts.forEach((state, count) -> gauge.call(count, state));
    }

    private void reportConditions(GaugeWithCallback.Callback gauge) {
        List<Finding.Kind> open = conditions.all().stream().map(Finding::kind).toList();
        Stream.of(Finding.Kind.values())
                .filter(kind -> kind.source() != Finding.Source.DIAGNOSIS)
                .forEach(kind -> gauge.call(open.contains(kind) ? 1 : 0, kind.label()));
    }

    private Map<String, Long> expiries() {
        Map<String, Long> first = new TreeMap<>();
        certificates.forEach(it -> first.merge(it.file(), it.notAfter().getEpochSecond(), Math::min));
        return first;
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / 1e9;
    }

    private static String lowerCase(Object name) {
        return name.toString().toLowerCase(Locale.ROOT);
    }
}
