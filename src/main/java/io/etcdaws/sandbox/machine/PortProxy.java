package io.etcdaws.sandbox.machine;

import io.etcdaws.sandbox.aws.EmulatedInstance;
import io.etcdaws.sandbox.machine.SandboxNetwork.Link;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A port of a node. It forwards connections to etcd as far as the network allows, and refuses them while etcd does not
 * run.
 */
final class PortProxy {
    private static final int CONNECT_MILLIS = 200;

    private final SandboxMachine.Host host;
    private final Tcp tcp;
    private final EmulatedInstance node;
    private final int port;
    private @Nullable CompletableFuture<Tcp.ServerBinding> binding;

    PortProxy(SandboxMachine.Host host, EmulatedInstance node, int port) {
        this.host = host;
        this.tcp = Tcp.get(Adapter.toClassic(host.system()));
        this.node = node;
        this.port = port;
    }

    boolean isOpen() {
        return binding != null && binding.isDone() && !binding.isCompletedExceptionally();
    }

    void follow(boolean etcdRuns) {
        boolean failed = binding != null && binding.isCompletedExceptionally();
        if (etcdRuns && (binding == null || failed) && etcdListens()) {
            binding = tcp.bind(node.address(), port)
                    .to(Sink.foreach(this::forward))
                    .run(host.system())
                    .toCompletableFuture();
        } else if (!etcdRuns && binding != null) {
            var _ = binding.thenAccept(Tcp.ServerBinding::unbind);
            binding = null;
        }
    }

    private boolean etcdListens() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(node.address(), port + SandboxMachine.ETCD_OFFSET), CONNECT_MILLIS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private void forward(Tcp.IncomingConnection connection) {
        Link link = new Link(node.id(), () -> findOwner(connection.remoteAddress()));
        Flow<ByteString, ByteString, NotUsed> gate = Flow.of(ByteString.class)
                .mapAsync(1, bytes -> host.network().whenOpen(link).thenApply(_ -> bytes));
        Flow<ByteString, ByteString, ?> etcd =
                tcp.outgoingConnection(node.address(), port + SandboxMachine.ETCD_OFFSET);
        connection.handleWith(gate.via(etcd).via(gate), host.system());
    }

    private CompletionStage<Optional<String>> findOwner(InetSocketAddress caller) {
        Executor blocking = host.system().dispatchers().lookup(DispatcherSelector.blocking());
        InetSocketAddress own = new InetSocketAddress(node.address(), port);
        return CompletableFuture.supplyAsync(() -> host.owners().at(caller, own), blocking);
    }
}
