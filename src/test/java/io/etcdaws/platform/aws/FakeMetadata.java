package io.etcdaws.platform.aws;

import io.etcdaws.Calls;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.TerminationNotice;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Its readings stay pending until the test answers them. */
public record FakeMetadata(Calls<String, LocalNode> nodes, Calls<String, Optional<TerminationNotice>> notices)
        implements InstanceMetadata {
    @Override
    public CompletionStage<LocalNode> node() {
        return nodes.ask("node");
    }

    @Override
    public CompletionStage<Optional<TerminationNotice>> notice() {
        return notices.ask("notice");
    }
}
