package io.etcdaws.simulation.time;

import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.event.LoggingAdapter;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/** A scheduler that uses virtual time. Pekko creates it by class name. */
@SuppressWarnings("deprecation") // Pekko still requires the deprecated API.
public final class VirtualScheduler extends AbstractScheduler {
    final VirtualTime time = new VirtualTime();

    /** Pekko requires this signature. */
    public VirtualScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {}

    @Override
    public Cancellable schedule(
            FiniteDuration first, FiniteDuration interval, Runnable action, ExecutionContext executor) {
        throw new UnsupportedOperationException("the program has no timers with a fixed rate");
    }

    @Override
    public Cancellable scheduleOnce(FiniteDuration delay, Runnable action, ExecutionContext executor) {
        return time.timer(delay.toMillis(), () -> executor.execute(action));
    }

    @Override
    public double maxFrequency() {
        return 1000;
    }
}
