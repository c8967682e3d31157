package io.etcdaws.platform.aws;

import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.TerminationNotice;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The instance metadata. One attempt each; failures are {@link AwsCallException}s. */
public interface InstanceMetadata {
    CompletionStage<LocalNode> node();

    /** The strongest termination notice, if there is one. */
    CompletionStage<Optional<TerminationNotice>> notice();
}
