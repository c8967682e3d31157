package io.etcdaws.platform.files;

import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Passes bytes to a sink on another thread, while the caller produces the next ones. A failure of the sink is thrown by a later call. The caller
 * must {@link #flush} at the end, and close the sink. For one thread.
 */
public final class BackgroundOutputStream extends OutputStream {
    private static final int BUFFER_BYTES = 256 * SizeLimitedReader.KIB;

    /** Java uses its fastest code for a hash only after thousands of calls. It also copies each write to a file into native memory. */
    private static final int PIECE_BYTES = 32 * SizeLimitedReader.KIB;

    private final String name;
    private final OutputStream sink;
    private byte[] filling = new byte[0];
    private byte[] draining = new byte[0];
    private int filled;
    private long passedDirectly;
    private Optional<CompletableFuture<?>> pending = Optional.empty();

    /** The name is that of the thread. */
    public BackgroundOutputStream(String name, OutputStream sink) {
        this.name = name;
        this.sink = sink;
    }

    @Override
    public void write(int oneByte) throws IOException {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        // A small file needs neither a thread nor buffers.
        if (passedDirectly < BUFFER_BYTES) {
            sink.write(bytes, from, length);
            passedDirectly += length;
            return;
        }
        for (int done = 0; done < length; ) {
            if (filling.length == 0) {
                filling = new byte[BUFFER_BYTES];
            }
            int count = Math.min(length - done, filling.length - filled);
            System.arraycopy(bytes, from + done, filling, filled, count);
            filled += count;
            done += count;
            if (filled == filling.length) {
                handOver();
            }
        }
    }

    private void handOver() throws IOException {
        awaitPending();
        byte[] full = filling;
        filling = draining;
        draining = full;
        filled = 0;
        pending = Optional.of(Threads.start(name, () -> {
                    for (int from = 0; from < full.length; from += PIECE_BYTES) {
                        sink.write(full, from, PIECE_BYTES);
                    }
                    return full.length;
                })
                .result());
    }

    /** Returns when the sink has all bytes. */
    @Override
    public void flush() throws IOException {
        awaitPending();
        sink.write(filling, 0, filled);
        filled = 0;
    }

    private void awaitPending() throws IOException {
        try {
            if (pending.isPresent()) {
                Threads.await(pending.get());
            }
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw e;
        }
    }
}
