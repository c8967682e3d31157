package io.etcdaws.membership.round;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.report.InterventionAuditRecord;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.decision.Intervention;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.GroupActions;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** In periodic mode, confirms that this member's node obeys the group's {@link OperatorPause}, and audits its beginning and its end. */
final class PauseConfirmer {
    private static final Logger log = LoggerFactory.getLogger(PauseConfirmer.class);
    private static final Logger AUDIT = LoggerFactory.getLogger("io.etcdaws.audit");

    private final ReconcilerPorts ports;
    private final GroupActions group;
    private Optional<OperatorPause> audited = Optional.empty();

    PauseConfirmer(ReconcilerPorts ports, GroupActions group) {
        this.ports = ports;
        this.group = group;
    }

    void observed(Observation seen) {
        if (!ports.isPeriodic() || ports.policy().role() == DecisionPolicy.Role.PROXY) {
            return;
        }
        if (!seen.pause().map(OperatorPause::tag).equals(audited.map(OperatorPause::tag))) {
            audited = seen.pause();
            audit(seen);
        }
        seen.pause().filter(it -> !it.isConfirmedBy(seen.self().id())).ifPresent(it -> confirm(it, seen));
    }

    /** Confirms the pause in a tag of the group. No round waits for the answer of AWS. */
    private void confirm(OperatorPause pause, Observation seen) {
        group.write(
                        seen.self(),
                        seen.group().name(),
                        RecordChange.confirming(pause, seen.self().id()))
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        log.warn(
                                "this node obeys the pause, but cannot confirm that: {}",
                                AwsCallException.unwrap(failure).getMessage());
                    }
                });
    }

    private void audit(Observation seen) {
        String kind = seen.pause().isPresent() ? "pause" : "resume";
        String why = seen.pause()
                .map(OperatorPause::describe)
                .or(() -> seen.group()
                        .record()
                        .pause()
                        .filter(OperatorPause::isResume)
                        .map(it -> it.by() + " has ended the pause"))
                .orElse("the pause is over");
        List<Member> members =
                ObservedCluster.in(seen).map(it -> it.view().members()).orElse(List.of());
        var change = new Intervention(kind, kind + " the automatic changes", members, Rule.PAUSE.because(why));
        var outcome = new ChangeOutcome.Changed(members, "it is in effect on this node");
        AUDIT.info(
                "audit {}",
                new InterventionAuditRecord(ports.clock().wallClock(), seen.self(), change, outcome).asJson());
    }
}
