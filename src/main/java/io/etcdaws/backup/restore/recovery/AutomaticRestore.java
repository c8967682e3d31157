package io.etcdaws.backup.restore.recovery;

import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.restore.RestorePlan;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.RestoreSelection;
import io.etcdaws.backup.restore.rules.recovery.AutomaticRecoveryRules;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.report.InterventionListener;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Intervention;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Progress;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Makes one attempt at a plain {@code restore latest}. Until the tag is written, it checks {@link AutomaticRecoveryRules} again with new observations of the
 * group.
 */
final class AutomaticRestore implements RestoreExecutor.Gate {
    private final RestorePortsProvider access;
    private final RestoreExecutor.Invocation invocation;
    private final InterventionListener audit;
    private AutomaticRecoveryRules rule;
    private boolean begun;

    AutomaticRestore(
            RestorePortsProvider access, AutomaticRecoveryRules rule, Duration timeout, InterventionListener audit) {
        this.access = access;
        this.rule = rule;
        this.invocation = RestoreExecutor.Invocation.unattended(RestoreRequest.LATEST, timeout);
        this.audit = audit;
    }

    /**
     * Returns what a restore would record now, or fails if it would be refused. It fetches no snapshot, and changes nothing. It prints nothing,
     * because it is called repeatedly.
     */
    AutomaticRecoveryRecord foresee() throws CommandFailedException, IOException {
        RestorePorts ports = access.ports();
        Silent operator = new Silent(ports.operator());
        try (RestoreExecutor restore =
                open(new RestorePorts(ports.aws(), ports.peers(), ports.stores(), ports.machine(), operator))) {
            AutomaticRecoveryRecord planned = restore.foresee().orElseThrow();
            // Not after a refusal, whose cause may be a file that was damaged on its way.
            access.keepDownloads();
            return planned;
        }
    }

    void run() throws CommandFailedException, IOException {
        RestorePorts ports = access.ports();
        try (RestoreExecutor restore = open(ports)) {
            RestorePlan plan = restore.plan();
            // Only now, because an operator's restore has priority until the recovery begins.
            Closeable reservation = ports.machine().reserveFor("the automatic recovery");
            try (reservation) {
                begun = true;
                restore.apply(plan);
            }
        }
    }

    /** Returns whether this attempt got past its plan, so that the group may be waiting for the next attempt. */
    boolean hasBegun() {
        return begun;
    }

    private RestoreExecutor open(RestorePorts ports) throws CommandFailedException, IOException {
        return new RestoreExecutor(ports, access.tool(), access.target(), invocation, this);
    }

    /** The rule compares the data with the signs of life by itself, and allows {@code recovery.max-loss}. */
    @Override
    public boolean isAutomatic() {
        return true;
    }

    @Override
    public void beforeResuming(Observation seen) throws CommandFailedException {
        rule = rule.seeing(seen);
        refuse(rule.objection());
    }

    @Override
    public Optional<AutomaticRecoveryRecord> admit(RestoreSelection selection, RestoreCandidate data, Observation seen)
            throws CommandFailedException {
        rule = rule.seeing(seen);
        refuse(rule.objection(selection, data));
        return Optional.of(rule.recordOf(selection, data));
    }

    /** Writes the line of the audit log before the data can serve, so that even a killed process leaves no recovery without that line. */
    @Override
    public void beforePlacing(ClusterId restored, Optional<AutomaticRecoveryRecord> recovery) {
        ClusterView lost = rule.seen()
                .clusters()
                .view()
                .orElseGet(() -> new ClusterView(restored, List.of(), Optional.empty(), Map.of(), Set.of()));
        DecisionReason reason = Rule.RECOVER_CLUSTER.because(
                "the cluster is lost, and recovery.automatic is on",
                Stream.concat(Stream.of(rule.terminated()), recovery.map(AutomaticRecoveryRecord::loss).stream())
                        .toList());
        String text = "restore " + recovery.map(AutomaticRecoveryRecord::data).orElse("the latest data")
                + " as cluster " + restored;
        audit.tried(
                rule.seen(),
                new Intervention("recover", text, lost.members(), reason),
                new ChangeOutcome.Changed(
                        List.of(), "all nodes have given up the old data, and etcd starts with the restored data"));
    }

    private static void refuse(Optional<Problem> objection) throws CommandFailedException {
        if (objection.isPresent()) {
            throw new CommandFailedException(ExitCode.REFUSED, objection.get());
        }
    }

    private record Silent(RestorePorts.Operator operator) implements RestorePorts.Operator {
        @Override
        public InputStream standardInput() {
            return operator.standardInput();
        }

        @Override
        public void say(String line) {}

        @Override
        public Progress progress(String label) {
            return operator.progress(label);
        }

        @Override
        public boolean confirm(String question) throws CommandFailedException {
            return operator.confirm(question);
        }
    }
}
