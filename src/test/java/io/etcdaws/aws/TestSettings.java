package io.etcdaws.aws;

import io.etcdaws.aws.AwsSettings.IpFamily;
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
        return new AwsSettings(
                metadataEndpoint,
                metadataV1Allowed,
                timeout,
                region,
                groupName,
                proxyGroup,
                byTag,
                ipFamily,
                "etcd-aws:cluster-id",
                Optional.of("etcd-launch"),
                Optional.empty(),
                timeout,
                3,
                Duration.ofSeconds(1),
                Duration.ofSeconds(20),
                Duration.ofSeconds(5));
    }
}
