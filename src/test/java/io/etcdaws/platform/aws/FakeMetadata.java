package io.etcdaws.platform.aws;

import io.etcdaws.Calls;
import io.etcdaws.model.aws.Node;
import io.etcdaws.model.aws.Notice;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Its readings stay pending until the test answers them. */
public record FakeMetadata(Calls<String, Node> nodes, Calls<String, Optional<Notice>> notices)
        implements InstanceMetadata {
    @Override
    public CompletionStage<Node> node() {
        return nodes.ask("node");
    }

    @Override
    public CompletionStage<Optional<Notice>> notice() {
        return notices.ask("notice");
    }
}
