package io.etcdaws.cli;

import io.etcdaws.reconcile.ReconcileSettings.Mode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The command line.
 *
 * @param dryRun whether to only show the next decision
 * @param givenUp the cluster in {@code --force-new-cluster}
 */
public record Invocation(
        Mode mode,
        boolean dryRun,
        Optional<Path> config,
        OutputFormat output,
        Optional<Duration> timeout,
        Optional<String> givenUp) {
    public enum OutputFormat {
        TEXT,
        JSON
    }
}
