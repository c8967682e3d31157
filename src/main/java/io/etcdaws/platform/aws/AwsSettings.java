package io.etcdaws.platform.aws;

import io.etcdaws.platform.http.NetworkRoute;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings for AWS and the instance metadata. {@code application.conf} explains them, and {@code config} has checked them.
 *
 * @param profile the only source of credentials, for a store that has its own key; empty for the SDK's default chain
 */
public record AwsSettings(
        Metadata metadata,
        Optional<String> region,
        Group group,
        Calls calls,
        NetworkRoute network,
        Optional<String> profile) {
    public static final URI METADATA_OVER_IPV4 = URI.create("http://169.254.169.254");
    public static final URI METADATA_OVER_IPV6 = URI.create("http://[fd00:ec2::254]");

    /**
     * The instance metadata.
     *
     * @param watchInterval the pause between two reads of the notices
     */
    public record Metadata(URI endpoint, boolean v1Allowed, Duration timeout, Duration watchInterval) {}

    /**
     * The auto scaling group.
     *
     * @param proxyGroup the group of the members, if this machine is a proxy: its name or, with {@code byTag}, the value of one of its tags
     */
    public record Group(
            Optional<String> name,
            Optional<String> proxyGroup,
            boolean byTag,
            IpFamily ipFamily,
            String clusterTagKey,
            Optional<String> launchHook,
            Optional<String> terminateHook) {}

    /**
     * The calls to AWS.
     *
     * @param backoffBase the longest pause before the second attempt; it doubles with each further one
     * @param backoffMax the longest pause
     */
    public record Calls(
            Duration timeout, int maxAttempts, Duration backoffBase, Duration backoffMax, Duration scanMaxAge) {}

    public AwsSettings withProfile(Optional<String> name) {
        return new AwsSettings(metadata, region, group, calls, network, name);
    }

    /** Which of an instance's addresses etcd is reached at. */
    public enum IpFamily {
        /** IPv4 where the instance has such an address, else IPv6. */
        AUTO,
        IPV4,
        IPV6
    }
}
