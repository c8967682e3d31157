package io.etcdaws.model;

/** A transition that a lifecycle hook can delay. */
public enum Transition {
    LAUNCHING,
    TERMINATING
}
