package io.etcdaws.sandbox;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The restores that somebody has begun in the sandbox, and that still run. Thread-safe. */
final class RestoreProgress {
    /** The step is the last message of the command. */
    record Running(String node, String step) {}

    private final TreeMap<String, Running> byNode = new TreeMap<>();

    synchronized void reached(String node, String step) {
        byNode.put(node, new Running(node, step));
    }

    synchronized void ended(String node) {
        byNode.remove(node);
    }

    synchronized Optional<Running> running() {
        return Optional.ofNullable(byNode.firstEntry()).map(Map.Entry::getValue);
    }
}
