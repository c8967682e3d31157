package io.etcdaws.platform.etcd.client;

import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.ClientTransport;
import org.apache.pekko.http.javadsl.OutgoingConnection;
import org.apache.pekko.http.javadsl.settings.ClientConnectionSettings;
import org.apache.pekko.http.scaladsl.Http;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Connects to the Unix socket {@code HOST:PORT} in a directory, which is how etcd names its sockets. Pekko has only TCP, so the blocking calls
 * run on threads of their own.
 */
final class UnixSocketTransport extends ClientTransport {
    private static final int READ_BYTES = 64 * 1024;
    private static final String THREAD = "unix-socket";

    private final Path directory;

    UnixSocketTransport(Path directory) {
        this.directory = directory;
    }

    @Override
    public Flow<ByteString, ByteString, CompletionStage<OutgoingConnection>> connectTo(
            String host, int port, ClientConnectionSettings settings, ActorSystem system) {
        InetSocketAddress name = InetSocketAddress.createUnresolved(host, port);
        CompletionStage<Flow<ByteString, ByteString, NotUsed>> connected = Threads.start(
                        THREAD, () -> flowOf(open(directory.resolve(host + ":" + port))))
                .result();
        return Flow.completionStageFlow(connected)
                .mapMaterializedValue(
                        _ -> connected.thenApply(_ -> new OutgoingConnection(new Http.OutgoingConnection(name, name))));
    }

    private static SocketChannel open(Path socket) throws ConnectException {
        try {
            return SocketChannel.open(UnixDomainSocketAddress.of(socket));
        } catch (IOException e) {
            throw new ConnectException(socket + ": " + e.getMessage());
        }
    }

    /** The channel closes when either direction ends, which also ends a read that blocks. */
    private static Flow<ByteString, ByteString, NotUsed> flowOf(SocketChannel channel) {
        Sink<ByteString, ?> writes = Sink.foreachAsync(
                1,
                bytes -> Threads.start(THREAD, () -> write(channel, bytes))
                        .result()
                        .thenRun(() -> {}));
        Source<ByteString, ?> reads = Source.unfoldResourceAsync(
                () -> CompletableFuture.completedFuture(channel),
                open -> Threads.start(THREAD, () -> read(open)).result(),
                open -> {
                    open.close();
                    return CompletableFuture.completedFuture(Done.done());
                });
        return Flow.fromSinkAndSourceCoupled(writes, reads);
    }

    private static Done write(SocketChannel channel, ByteString bytes) throws IOException {
        ByteBuffer buffer = bytes.asByteBuffer();
        while (buffer.hasRemaining()) {
            channel.write(buffer);
        }
        return Done.done();
    }

    private static Optional<ByteString> read(SocketChannel channel) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
        return channel.read(buffer) < 0 ? Optional.empty() : Optional.of(ByteString.fromByteBuffer(buffer.flip()));
    }
}
