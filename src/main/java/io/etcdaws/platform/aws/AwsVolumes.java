package io.etcdaws.platform.aws;

import io.etcdaws.model.aws.AttachedVolume;
import io.etcdaws.model.aws.LeftVolume;
import io.etcdaws.model.aws.LocalNode;
import java.util.List;
import java.util.concurrent.CompletionStage;
import software.amazon.awssdk.services.ec2.Ec2AsyncClient;
import software.amazon.awssdk.services.ec2.model.DescribeVolumesResponse;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.InstanceAttributeName;
import software.amazon.awssdk.services.ec2.model.InstanceBlockDeviceMappingSpecification;
import software.amazon.awssdk.services.ec2.model.ModifyInstanceAttributeResponse;

/** Reads and changes EBS volumes through the EC2 API. One attempt each; failures are {@link AwsCallException}s. */
public final class AwsVolumes {
    private final RegionalAwsClient<Ec2AsyncClient> ec2;

    AwsVolumes(RegionalAwsClient<Ec2AsyncClient> ec2) {
        this.ec2 = ec2;
    }

    public CompletionStage<List<AttachedVolume>> attachedTo(LocalNode node) {
        return ec2.call(
                        node,
                        "ec2:DescribeInstances",
                        client -> client.describeInstances(
                                it -> it.instanceIds(node.id().value())))
                .thenApply(answer -> answer.reservations().stream()
                        .flatMap(it -> it.instances().stream())
                        .flatMap(it -> it.blockDeviceMappings().stream())
                        .filter(it -> it.ebs() != null)
                        .map(it -> new AttachedVolume(
                                it.ebs().volumeId(),
                                it.deviceName(),
                                Boolean.FALSE.equals(it.ebs().deleteOnTermination())))
                        .toList());
    }

    /** Says whether a volume outlives this instance. The request names its attribute, because the role's policy tests that name. */
    public CompletionStage<ModifyInstanceAttributeResponse> keep(LocalNode node, AttachedVolume volume, boolean keeps) {
        InstanceBlockDeviceMappingSpecification mapping = InstanceBlockDeviceMappingSpecification.builder()
                .deviceName(volume.device())
                .ebs(it -> it.deleteOnTermination(!keeps))
                .build();
        return ec2.call(
                node,
                "ec2:ModifyInstanceAttribute",
                client -> client.modifyInstanceAttribute(
                        it -> it.instanceId(node.id().value())
                                .attribute(InstanceAttributeName.BLOCK_DEVICE_MAPPING)
                                .blockDeviceMappings(mapping)));
    }

    public CompletionStage<List<LeftVolume>> leftBy(LocalNode node, String group) {
        List<Filter> filters = List.of(
                Filter.builder().name("tag:" + LeftVolume.TAG).values(group).build(),
                Filter.builder().name("status").values("available").build());
        return ec2.list(
                        node,
                        "ec2:DescribeVolumes",
                        (client, token) ->
                                client.describeVolumes(it -> it.filters(filters).nextToken(token)),
                        DescribeVolumesResponse::volumes)
                .thenApply(all -> all.map(it -> new LeftVolume(it.volumeId(), it.availabilityZone(), it.createTime()))
                        .toList());
    }
}
