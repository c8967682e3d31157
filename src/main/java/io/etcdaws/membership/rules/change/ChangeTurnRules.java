package io.etcdaws.membership.rules.change;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.AboutPeersFile;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompareFirst;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.decision.Decision.SetAside;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WaitForOtherNode;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy.Periodic;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeriodicWaits;
import io.etcdaws.model.PeriodicWaits.Overdue;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides whose turn it is to change the membership.
 *
 * <p>The leader's node acts first. If it does not, the nodes of the other healthy members follow one after the other,
 * each after the change has been due for three more intervals. A lock in etcd keeps two nodes from acting at
 * once. Nodes outside the group have no turn.
 */
public record ChangeTurnRules(Member own, ClusterView view, Observation observation, Periodic periodic) {
    public Decision take(ChangeMembership due) {
        MembershipChange change = due.change();
        if (isOwn(change)) {
            return due;
        }
        return order().stream()
                .filter(member -> !member.equals(own))
                .findFirst()
                .<Decision>map(other -> new WaitForOtherNode(change, other, due.reason()))
                .orElseGet(() -> Wait.forOthers("another node to " + change, due.reason()));
    }

    /** Notes since when a change of another node, or only the tag, has been due. The comparison before a vote does not cost this node its turn. */
    public static PeriodicWaits after(PeriodicWaits waits, Decision decision, MonotonicTime now) {
        Optional<MonotonicTime> untaggedSince = switch (decision.reason().rule()) {
            case NO_CHANGE_NEEDED -> waits.untaggedSince().or(() -> Optional.of(now));
            case TAG_GROUP -> waits.untaggedSince();
            default -> Optional.empty();
        };
        return new PeriodicWaits(waits.confirmed(), waits.lost(), overdueAfter(waits, decision, now), untaggedSince);
    }

    private static Optional<Overdue> overdueAfter(PeriodicWaits waits, Decision decision, MonotonicTime now) {
        return switch (decision) {
            case CompareFirst(var vote, var _) -> overdueAfter(waits, vote, now);
            case ChangeMembership own ->
                waits.overdue()
                        .filter(it -> own.change().givesVote() && it.change().equals(own.change()));
            case WaitForOtherNode(var change, var _, var _) ->
                waits.overdue()
                        .filter(it -> it.change().equals(change))
                        .or(() -> Optional.of(new Overdue(change, now)));
            case AboutPeersFile _,
                    TransferLeadership _,
                    SetAside _,
                    StopEtcd _,
                    WriteTag _,
                    CompleteLifecycle _,
                    HoldLifecycle _,
                    Wait _ -> Optional.empty();
        };
    }

    public boolean leads() {
        return view.leads(own) && observation.isExpected();
    }

    public boolean hasCome(Optional<MonotonicTime> dueSince) {
        return leads() || (observation.isExpected() && takesOver(dueSince));
    }

    private boolean isOwn(MembershipChange change) {
        Optional<Overdue> overdue = observation.history().waits().overdue();
        return hasCome(overdue.filter(it -> it.change().equals(change)).map(Overdue::since));
    }

    private boolean takesOver(Optional<MonotonicTime> dueSince) {
        Duration delay = periodic.takeOverAfter().multipliedBy(order().indexOf(own));
        return delay.isZero() || (dueSince.isPresent() && observation.hasPassed(delay, dueSince.get()));
    }

    private List<Member> order() {
        return view.members().stream()
                .filter(member -> view.leads(member) || view.healthy(member))
                .filter(member -> member.equals(own) || expected(member))
                .sorted(Comparator.<Member, Boolean>comparing(member -> !view.leads(member))
                        .thenComparing(Member::learner)
                        .thenComparing(Member::id))
                .toList();
    }

    private boolean expected(Member member) {
        return observation
                .sightingOf(member)
                .flatMap(InstanceSighting::instance)
                .flatMap(observation.group()::find)
                .filter(Instance::expected)
                .isPresent();
    }
}
