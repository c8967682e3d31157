package io.etcdaws.simulation;

/**
 * A reason to let a broken promise pass. An invariant first finds that its promise is broken, and only then asks
 * {@link Simulation#excuses}. Each constant has one sentence in docs/limits.md.
 */
enum Excuse {
    WRONG_MAJORITY
}
