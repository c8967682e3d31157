package io.etcdaws.cli;

import io.etcdaws.reconcile.ReconcileSettings.Mode;
import java.util.Map;
import java.util.Optional;

/** A parsed command line. */
record Invocation(Command command, Map<Option, Object> options, Optional<String> argument) {
    boolean has(Option option) {
        return options.containsKey(option);
    }

    <T> Optional<T> value(Option option, Class<T> type) {
        return Optional.ofNullable(type.cast(options.get(option)));
    }

    OutputFormat output() {
        return value(Option.OUTPUT, OutputFormat.class).orElse(OutputFormat.TEXT);
    }

    /** The mode of the reconciler. Commands only use it to observe. */
    Mode mode() {
        if (command != Command.RUN || has(Option.DRY_RUN)) {
            return Mode.PLAN;
        }
        return has(Option.ONCE) ? Mode.ONCE : Mode.PERIODIC;
    }

    boolean usesPeriodicRules() {
        return decides() && !has(Option.ONCE);
    }

    /** The cluster in {@code --force-new-cluster}. */
    Optional<String> givenUp() {
        return forcesNewCluster().filter(cluster -> !cluster.equals(Option.NO_VALUE));
    }

    /** Whether {@code --force-new-cluster} has no value. An empty text is a value: it may come from a variable that is not set. */
    boolean overrulesTag() {
        return forcesNewCluster().equals(Optional.of(Option.NO_VALUE));
    }

    private Optional<String> forcesNewCluster() {
        return decides() ? value(Option.FORCE_NEW_CLUSTER, String.class) : Optional.empty();
    }

    private boolean decides() {
        return command == Command.RUN || command == Command.PLAN;
    }
}
