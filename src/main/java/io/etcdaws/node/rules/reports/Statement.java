package io.etcdaws.node.rules.reports;

import java.util.List;
import java.util.Optional;

/**
 * A statement of an IAM policy, which allows actions.
 *
 * @param condition a JSON object
 */
public record Statement(String sid, List<String> actions, List<String> resources, Optional<String> condition) {
    static Statement allow(String sid, String resource, String... actions) {
        return new Statement(sid, List.of(actions), List.of(resource), Optional.empty());
    }

    Statement onlyIf(String json) {
        return new Statement(sid, actions, resources, Optional.of(json));
    }
}
