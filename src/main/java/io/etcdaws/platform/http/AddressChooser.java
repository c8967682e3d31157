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
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;

/**
 * Chooses the address for a connection to a host name. If the name has several addresses, trial connections show which
 * one this machine can reach. Pekko would only try the first IPv4 address.
 */
public record AddressChooser(ActorSystem<?> system, Duration timeout) {
    /** The advantage of an address over the next one, as RFC 8305 recommends. */
    private static final Duration HEAD_START = Duration.ofMillis(250);

    CompletionStage<InetAddress> choose(String name, int port) {
        // Not on a shared pool, where the lookups of a job could delay a round.
        return Threads.start("name-lookup", () -> List.of(InetAddress.getAllByName(name)))
                .result()
                .thenCompose(all -> choose(all, port));
    }

    /** The preferred address if none accepts a connection, so that the real connection reports why. */
    public CompletionStage<InetAddress> choose(List<InetAddress> all, int port) {
        InetAddress preferred = all.getFirst();
        if (all.size() == 1) {
            return CompletableFuture.completedFuture(preferred);
        }
        CompletableFuture<InetAddress> winner = new CompletableFuture<>();
        race(winner, withOtherFamilySecond(all), port).thenRun(() -> winner.complete(preferred));
        return winner;
    }

    /** A machine that cannot reach one family should not wait for each address of that family. */
    private static List<InetAddress> withOtherFamilySecond(List<InetAddress> all) {
        InetAddress preferred = all.getFirst();
        Stream<InetAddress> other = all.stream()
                .filter(it -> (it instanceof Inet6Address) != (preferred instanceof Inet6Address))
                .limit(1);
        return Stream.concat(Stream.concat(Stream.of(preferred), other), all.stream())
                .distinct()
                .toList();
    }

    /** Tries each address when the previous one has failed, or has had its head start. The result is complete when all trials have ended. */
    private CompletionStage<Void> race(CompletableFuture<InetAddress> winner, List<InetAddress> left, int port) {
        if (left.isEmpty() || winner.isDone()) {
            return CompletableFuture.allOf();
        }
        CompletableFuture<Boolean> first = tryToWin(winner, left.getFirst(), port);
        CompletableFuture<Boolean> firstInTime = first.copy();
        system.scheduler().scheduleOnce(HEAD_START, () -> firstInTime.complete(false), system.executionContext());
        return CompletableFuture.allOf(
                first, firstInTime.thenCompose(_ -> race(winner, left.subList(1, left.size()), port)));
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
                        (_, failure) -> {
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
