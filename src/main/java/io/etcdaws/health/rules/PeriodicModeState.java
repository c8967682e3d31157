package io.etcdaws.health.rules;

import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.MemberId;
import java.util.List;
import java.util.Optional;

/**
 * What is known about periodic mode on this node.
 *
 * @param open its conditions; empty if it was not asked, or does not answer
 * @param member the one whose data this node had in its last observation, if that is known
 */
public record PeriodicModeState(
        boolean runs, Optional<List<Finding>> open, Optional<Problem> fault, Optional<MemberId> member) {
    /** The node runs only one-shot mode, or this machine looks at the group from outside. */
    public static final PeriodicModeState NOT_USED =
            new PeriodicModeState(false, Optional.empty(), Optional.empty(), Optional.empty());

    public static PeriodicModeState running(Optional<List<Finding>> open) {
        return new PeriodicModeState(true, open, Optional.empty(), Optional.empty());
    }

    public static PeriodicModeState failing(Optional<List<Finding>> open, String reason) {
        Fix fix = Fix.of(
                "correct this, and wait for the next round. If only periodic mode keeps failing, restart it",
                ExternalCommand.RESTART_PERIODIC_MODE.here());
        Problem problem = new Problem("on this node, the last round of periodic mode has failed: " + reason, fix);
        return new PeriodicModeState(true, open, Optional.of(problem), Optional.empty());
    }

    public PeriodicModeState withDataOf(Optional<MemberId> observed) {
        return new PeriodicModeState(runs, open, fault, observed);
    }

    /** Whether the data that periodic mode has judged was set aside since its last round, as in a rebuild. */
    boolean hasJudgedOtherData(DataDirectory now) {
        return member.isPresent()
                && (now.isEmpty()
                        || now.identity()
                                .filter(it -> !it.member().equals(member.get()))
                                .isPresent());
    }

    void check(FindingCollector found) {
        fault.ifPresent(it -> found.add(runs ? Kind.ROUND_FAILED : Kind.PERIODIC_MODE_DOWN, it));
        open.ifPresent(_ -> found.pass(HealthCheckName.JOBS, "none has failed or stalled"));
    }

    /** Passes a check that each round makes, too. A command is a new process, so it may pass where periodic mode fails. */
    void passForCommand(HealthCheckName name, String finding, FindingCollector found) {
        if (runs && fault.isPresent()) {
            found.on(name)
                    .warn(
                            Kind.CHECK_SKIPPED,
                            finding + ", but periodic mode may fail at this",
                            Fix.of("see the check '" + HealthCheckName.PERIODIC_MODE + "'"));
        }
        found.pass(name, finding);
    }

    /** The lock file is the evidence that this node has run periodic mode. */
    public static PeriodicModeState ended(DecisionPolicy.Role role, String lockFile) {
        String effect = role == DecisionPolicy.Role.MEMBER
                ? "it completes no lifecycle hook, changes no member, and saves no backup"
                : "its list of members is not updated";
        return failed(
                "periodic mode has ended on this node, so " + effect,
                Fix.of("start it", ExternalCommand.START_PERIODIC_MODE.here())
                        .then("if it ends again, read its log", ExternalCommand.LOG_OF_PERIODIC_MODE)
                        .then(
                                "if this node is meant to run only --once, delete a file instead",
                                ExternalCommand.delete(lockFile)));
    }

    public static PeriodicModeState silent(String address) {
        return failed(
                "periodic mode on this node does not answer at " + address,
                Fix.of("if that lasts a minute, restart it", ExternalCommand.RESTART_PERIODIC_MODE.here()));
    }

    private static PeriodicModeState failed(String finding, Fix fix) {
        return new PeriodicModeState(false, Optional.empty(), Optional.of(new Problem(finding, fix)), Optional.empty());
    }
}
