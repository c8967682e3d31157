package io.etcdaws.model;

/** The part of an {@link Observation} that the observer cannot see: what this process was told, and what it has done. */
public record ReconcilerProcessFacts(OwnLifecycle lifecycle, ActionResults actions) {}
