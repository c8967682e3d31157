package io.etcdaws.node.rules.reports;

import java.util.List;
import java.util.stream.Stream;

/** A statement of an IAM policy, which allows actions if all its conditions hold. */
public record IamStatement(String sid, List<String> actions, List<String> resources, List<KeyCondition> conditions) {
    /** Compares a key of the request with the values. */
    public record KeyCondition(String operator, String key, List<String> values) {}

    static IamStatement allow(String sid, String resource, String... actions) {
        return new IamStatement(sid, List.of(actions), List.of(resource), List.of());
    }

    IamStatement onlyIf(String operator, String key, String... values) {
        KeyCondition added = new KeyCondition(operator, key, List.of(values));
        return new IamStatement(
                sid,
                actions,
                resources,
                Stream.concat(conditions.stream(), Stream.of(added)).toList());
    }
}
