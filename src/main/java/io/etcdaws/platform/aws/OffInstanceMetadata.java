package io.etcdaws.platform.aws;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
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

    /** Returns true only if nothing suggests a node: no setting, no hardware of EC2, and no metadata service. */
    public static boolean isOffInstance(Map<String, String> variables) {
        if (variables.keySet().stream()
                        .anyMatch(it -> it.startsWith("ETCD_AWS_") || it.startsWith("AWS_EC2_METADATA_SERVICE_"))
                || Files.exists(Path.of("/etc/etcd-aws"))
                || hasHardwareOfEc2()) {
            return false;
        }
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(AwsSettings.METADATA_OVER_IPV4.getHost(), 80), 500);
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    private static boolean hasHardwareOfEc2() {
        try {
            return Files.readString(Path.of("/sys/class/dmi/id/sys_vendor"))
                    .strip()
                    .matches("Amazon EC2|Xen");
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns the place from which this machine looks at a group. Only without a region does it ask the metadata, through {@code onInstance}. */
    public static LocalNode nodeFor(
            AwsSettings settings, Map<String, String> variables, Supplier<LocalNode> onInstance) {
        Optional<InstanceMetadata> outside = of(settings);
        if (outside.isEmpty() && isOffInstance(variables)) {
            throw AwsCallException.of(
                    AwsCallException.Kind.NOT_FOUND,
                    "the region of the group is unknown. Set AWS_REGION, or give your AWS profile a region");
        }
        return outside.map(it -> Threads.await(it.node())).orElseGet(onInstance);
    }
}
