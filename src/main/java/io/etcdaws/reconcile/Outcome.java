package io.etcdaws.reconcile;

import io.etcdaws.membership.Decision;
import io.etcdaws.membership.Observation;
import java.util.Optional;

/**
 * The result of a run, with what it saw and decided last.
 *
 * @param message what was done; or what failed, and how to fix it
 */
public record Outcome(
        ExitCode exitCode, String message, Optional<Observation> observation, Optional<Decision> decision) {}
