package io.etcdaws.aws;

import io.etcdaws.Calls;
import io.etcdaws.model.Node;
import io.etcdaws.model.Notice;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Its readings stay pending until the test answers them. */
record FakeMetadata(Calls<String, Node> nodes, Calls<String, Optional<Notice>> notices) implements InstanceMetadata {
    @Override
    public CompletionStage<Node> node() {
        return nodes.ask("node");
    }

    @Override
    public CompletionStage<Optional<Notice>> notice() {
        return notices.ask("notice");
    }
}
