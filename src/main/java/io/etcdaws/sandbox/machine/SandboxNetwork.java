package io.etcdaws.sandbox.machine;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The network between the nodes. An isolated node and the others cannot exchange data, but their connections stay open.
 * It still reaches itself and AWS.
 */
public final class SandboxNetwork {
    private final Set<String> cut = new TreeSet<>();
    private CompletableFuture<Void> change = new CompletableFuture<>();

    /** A connection to a node. */
    static final class Link {
        private final String to;
        private final Supplier<CompletionStage<Optional<String>>> search;
        private @Nullable CompletionStage<Optional<String>> from;

        /** The search finds the node that opened the connection, if a node did. It runs at most once. */
        Link(String to, Supplier<CompletionStage<Optional<String>>> search) {
            this.to = to;
            this.search = search;
        }

        private synchronized CompletionStage<Optional<String>> from() {
            if (from == null) {
                from = search.get();
            }
            return from;
        }
    }

    public void isolate(String node) {
        changed(() -> cut.add(node));
    }

    public void heal(String node) {
        changed(() -> cut.remove(node));
    }

    private void changed(Runnable how) {
        CompletableFuture<Void> over;
        synchronized (this) {
            how.run();
            over = change;
            change = new CompletableFuture<>();
        }
        over.complete(null);
    }

    public synchronized boolean isIsolated(String node) {
        return cut.contains(node);
    }

    /** Completes when the link may carry data. */
    CompletionStage<Void> whenOpen(Link link) {
        CompletableFuture<Void> next;
        synchronized (this) {
            if (cut.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            next = change;
        }
        return link.from()
                .thenCompose(from -> isOpen(from, link.to)
                        ? CompletableFuture.completedFuture(null)
                        : next.thenCompose(_ -> whenOpen(link)));
    }

    private synchronized boolean isOpen(Optional<String> from, String to) {
        boolean within = from.filter(to::equals).isPresent();
        return within || !(cut.contains(to) || from.filter(cut::contains).isPresent());
    }
}
