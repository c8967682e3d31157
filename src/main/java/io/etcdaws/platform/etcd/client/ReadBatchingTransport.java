package io.etcdaws.platform.etcd.client;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.ClientTransport;
import org.apache.pekko.http.javadsl.OutgoingConnection;
import org.apache.pekko.http.javadsl.settings.ClientConnectionSettings;
import org.apache.pekko.stream.ThrottleMode;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * TCP that pauses after a small read, so that the next bytes gather in the kernel. A watch has one answer for each revision, and waking
 * several threads for each of them would cost more than all the rest.
 */
final class ReadBatchingTransport extends ClientTransport {
    private static final Duration PAUSE = Duration.ofMillis(40);

    /** After a read of this size, more is probably waiting. */
    private static final int LARGE_BYTES = 64 * 1024;

    /** etcd sends only a window of bytes, and then waits. A pause at the end of each window would limit the watch to 8 MB a second. */
    private static final int FREE_READS_AFTER_LARGE_ONE = 16;

    @Override
    public Flow<ByteString, ByteString, CompletionStage<OutgoingConnection>> connectTo(
            String host, int port, ClientConnectionSettings settings, ActorSystem system) {
        AtomicInteger free = new AtomicInteger();
        return ClientTransport.TCP()
                .connectTo(host, port, settings, system)
                .throttle(1, PAUSE, 1, read -> pausesAfter(read, free) ? 1 : 0, ThrottleMode.shaping());
    }

    private static boolean pausesAfter(ByteString read, AtomicInteger free) {
        return free.updateAndGet(
                        left -> read.size() >= LARGE_BYTES ? FREE_READS_AFTER_LARGE_ONE : Math.max(0, left - 1))
                == 0;
    }
}
