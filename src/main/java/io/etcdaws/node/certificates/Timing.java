package io.etcdaws.node.certificates;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;

/** The clock, and the pauses between attempts. Tests replace it. */
public interface Timing {
    Timing SYSTEM = new Timing() {
        @Override
        public Instant now() {
            return Instant.now();
        }

        @Override
        public void pause(Duration time) throws InterruptedIOException {
            try {
                Thread.sleep(time.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }
    };

    Instant now();

    void pause(Duration time) throws InterruptedIOException;
}
