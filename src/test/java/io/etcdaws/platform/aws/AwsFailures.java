package io.etcdaws.platform.aws;

import io.etcdaws.platform.aws.AwsCallException.Kind;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.core.exception.SdkClientException;

/** Creates AWS and metadata failures for tests of the code that handles them. */
public final class AwsFailures {
    private AwsFailures() {}

    /** A permanent failure. */
    public static AwsCallException of(Kind kind, String message) {
        return AwsCallException.of(kind, message);
    }

    /** The labels in metrics of the ways in which a call can fail. */
    public static List<String> outcomes() {
        return Stream.of(Kind.values())
                .filter(kind -> !kind.isAboutGroup())
                .map(Kind::outcome)
                .toList();
    }

    /** A retryable failure. */
    public static AwsCallException passing(String action) {
        return AwsCallException.from(action, SdkClientException.create("the connection was reset"));
    }
}
