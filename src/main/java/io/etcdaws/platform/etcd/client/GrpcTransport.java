package io.etcdaws.platform.etcd.client;

import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.etcd.credentials.Credentials.Port;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.ClientTransport;
import org.apache.pekko.http.javadsl.OutgoingConnection;
import org.apache.pekko.http.javadsl.settings.ClientConnectionSettings;
import org.apache.pekko.stream.TLSClosing;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.TLS;
import org.apache.pekko.util.ByteString;

/**
 * The connection of gRPC calls that follow each other. It drops the reset of a stream whose answer is complete.
 *
 * <p>A busy etcd may reset the stream after its answer, without an error (RFC 9113, 8.1). Pekko would then discard the part of the answer
 * that was not read yet. The frames are only visible above TLS, so this class does the TLS, too.
 */
final class GrpcTransport extends ClientTransport {
    private final ClientTransport tcp;
    private final Credentials credentials;
    private final boolean usesTls;

    GrpcTransport(ClientTransport tcp, Credentials credentials, boolean usesTls) {
        this.tcp = tcp;
        this.credentials = credentials;
        this.usesTls = usesTls;
    }

    @Override
    public Flow<ByteString, ByteString, CompletionStage<OutgoingConnection>> connectTo(
            String host, int port, ClientConnectionSettings settings, ActorSystem system) {
        var wire = tcp.connectTo(host, port, settings, system);
        return (usesTls ? tls(host, port).join(wire, Keep.right()) : wire).statefulMapConcat(() -> {
            Frames frames = new Frames();
            return read -> {
                ByteString kept = frames.withoutLateResets(read);
                return kept.isEmpty() ? List.of() : List.of(kept);
            };
        });
    }

    private BidiFlow<ByteString, ByteString, ByteString, ByteString, NotUsed> tls(String host, int port) {
        Flow<ByteString, SslTlsOutbound, NotUsed> sent =
                Flow.of(ByteString.class).map(SendBytes::new);
        Flow<SslTlsInbound, ByteString, NotUsed> received =
                Flow.of(SslTlsInbound.class).collectType(SessionBytes.class).map(SessionBytes::bytes);
        return BidiFlow.fromFlows(sent, received).atop(TLS.create(() -> engine(host, port), TLSClosing.eagerClose()));
    }

    private SSLEngine engine(String host, int port) {
        SSLEngine engine = credentials.engineFor(Port.CLIENT, host, port);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Follows the frames of HTTP/2 (RFC 9113, 4.1) from read to read. */
    static final class Frames {
        private static final int HEADERS = 1;
        private static final int RST_STREAM = 3;
        private static final int END_STREAM_AND_END_HEADERS = 0x1 | 0x4;

        private final ByteBuffer header = ByteBuffer.allocate(9);
        private int payloadLeft;
        private boolean isDropped;

        /** The stream of the last complete answer. Each answer of gRPC ends with headers, which have its status. */
        private int answered;

        ByteString withoutLateResets(ByteString read) {
            ByteString kept = ByteString.emptyByteString();
            int at = 0;
            while (at < read.size()) {
                if (payloadLeft > 0) {
                    int payload = Math.min(payloadLeft, read.size() - at);
                    kept = isDropped ? kept : kept.concat(read.slice(at, at + payload));
                    payloadLeft -= payload;
                    at += payload;
                } else if (!header.put(read.apply(at++)).hasRemaining()) {
                    beginFrame();
                    kept = isDropped ? kept : kept.concat(ByteString.fromArray(header.array()));
                }
            }
            return kept;
        }

        private void beginFrame() {
            int stream = header.getInt(5);
            payloadLeft = header.getInt(0) >>> Byte.SIZE;
            isDropped = header.get(3) == RST_STREAM && stream <= answered;
            if (header.get(3) == HEADERS
                    && (header.get(4) & END_STREAM_AND_END_HEADERS) == END_STREAM_AND_END_HEADERS) {
                answered = stream;
            }
            header.clear();
        }
    }
}
