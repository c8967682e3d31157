package io.etcdaws.platform.http;

import io.etcdaws.platform.os.Threads;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;

/**
 * Chooses the address for a connection to a host name. If the name has both IPv4 and IPv6 addresses, trial connections show which
 * family this machine can reach. Pekko would only try IPv4.
 */
public record AddressChooser(ActorSystem<?> system, Duration timeout) {
    /** The advantage of the family that Java prefers, as RFC 8305 recommends. */
    private static final Duration HEAD_START = Duration.ofMillis(250);

    CompletionStage<InetAddress> choose(String name, int port) {
        // Not on a shared pool, where the lookups of a job could delay a round.
        return Threads.start("name-lookup", () -> List.of(InetAddress.getAllByName(name)))
                .result()
                .thenCompose(all -> choose(all, port));
    }

    /** The preferred address if none accepts a connection, so that the real connection reports why. */
    public CompletionStage<InetAddress> choose(List<InetAddress> all, int port) {
        InetAddress preferred = all.get(0);
        return all.stream()
                .filter(it -> (it instanceof Inet6Address) != (preferred instanceof Inet6Address))
                .findFirst()
                .map(other -> race(preferred, other, port))
                .orElseGet(() -> CompletableFuture.completedFuture(preferred));
    }

    private CompletionStage<InetAddress> race(InetAddress preferred, InetAddress other, int port) {
        CompletableFuture<InetAddress> winner = new CompletableFuture<>();
        CompletableFuture<Boolean> first = tryToWin(winner, preferred, port);
        CompletableFuture<Boolean> firstInTime = first.copy();
        system.scheduler().scheduleOnce(HEAD_START, () -> firstInTime.complete(false), system.executionContext());
        CompletionStage<Boolean> second = firstInTime.thenCompose(
                won -> won ? CompletableFuture.completedFuture(false) : tryToWin(winner, other, port));
        second.runAfterBoth(first, () -> winner.complete(preferred));
        return winner;
    }

    /** Opens a connection and closes it at once. The result says whether it was accepted. */
    private CompletableFuture<Boolean> tryToWin(CompletableFuture<InetAddress> winner, InetAddress address, int port) {
        Optional<Duration> limit = Optional.of(timeout);
        var connection = Tcp.get(system)
                .outgoingConnection(
                        new InetSocketAddress(address, port), Optional.empty(), List.of(), false, limit, limit);
        var running = Source.<ByteString>maybe()
                .viaMat(connection, Keep.both())
                .to(Sink.ignore())
                .addAttributes(Attributes.logLevels(
                        Attributes.logLevelOff(), Attributes.logLevelOff(), Attributes.logLevelOff()))
                .run(system);
        return running.second()
                .handleAsync(
                        (connected, failure) -> {
                            running.first().complete(Optional.empty());
                            if (failure == null) {
                                winner.complete(address);
                            }
                            return failure == null;
                        },
                        system.executionContext())
                .toCompletableFuture();
    }
}
