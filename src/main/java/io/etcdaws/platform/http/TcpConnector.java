package io.etcdaws.platform.http;

import io.etcdaws.model.etcd.HostAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.ClientTransport;
import org.apache.pekko.http.javadsl.OutgoingConnection;
import org.apache.pekko.http.javadsl.model.headers.HttpCredentials;
import org.apache.pekko.http.javadsl.settings.ClientConnectionSettings;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/** Opens the TCP connections of a pool: to the server, to a proxy, or through a proxy's tunnel. */
final class TcpConnector extends ClientTransport {
    private final AddressChooser addresses;
    private final Route route;

    /**
     * The way to a server.
     *
     * @param https whether a proxy opens a tunnel. Otherwise it gets the requests themselves, because proxies often refuse tunnels to
     *     other ports than 443
     */
    record Route(Optional<ProxyServer> proxy, boolean https) {
        Optional<HttpCredentials> proxyLogin() {
            return proxy.flatMap(ProxyServer::login)
                    .map(login -> HttpCredentials.createBasicHttpCredentials(login.user(), login.password()));
        }

        boolean proxyReadsRequests() {
            return proxy.isPresent() && !https;
        }
    }

    TcpConnector(AddressChooser addresses, Route route) {
        this.addresses = addresses;
        this.route = route;
    }

    @Override
    public Flow<ByteString, ByteString, CompletionStage<OutgoingConnection>> connectTo(
            String host, int port, ClientConnectionSettings settings, ActorSystem system) {
        HostAddress server = HostAddress.parse(host);
        HostAddress next = route.proxy().map(ProxyServer::host).orElse(server);
        int nextPort = route.proxy().map(ProxyServer::port).orElse(port);
        Function<String, Flow<ByteString, ByteString, CompletionStage<OutgoingConnection>>> through =
                literal -> route.proxy().isPresent() && route.https()
                        ? tunnel(literal, nextPort).connectTo(server.inUrl(), port, settings, system)
                        : ClientTransport.TCP().connectTo(literal, nextPort, settings, system);
        if (!next.isName()) {
            return through.apply(next.host());
        }
        Executor executor = system.dispatcher();
        // The pool uses this flow for all its connections, and each must look the name up again.
        return Flow.fromMaterializer((_, _) -> Flow.completionStageFlow(
                        addresses.choose(next.host(), nextPort).thenApply(it -> through.apply(it.getHostAddress()))))
                .mapMaterializedValue(
                        nested -> nested.thenComposeAsync(it -> it, executor).thenComposeAsync(it -> it, executor));
    }

    private ClientTransport tunnel(String proxyHost, int proxyPort) {
        InetSocketAddress proxy = InetSocketAddress.createUnresolved(proxyHost, proxyPort);
        return route.proxyLogin()
                .map(login -> ClientTransport.httpsProxy(proxy, login))
                .orElseGet(() -> ClientTransport.httpsProxy(proxy));
    }
}
