package io.etcdaws.health.rules;

import static io.etcdaws.health.rules.HealthCheckResult.failed;

import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.membership.rules.change.DeadMemberRemovalRules;
import io.etcdaws.membership.rules.change.PauseRules;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.OperatorPause;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Names the members of a cluster with quorum that have yet to leave, to get their vote, or to get a new root volume.
 *
 * @param toComplete the fix for a change that nothing is known to prevent
 * @param isUnattended whether periodic mode is known not to run on this member, so that nobody may complete a change
 */
record UnfinishedChangeChecks(ClusterView view, Observation seen, Fix toComplete, boolean isUnattended) {
    /** A member that is down also holds up the other changes, so they are only reported if there is none. */
    List<HealthCheckResult> all() {
        if (down().findAny().isPresent()) {
            return down().flatMap(
                            member -> seen.expects(member) ? displaced(member).stream() : Stream.of(leftOver(member)))
                    .map(problem -> failed(HealthCheckName.NODES, problem))
                    .toList();
        }
        return Stream.concat(lackingVotes(), heldRootVolumes())
                .map(problem -> failed(HealthCheckName.CLUSTER, problem))
                .toList();
    }

    /** The member that a new node waits for. */
    Optional<String> awaited() {
        return Stream.concat(down(), learners())
                .findFirst()
                .map(member ->
                        seen.instanceOf(member).map(it -> it.id().value()).orElse(member.toString()));
    }

    private Stream<Member> down() {
        return view.members().stream().filter(member -> !view.healthy(member));
    }

    private Stream<Member> learners() {
        return view.members().stream().filter(Member::learner).filter(seen::expects);
    }

    /** The check of an instance passes if any member is healthy there, so it does not name a second member of that instance. */
    private Optional<Problem> displaced(Member member) {
        return seen.instanceOf(member)
                .filter(instance -> view.members().stream()
                        .filter(view::healthy)
                        .anyMatch(other -> seen.instanceOf(other).equals(Optional.of(instance))))
                .map(instance -> new Problem(
                        member + " does not answer, and " + instance.id() + " runs another member",
                        Fix.of(
                                "an instance can have only one member. Unless the silent one still runs somewhere, remove it",
                                ExternalCommand.removeMember(member.id()))));
    }

    /** Explains why a member is still listed although it is down, and the group expects no instance for it. */
    private Problem leftOver(Member member) {
        String stays = member + " is down, and stays a member because ";
        NodeFaultAdvice fault = NodeFaultAdvice.of(member, view, seen);
        if (fault == NodeFaultAdvice.INSTANCE_UNDESCRIBED) {
            return new Problem(
                    stays + "EC2 does not answer for its instance",
                    Fix.of(
                            "wait if its zone is disrupted. To let its replacement join now, remove the member",
                            ExternalCommand.removeMember(member.id())));
        }
        boolean foreign = DeadMemberRemovalRules.isForeign(member, seen);
        if (!foreign && PauseRules.protecting(member, view, seen).isPresent()) {
            return new Problem(stays + "the group is paused", OperatorPause.TO_END);
        }
        String finding = member + " " + view.stateOf(member).describe();
        boolean isRemovable = !foreign
                && DeadMemberRemovalRules.isUnresponsive(member, view)
                && (seen.isGone(member)
                        || fault == NodeFaultAdvice.INSTANCE_STOPPED
                        || (fault == NodeFaultAdvice.ETCD_STOPPED
                                && seen.instanceOf(member).isEmpty()));
        return isRemovable
                ? new Problem(finding + ", and is still a member", toComplete)
                : new Problem(
                        finding + ", and no instance in service is known for this member",
                        Fix.of(
                                "look at etcd on its machine. Only if it will not come back, remove the member",
                                ExternalCommand.removeMember(member.id())));
    }

    /** While a voter waits for its successor, the cluster is complete, and a learner is no problem if periodic mode promotes it. */
    private Stream<Problem> lackingVotes() {
        boolean isMissed = isUnattended
                || ClusterVerdict.of(seen).fails()
                || !seen.expectedWithout(view.members()).isEmpty();
        return learners()
                .filter(any -> isMissed)
                .map(learner -> new Problem(learner + " is a learner, and has no vote yet", toComplete));
    }

    private Stream<Problem> heldRootVolumes() {
        return view.voters().stream()
                .filter(voter -> view.marginWhileAway(voter.id(), view::healthy) < 0)
                .filter(any -> seen.expectedWithout(view.voters()).isEmpty())
                .flatMap(voter -> seen.instanceOf(voter).stream())
                .filter(instance -> instance.lifecycle()
                        .filter(it -> it.replacesRootVolume() && it.waitsAt(LifecycleTransition.TERMINATING))
                        .isPresent())
                .map(instance -> new Problem(
                        instance.id() + " waits for a new root volume, because its reboot would cost the quorum",
                        Fix.of("give the group three instances")));
    }
}
