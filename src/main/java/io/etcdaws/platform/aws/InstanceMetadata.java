package io.etcdaws.platform.aws;

import io.etcdaws.model.aws.Node;
import io.etcdaws.model.aws.Notice;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The instance metadata. One attempt each; failures are {@link AwsFailure}s. */
public interface InstanceMetadata {
    CompletionStage<Node> node();

    /** The strongest termination notice, if there is one. */
    CompletionStage<Optional<Notice>> notice();
}
