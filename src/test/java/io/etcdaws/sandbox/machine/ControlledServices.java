package io.etcdaws.sandbox.machine;

import java.time.Duration;
import java.util.function.Supplier;

/** Adds the actions that only tests need to the services of a node. */
public final class ControlledServices extends NodeServices {
    private final Supplier<Setup> setup;

    public ControlledServices(Supplier<Setup> setup, Duration restartPause) {
        super(setup, restartPause);
        this.setup = setup;
    }

    /** Starts etcd once from the peers file as it is, without the decision before it. */
    public void startEtcdUnchecked() {
        etcd().start(setup.get().startEtcdAfter("true"));
    }

    /** Sends a signal to all processes of the node at once. */
    public void signal(String signal) {
        ProcessTree.signal(signal, pids());
    }
}
