package io.etcdaws.remote.rules;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.tag.MemberMark;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the instance that runs a command. The command makes its own checks there, so a poor choice leads to a refusal, and loses nothing.
 *
 * @param online the instances whose agent is connected
 */
public record MemberChoice(ScalingGroup group, Set<InstanceId> online) {
    /** An instance, and the words that follow its id in a message. */
    public record Chosen(InstanceId instance, String reason) {}

    /** Returns the instances that can run a command: those in service first, and among them those that have voted. */
    public List<InstanceId> candidates() {
        return group.mayHoldData().stream()
                .filter(it -> online.contains(it.id()))
                .sorted(Comparator.comparing((Instance it) -> it.lifecycle()
                                .filter(LifecycleState::isInService)
                                .isEmpty())
                        .thenComparing(it -> group.record()
                                .markOf(it.id())
                                .filter(MemberMark::periodic)
                                .isEmpty()))
                .map(Instance::id)
                .toList();
    }

    /** Returns why no command can be sent. One for each node needs all of them, so that it does not end half way. */
    public Optional<Problem> obstacle(Placement placement, Optional<InstanceId> named) {
        if (named.isPresent() && group.find(named.get()).isEmpty()) {
            return Optional.of(Problem.of(named.get() + " is not in the group " + group.name() + ", which has: "
                    + list(group.instances().stream().map(Instance::id))));
        }
        if (named.isEmpty() && group.mayHoldData().isEmpty()) {
            return Optional.of(Problem.of("the group " + group.name() + " has no instance"));
        }
        Stream<InstanceId> needed = named.isPresent()
                ? named.stream()
                : (placement == Placement.EACH
                                ? group.expected()
                                : candidates().isEmpty() ? group.mayHoldData() : List.<Instance>of())
                        .stream().map(Instance::id);
        List<InstanceId> missing = needed.filter(it -> !online.contains(it)).toList();
        return Optional.of(new Problem(
                        "Systems Manager has no connection to the agent on " + list(missing.stream()),
                        Fix.of(
                                        "wait a minute if the instance is new. Otherwise check that it runs, and that it reaches the endpoints ssm and ssmmessages")
                                .then(
                                        "its role needs the permissions that this command prints",
                                        EtcdAwsCommand.IAM_POLICY_FOR_AGENT)
                                .then(Fix.on(
                                        missing, "if its AMI has no agent, install it", EtcdAwsCommand.INSTALL_AGENT))))
                .filter(_ -> !missing.isEmpty());
    }

    private static String list(Stream<InstanceId> instances) {
        return instances.map(InstanceId::value).collect(Collectors.joining(", "));
    }

    public Chosen healthy(Optional<NodeSurvey> seen) {
        return candidates().stream()
                .filter(it -> roleOf(it, seen).compareTo(NodeSurvey.Role.FOLLOWER) >= 0)
                .findFirst()
                .map(it -> new Chosen(it, ", a healthy member"))
                .orElseGet(() -> new Chosen(candidates().getFirst(), ", although no member is known to be healthy"));
    }

    private static NodeSurvey.Role roleOf(InstanceId instance, Optional<NodeSurvey> seen) {
        return seen.map(it -> it.roleOf(instance)).orElse(NodeSurvey.Role.UNHEALTHY);
    }

    /** Returns the instance that a restore must run on, whatever data the others have. */
    public Optional<Chosen> boundToRestore(RemoteLine line) {
        Optional<Chosen> restoring = group.clusterTag()
                .flatMap(ClusterTag::restore)
                .map(it -> new Chosen(it.on(), ", where a restore has begun"));
        Optional<Chosen> source = line.arguments().stream()
                .limit(1)
                .flatMap(it -> InstanceId.fromName(it).stream())
                .map(it -> new Chosen(it, ", which has that data"))
                .findFirst();
        return Stream.concat(restoring.stream(), source.stream())
                .filter(it -> candidates().contains(it.instance()))
                .findFirst();
    }

    /** The data of the group's present cluster comes before any other. */
    public Chosen newestData(List<NodeSurvey> surveys) {
        Comparator<NodeSurvey> older = Comparator.comparing((NodeSurvey it) -> group.clusterTag()
                        .flatMap(tag -> it.cluster().filter(tag::names))
                        .isPresent())
                .thenComparingLong(it -> it.revision().orElse(0));
        return surveys.stream()
                .filter(it -> it.cluster().isPresent())
                .max(older)
                .map(it -> new Chosen(it.by(), ", which has the newest data of the nodes that answer"))
                .orElseGet(() -> new Chosen(candidates().getFirst(), ". No node that answers has data"));
    }

    /** Returns the next node of a visit. One that is not healthy comes first, because the command may mend it. The leader comes last. */
    public Optional<InstanceId> next(Collection<InstanceId> visited, Optional<NodeSurvey> seen) {
        return group.expected().stream()
                .map(Instance::id)
                .filter(it -> !visited.contains(it))
                .min(Comparator.comparing(it -> roleOf(it, seen)));
    }

    /** Returns why a visit must not go on yet. */
    public Optional<String> whyNotHealthy(Optional<NodeSurvey> seen) {
        if (seen.isEmpty()) {
            return Optional.of("no node has told the state of the members");
        }
        boolean hasProxies = !seen.get().group().equals(group.name());
        List<InstanceId> unhealthy = group.expected().stream()
                .map(Instance::id)
                .filter(it -> !hasProxies && roleOf(it, seen) == NodeSurvey.Role.UNHEALTHY)
                .toList();
        return Optional.of("etcd is not healthy on " + list(unhealthy.stream())).filter(_ -> !unhealthy.isEmpty());
    }
}
