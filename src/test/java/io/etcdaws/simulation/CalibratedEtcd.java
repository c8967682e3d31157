package io.etcdaws.simulation;

import java.util.List;

/**
 * A real or modelled etcd for the calibration stories. Nodes are numbered from 1. Both implementations return the same
 * short answers.
 */
interface CalibratedEtcd extends AutoCloseable {
    /** Starts a node. Returns {@code serves}, {@code forms} if it waits for others, or {@code ends} if it exits. */
    String start(int node, String state, List<Integer> list);

    void kill(int node);

    /** Deletes a stopped node's data. */
    void wipe(int node);

    /** Adds a node through another: {@code done}, or a part of the refusal. */
    String add(int via, int node, boolean learner);

    String remove(int via, int node);

    String promote(int via, int node);

    /** Writes a key: {@code done} or {@code fails}. */
    String write(int via);

    String cluster(int via);

    /** How many members are listed, and how many of them have no vote. */
    String members(int via);

    /** Whether a node's process runs: {@code runs} or {@code ended}. */
    String process(int node);

    /** Waits until etcd considers its members connected. */
    void rest();

    @Override
    default void close() {}
}
