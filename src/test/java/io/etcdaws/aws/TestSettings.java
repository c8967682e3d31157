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

    private URI metadataEndpoint = URI.create("http://169.254.169.254");
    private boolean metadataV1Allowed;
    private Optional<String> region = Optional.empty();
    private Optional<String> groupName = Optional.empty();
    private Optional<String> proxyGroup = Optional.empty();
    private boolean byTag;
    private IpFamily ipFamily = IpFamily.AUTO;

    static TestSettings member() {
        return new TestSettings();
    }

    TestSettings metadataAt(URI endpoint) {
        metadataEndpoint = endpoint;
        return this;
    }

    TestSettings allowingV1() {
        metadataV1Allowed = true;
        return this;
    }

    TestSettings inRegion(String name) {
        region = Optional.of(name);
        return this;
    }

    TestSettings ofGroup(String name) {
        groupName = Optional.of(name);
        return this;
    }

    TestSettings proxyOf(String name) {
        proxyGroup = Optional.of(name);
        return this;
    }

    TestSettings proxyOfTagged(String value) {
        byTag = true;
        return proxyOf(value);
    }

    TestSettings over(IpFamily family) {
        ipFamily = family;
        return this;
    }

    AwsSettings settings() {
        return new AwsSettings(
                metadataEndpoint,
                metadataV1Allowed,
                Duration.ofMillis(600),
                region,
                groupName,
                proxyGroup,
                byTag,
                ipFamily,
                "etcd-aws:cluster-id",
                Optional.of("etcd-launch"),
                Optional.empty(),
                Duration.ofMillis(2000),
                3,
                Duration.ofSeconds(1),
                Duration.ofSeconds(20),
                Duration.ofSeconds(5));
    }
}
