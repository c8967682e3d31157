package io.etcdaws.platform.aws;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.Instance;
import software.amazon.awssdk.services.ec2.Ec2AsyncClient;
import software.amazon.awssdk.services.ec2.model.DescribeInstanceTypesResponse;
import software.amazon.awssdk.services.ec2.model.InstanceTypeInfo;

/**
 * Finds out how much each instance counts toward its group's desired capacity. If that is in vCPUs or MiB and the group reports no
 * weight, EC2 is asked for the size of the instance type.
 */
final class InstanceWeights {
    private static final Logger log = LoggerFactory.getLogger(InstanceWeights.class);
    private static final String DESCRIBE_TYPES = "ec2:DescribeInstanceTypes";
    private static final String VCPUS = "vcpu";
    private static final String MEMORY = "memory-mib";

    private final RegionalAwsClient<Ec2AsyncClient> ec2;
    private final Map<String, InstanceTypeInfo> types = new ConcurrentHashMap<>();
    private volatile String loggedFailure = "";

    InstanceWeights(RegionalAwsClient<Ec2AsyncClient> ec2) {
        this.ec2 = ec2;
    }

    /** Omits instances that count as one. A cluster that runs must not depend on the call to EC2, so its failure is only logged. */
    CompletionStage<Map<InstanceId, Integer>> of(AutoScalingGroup group, LocalNode node) {
        String unit = String.valueOf(group.desiredCapacityType());
        List<String> unknown = group.instances().stream()
                .filter(it -> (unit.equals(VCPUS) || unit.equals(MEMORY)) && it.instanceType() != null)
                .filter(it -> weight(it, unit).isEmpty())
                .map(Instance::instanceType)
                .distinct()
                .toList();
        CompletionStage<?> described = unknown.isEmpty() ? completedFuture(types) : describe(unknown, node);
        return described.handle((_, failure) -> {
            if (failure != null) {
                logOnce(AwsCallException.from(DESCRIBE_TYPES, failure).getMessage(), unit);
            }
            Map<InstanceId, Integer> weights = new HashMap<>();
            for (Instance instance : group.instances()) {
                weight(instance, unit).ifPresent(it -> weights.put(new InstanceId(instance.instanceId()), it));
            }
            return weights;
        });
    }

    private CompletionStage<?> describe(List<String> names, LocalNode node) {
        return ec2.list(
                        node,
                        DESCRIBE_TYPES,
                        (client, token) -> client.describeInstanceTypes(
                                it -> it.instanceTypesWithStrings(names).nextToken(token)),
                        DescribeInstanceTypesResponse::instanceTypes)
                .thenAccept(found -> found.forEach(type -> types.put(type.instanceTypeAsString(), type)));
    }

    private Optional<Integer> weight(Instance instance, String unit) {
        return Optional.ofNullable(instance.weightedCapacity())
                .filter(text -> text.matches("[1-9][0-9]{0,8}"))
                .map(Integer::valueOf)
                .or(() -> Optional.ofNullable(instance.instanceType())
                        .map(types::get)
                        .flatMap(type -> size(type, unit)));
    }

    private static Optional<Integer> size(InstanceTypeInfo type, String unit) {
        return switch (unit) {
            case VCPUS -> Optional.ofNullable(type.vCpuInfo()).map(it -> it.defaultVCpus());
            case MEMORY -> Optional.ofNullable(type.memoryInfo()).map(it -> Math.toIntExact(it.sizeInMiB()));
            default -> Optional.empty();
        };
    }

    private void logOnce(String why, String unit) {
        if (!why.equals(loggedFailure)) {
            log.warn(
                    "cannot tell how many instances the desired capacity in {} is, so no new cluster forms: {}",
                    unit,
                    why);
        }
        loggedFailure = why;
    }
}
