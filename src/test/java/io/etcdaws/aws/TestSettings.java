package io.etcdaws.aws;

import io.etcdaws.aws.AwsSettings.IpFamily;
import io.etcdaws.cli.Defaults;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.InstanceId;
import io.etcdaws.membership.Node;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/** Settings for tests: a member without a configured group name, three attempts, and a backoff from one second. */
final class TestSettings {
    static final Node NODE =
            new Node(new InstanceId("i-00000001"), Address.parse("10.0.0.1"), "eu-central-1", "eu-central-1a");

    URI metadataEndpoint = URI.create("http://169.254.169.254");
    boolean metadataV1Allowed;
    Optional<String> region = Optional.empty();
    Optional<String> groupName = Optional.empty();
    Optional<String> proxyGroup = Optional.empty();
    boolean byTag;
    IpFamily ipFamily = IpFamily.AUTO;
    Duration timeout = Duration.ofSeconds(20);

    AwsSettings build() {
        return Defaults.AWS
                .with("metadataEndpoint", metadataEndpoint)
                .with("metadataV1Allowed", metadataV1Allowed)
                .with("metadataTimeout", timeout)
                .with("region", region)
                .with("groupName", groupName)
                .with("proxyGroup", proxyGroup)
                .with("byTag", byTag)
                .with("ipFamily", ipFamily)
                .with("launchHook", Optional.of("etcd-launch"))
                .with("terminateHook", Optional.empty())
                .with("callTimeout", timeout)
                .with("maxAttempts", 3)
                .with("backoffBase", Duration.ofSeconds(1))
                .with("backoffMax", Duration.ofSeconds(20))
                .with("scanMaxAge", Duration.ofSeconds(5))
                .build();
    }
}
