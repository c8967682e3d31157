package io.etcdaws.platform.aws;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.config.Defaults;
import java.time.Duration;
import java.util.Optional;

/** Settings for tests: a member without a configured group name, three attempts, and a backoff from one second. */
public final class TestSettings {
    public static final LocalNode NODE =
            new LocalNode(new InstanceId("i-00000001"), HostAddress.parse("10.0.0.1"), "eu-central-1", "eu-central-1a");

    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private Defaults<AwsSettings> settings = Defaults.AWS
            .with("metadata.timeout", TIMEOUT)
            .with("calls.timeout", TIMEOUT)
            .with("group.launchHook", Optional.of("etcd-launch"))
            .with("group.terminateHook", Optional.empty())
            .with("calls.maxAttempts", 3)
            .with("calls.backoffBase", Duration.ofSeconds(1))
            .with("calls.backoffMax", Duration.ofSeconds(20))
            .with("calls.scanMaxAge", Duration.ofSeconds(5));

    void set(String name, Object value) {
        settings = settings.with(name, value);
    }

    public AwsSettings build() {
        return settings.build();
    }
}
