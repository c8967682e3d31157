package io.etcdaws.health;

import io.etcdaws.platform.os.Threads;
import io.etcdaws.proxy.HaproxyClient;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Prints a proxy's table while {@code status} still waits for AWS or the members. The table needs neither. */
final class EarlyRoutingPrinter {
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private final CompletableFuture<Boolean> waitEnded = new CompletableFuture<>();
    private final Threads.Task<Boolean> printing;

    EarlyRoutingPrinter(HaproxyClient haproxy, PrintStream out) {
        printing = Threads.start("early-routing", () -> {
            if (Threads.endsWithin(waitEnded, PATIENCE)) {
                return false;
            }
            out.println(StatusReport.ofProxyAlone(haproxy.routing(List.of())).text()
                    + "\nStill waiting for AWS or the members. Clients do not depend on AWS.\n");
            out.flush();
            return true;
        });
    }

    /** Nothing is printed after this call. */
    void end() {
        waitEnded.complete(true);
        Threads.await(printing.result());
    }
}
