package io.etcdaws.platform.aws;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.Node;
import io.etcdaws.model.aws.Notice;
import io.etcdaws.model.etcd.Address;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;

/** Replaces the instance metadata on a machine that only looks at a group. No instance has its id or its address. */
public record OutsideMachine(String region) implements InstanceMetadata {

    /** Empty if neither the settings nor the AWS profile name a region. */
    public static Optional<InstanceMetadata> of(AwsSettings settings) {
        try {
            return Optional.of(new OutsideMachine(settings.region()
                    .orElseGet(() -> new AwsProfileRegionProvider().getRegion().id())));
        } catch (SdkClientException e) {
            return Optional.empty();
        }
    }

    @Override
    public CompletionStage<Node> node() {
        return CompletableFuture.completedFuture(
                new Node(new InstanceId("i-00000000"), Address.parse("outside.invalid"), region, ""));
    }

    @Override
    public CompletionStage<Optional<Notice>> notice() {
        return CompletableFuture.completedFuture(Optional.empty());
    }
}
