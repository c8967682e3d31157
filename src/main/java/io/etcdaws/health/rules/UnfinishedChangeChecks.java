package io.etcdaws.health.rules;

import io.etcdaws.membership.rules.PeriodicModeRules;
import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.membership.rules.change.DeadMemberRemovalRules;
import io.etcdaws.membership.rules.change.DeadMemberRemovalRules.Verdict;
import io.etcdaws.membership.rules.change.LearnerRules;
import io.etcdaws.membership.rules.change.PauseRules;
import io.etcdaws.membership.rules.lifecycle.RootVolumeReplacementRules;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.OperatorPause;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Names the members of a cluster with quorum that have yet to leave, to get their vote, or to get a new root volume. */
public record UnfinishedChangeChecks(ClusterView view, Observation seen, NodeChecks nodes) {

    /** Describes what is under way. The group can be healthy meanwhile. */
    public static List<String> changes(Observation seen, DecisionPolicy policy) {
        Stream<String> instances = seen.group().instances().stream()
                .flatMap(instance -> instance.lifecycle().stream()
                        .filter(it -> !it.isInService()
                                && !it.isParked()
                                && it.standing() != LifecycleState.Standing.WARM_POOL)
                        .map(state -> instance.id() + " is " + state));
        Stream<String> members = seen.clusters().withQuorum().stream()
                .flatMap(view ->
                        Stream.concat(
                                view.members().stream()
                                        .flatMap(it -> PeriodicModeRules.nextStepOf(it, view, seen, policy)
                                                .map(step -> it + " has yet to " + step)
                                                .stream()),
                                seen.expectedWithout(view.members()).stream().map(it -> it.id() + " has yet to join")));
        return Stream.concat(instances, members).toList();
    }

    /** A member that is down also holds up the other changes, so they are only reported if there is none. */
    void run() {
        List<Member> down =
                view.members().stream().filter(member -> !view.healthy(member)).toList();
        for (Member member : down) {
            (seen.expects(member) ? displaced(member) : Optional.of(leftOver(member)))
                    .ifPresent(it -> nodes.about(member).add(Kind.STALE_MEMBER, it));
        }
        if (down.isEmpty()) {
            view.members().stream()
                    .filter(Member::learner)
                    .filter(seen::expects)
                    .forEach(this::checkLearner);
            view.voters().forEach(this::checkRootVolume);
        }
    }

    /** The check of an instance passes if any member is healthy there, so it does not name a second member of that instance. */
    private Optional<Problem> displaced(Member member) {
        return seen.instanceOf(member)
                .filter(instance -> view.members().stream()
                        .filter(view::healthy)
                        .anyMatch(other -> seen.instanceOf(other).equals(Optional.of(instance))))
                .map(
                        instance -> new Problem(
                                member + " does not answer, and " + instance.id() + " runs another member",
                                toRemove(
                                        member,
                                        "an instance can have only one member. Unless the silent one still runs somewhere, remove it")));
    }

    /** Explains why a member is still listed although it is down, and the group expects no instance for it. */
    private Problem leftOver(Member member) {
        String stays = member + " is down, and stays a member because ";
        if (NodeFaultAdvice.of(member, view, seen).isUndescribed()) {
            return new Problem(
                    stays + "EC2 does not answer for its instance",
                    toRemove(
                            member,
                            "wait if its zone is disrupted. To let its replacement join now, remove the member"));
        }
        if (!DeadMemberRemovalRules.isForeign(member, seen)
                && PauseRules.protecting(member, view, seen).isPresent()) {
            return new Problem(stays + "the group is paused", OperatorPause.TO_END);
        }
        String finding = member + " " + view.stateOf(member).describe();
        return DeadMemberRemovalRules.judge(member, view, seen, nodes.policy()).kind() == Verdict.Kind.STAYS
                ? new Problem(
                        finding + ", and no instance in service is known for this member",
                        toRemove(
                                member,
                                "look at etcd on its machine. Only if it will not come back, remove the member"))
                : new Problem(finding + ", and is still a member", nodes.toCompleteMembers());
    }

    private static Fix toRemove(Member member, String text) {
        return Fix.of(text, ExternalCommand.removeMember(member.id()));
    }

    /** While a voter waits for its successor, the cluster is complete, and a learner is no problem if periodic mode promotes it. */
    private void checkLearner(Member learner) {
        String text = learner + " is a learner, and has no vote yet";
        if (LearnerRules.isRiskyAsVoter(learner, view, seen)) {
            MemberRecord record = seen.recordOf(learner);
            Duration left = seen.now()
                    .until(record.failedAt().plus(nodes.policy().membership().stableAfter()));
            text += ". It has to "
                    + PeriodicModeRules.nextStepOf(learner, view, seen, nodes.policy())
                            .orElse("become a voter")
                    + (record.unread().isPresent() ? "" : " (" + ObservationText.duration(left) + " left)");
        } else if (!nodes.isUnattended()
                && !ClusterVerdict.of(seen).fails()
                && seen.expectedWithout(view.members()).isEmpty()) {
            return;
        }
        nodes.about(learner).add(Kind.LEARNER_WAITS, text, nodes.toCompleteMembers());
    }

    private void checkRootVolume(Member voter) {
        seen.instanceOf(voter)
                .filter(_ -> RootVolumeReplacementRules.wouldCostQuorum(voter, view)
                        && seen.expectedWithout(view.voters()).isEmpty())
                .flatMap(Instance::lifecycle)
                .filter(it -> it.replacesRootVolume() && it.waitsAt(LifecycleTransition.TERMINATING))
                .ifPresent(_ -> nodes.about(voter)
                        .add(
                                Kind.ROOT_VOLUME_HELD,
                                seen.nameOf(voter)
                                        + " waits for a new root volume, because its reboot would cost the quorum",
                                Fix.of("give the group three instances")));
    }
}
