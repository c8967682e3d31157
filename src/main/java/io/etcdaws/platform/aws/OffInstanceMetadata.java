package io.etcdaws.platform.aws;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.HostAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;

/** Replaces the instance metadata on a machine that only looks at a group. No instance has its id or its address. */
public record OffInstanceMetadata(String region) implements InstanceMetadata {

    /** Empty if neither the settings nor the AWS profile name a region. */
    public static Optional<InstanceMetadata> of(AwsSettings settings) {
        try {
            return Optional.of(new OffInstanceMetadata(settings.region()
                    .orElseGet(() -> new AwsProfileRegionProvider().getRegion().id())));
        } catch (SdkClientException _) {
            return Optional.empty();
        }
    }

    @Override
    public CompletionStage<LocalNode> node() {
        return CompletableFuture.completedFuture(
                new LocalNode(new InstanceId("i-00000000"), HostAddress.parse("outside.invalid"), region, ""));
    }

    @Override
    public CompletionStage<Optional<TerminationNotice>> notice() {
        return CompletableFuture.completedFuture(Optional.empty());
    }
}
