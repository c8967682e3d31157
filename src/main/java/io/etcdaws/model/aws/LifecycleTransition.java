package io.etcdaws.model.aws;

/** A transition that a lifecycle hook can delay. */
public enum LifecycleTransition {
    LAUNCHING,
    TERMINATING
}
