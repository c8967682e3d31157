package io.etcdaws.platform.config;

import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * What the command line adds to the settings.
 *
 * @param periodicRules whether the rules of periodic mode apply, and not only those for a start of etcd
 * @param givenUp the cluster that {@code --force-empty-cluster} names
 * @param overrulesTag whether {@code --force-empty-cluster} has no value
 * @param group the group that this machine looks at from outside
 * @param ofGroup the values that this group tells, by their keys. They replace the defaults
 */
public record CommandLineOverrides(
        Mode mode,
        boolean periodicRules,
        Optional<Path> file,
        Optional<Duration> timeout,
        Optional<String> givenUp,
        boolean overrulesTag,
        Optional<String> group,
        Map<String, String> ofGroup) {
    public CommandLineOverrides(
            Mode mode,
            boolean periodicRules,
            Optional<Path> file,
            Optional<Duration> timeout,
            Optional<String> givenUp,
            boolean overrulesTag,
            Optional<String> group) {
        this(mode, periodicRules, file, timeout, givenUp, overrulesTag, group, Map.of());
    }

    /** For a command, whose reconciler only observes. */
    public static CommandLineOverrides observing(Optional<Path> file, Optional<Duration> timeout) {
        return new CommandLineOverrides(Mode.PLAN, false, file, timeout, Optional.empty(), false, Optional.empty());
    }

    public CommandLineOverrides lookingAt(Optional<String> other) {
        return new CommandLineOverrides(mode, periodicRules, file, timeout, givenUp, overrulesTag, other, ofGroup);
    }

    public CommandLineOverrides withDefaults(Map<String, String> values) {
        return new CommandLineOverrides(mode, periodicRules, file, timeout, givenUp, overrulesTag, group, values);
    }
}
