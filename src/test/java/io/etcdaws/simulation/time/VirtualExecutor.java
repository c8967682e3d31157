package io.etcdaws.simulation.time;

import com.typesafe.config.Config;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/** The dispatcher's executor, which queues tasks until the simulation runs them. Pekko creates it. */
public final class VirtualExecutor extends ExecutorServiceConfigurator {
    private final VirtualTime time;

    /** Pekko requires this signature. */
    public VirtualExecutor(Config config, DispatcherPrerequisites prerequisites) {
        super(config, prerequisites);
        this.time = ((VirtualScheduler) prerequisites.scheduler()).time;
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
        // The pool never starts a thread.
        return () -> new ScheduledThreadPoolExecutor(0) {
            @Override
            public void execute(Runnable command) {
                time.execute(command);
            }
        };
    }
}
