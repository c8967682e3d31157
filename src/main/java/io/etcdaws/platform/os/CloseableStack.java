package io.etcdaws.platform.os;

import java.io.Closeable;
import java.io.IOException;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/** Closes resources in the reverse order of their opening, even if some of them fail. */
public final class CloseableStack implements Closeable {
    private final Deque<Closeable> opened = new ConcurrentLinkedDeque<>();

    public void push(Closeable resource) {
        opened.push(resource);
    }

    @Override
    public void close() throws IOException {
        if (!opened.isEmpty()) {
            Closeable last = opened.pop();
            try {
                last.close();
            } finally {
                close();
            }
        }
    }
}
