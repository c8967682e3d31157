package io.etcdaws.platform.etcd.client;

import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.etcd.credentials.Credentials.Port;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.ClientTransport;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.OutgoingConnectionBuilder;
import org.apache.pekko.http.javadsl.settings.ClientConnectionSettings;

/**
 * The connections with one set of credentials. Thread-safe.
 *
 * <p>Connections are reused between rounds, because creating them costs most of a round. A connection that failed is
 * never reused.
 */
final class EtcdConnectionPool {
    private final ActorSystem<?> system;
    private final OutgoingConnectionBuilder builder;
    private final ClientConnectionSettings settings;
    private final Credentials credentials;
    private final ClientTransport transport;
    private final Deque<EtcdConnection> idle = new ArrayDeque<>();
    private final MemberTokens tokens;
    private boolean closed;

    EtcdConnectionPool(ActorSystem<?> system, Credentials credentials) {
        this(system, credentials, ClientTransport.TCP());
    }

    EtcdConnectionPool(ActorSystem<?> system, Credentials credentials, ClientTransport transport) {
        this.system = system;
        this.transport = transport;
        this.credentials = credentials;
        this.tokens = new MemberTokens(credentials.tokens());
        this.builder = Http.get(system).connectionTo("localhost");
        ClientConnectionSettings defaults = ClientConnectionSettings.create(system.classicSystem());
        this.settings = defaults
                // Headers are only needed as text.
                .withParserSettings(defaults.getParserSettings().withModeledHeaderParsing(false))
                // The caller has its own, shorter timeout.
                .withConnectingTimeout(EtcdConnection.LONGER_THAN_ANY_DEADLINE)
                .withIdleTimeout(EtcdConnection.LONGER_THAN_ANY_DEADLINE);
    }

    ActorSystem<?> system() {
        return system;
    }

    Credentials credentials() {
        return credentials;
    }

    ClientTransport transport() {
        return transport;
    }

    OutgoingConnectionBuilder builderFor(Port kind, String baseUrl, ClientTransport transport) {
        PeerUrl url = PeerUrl.parse(baseUrl);
        return builder.toHost(url.hostAsSpelled())
                .toPort(url.port())
                .withCustomHttpsConnectionContext(
                        ConnectionContext.httpsClient((host, port) -> credentials.engineFor(kind, host, port)))
                .withClientConnectionSettings(settings.withTransport(transport));
    }

    synchronized Optional<EtcdConnection> takeIdle(String baseUrl) {
        idle.removeIf(connection -> !connection.isOpen());
        Optional<EtcdConnection> found =
                idle.stream().filter(it -> it.baseUrl().equals(baseUrl)).findFirst();
        found.ifPresent(idle::remove);
        return found;
    }

    synchronized void keep(EtcdConnection connection) {
        if (closed) {
            connection.close();
        } else {
            idle.push(connection);
        }
    }

    synchronized void close() {
        closed = true;
        idle.forEach(EtcdConnection::close);
        idle.clear();
    }

    MemberTokens tokens() {
        return tokens;
    }
}
