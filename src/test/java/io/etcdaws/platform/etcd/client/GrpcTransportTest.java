package io.etcdaws.platform.etcd.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.credentials.CredentialFiles;
import io.etcdaws.platform.etcd.credentials.Credentials;
import io.etcdaws.platform.etcd.credentials.PemFixtures;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.ServerSocketFactory;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls a server that sends the frames of RFC 9113 in one write. */
class GrpcTransportTest {
    private static final int END_STREAM = 0x1;
    private static final int END_HEADERS = 0x4;
    private static final ByteString SETTINGS = frame(4, 0, 0, ByteString.emptyByteString());
    private static final ByteString STATUS_200 = frame(1, END_HEADERS, 1, ByteString.fromInts(0x88));
    private static final ByteString DATA = frame(0, 0, 1, ByteString.fromString("answer"));
    private static final ByteString TRAILERS =
            frame(1, END_STREAM | END_HEADERS, 1, ByteString.fromString("\0\13grpc-status\1" + "0"));
    private static final ByteString RESET_WITHOUT_ERROR = frame(3, 0, 1, ByteString.fromInts(0, 0, 0, 0));
    private static final ByteString START = SETTINGS.concat(STATUS_200).concat(DATA);
    private static final ByteString ANSWER = START.concat(TRAILERS);

    @AutoClose("shutdownTestKit")
    private static final ActorTestKit KIT = ActorTestKit.create();

    private ServerSocketFactory sockets = ServerSocketFactory.getDefault();
    private Credentials credentials = Credentials.none();
    private String scheme = "http";
    private Duration longestSilence = Duration.ofMinutes(1);

    @Test
    void aResetAfterTheAnswerLosesNothing() throws IOException {
        assertEquals("answer", call(ANSWER.concat(RESET_WITHOUT_ERROR)));
    }

    @Test
    void aResetAfterTheAnswerLosesNothingWithTls(@TempDir Path folder) throws Exception {
        SettingsBuilder settings = new SettingsBuilder();
        settings.useTls(folder, PemFixtures.CA, PemFixtures.CLIENT_CERTIFICATE, PemFixtures.CLIENT_KEY_SEC1);
        credentials = new CredentialFiles(settings.build()).load();
        sockets = PemFixtures.serverContext().getServerSocketFactory();
        scheme = "https";

        assertEquals("answer", call(ANSWER.concat(RESET_WITHOUT_ERROR)));
    }

    @Test
    void aResetBeforeTheEndOfTheAnswerFailsTheCall() {
        IOException failure = assertThrows(IOException.class, () -> call(START.concat(RESET_WITHOUT_ERROR)));

        assertNamesTheCall(Kind.BROKEN, "Stream with ID .* closed by peer .*", failure.getCause());
    }

    @Test
    void aServerThatNeverAnswersFailsTheCall() {
        longestSilence = Duration.ofSeconds(1);

        assertNamesTheCall(
                Kind.TIMED_OUT, "no answer in time", assertThrows(EtcdException.class, () -> call(SETTINGS)));
    }

    private static void assertNamesTheCall(Kind kind, String why, @Nullable Throwable failure) {
        EtcdException known = assertInstanceOf(EtcdException.class, failure);
        assertEquals(kind, known.kind());
        assertTrue(known.detail().matches("POST http://127.0.0.1:\\d+/etcdserverpb.KV/Range: " + why), known.detail());
    }

    @Test
    void dropsOnlyTheResetOfAnAnsweredStreamInReadsOfEachSize() {
        ByteString next =
                frame(0, 0, 3, ByteString.fromString("next")).concat(frame(3, 0, 3, ByteString.fromInts(0, 0, 0, 0)));
        ByteString sent = ANSWER.concat(RESET_WITHOUT_ERROR).concat(next);
        for (int size = 1; size <= sent.size(); size++) {
            GrpcTransport.Frames frames = new GrpcTransport.Frames();
            ByteString kept = ByteString.emptyByteString();
            for (int from = 0; from < sent.size(); from += size) {
                kept = kept.concat(frames.withoutLateResets(sent.slice(from, from + size)));
            }
            assertEquals(ANSWER.concat(next), kept, "reads of " + size + " bytes");
        }
    }

    private String call(ByteString answer) throws IOException {
        try (ServerSocket server = sockets.createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var served = Threads.start("server", () -> serve(server, answer));
            GrpcCall call = new GrpcCall(
                    new EtcdConnectionPool(KIT.system(), credentials),
                    scheme + "://127.0.0.1:" + server.getLocalPort(),
                    "KV/Range",
                    longestSilence);
            try (InputStream stream = EtcdException.await(call.start(new ProtobufWriter(), Optional.empty()))) {
                return new String(stream.readAllBytes(), US_ASCII);
            } finally {
                assertTrue(Threads.endsWithin(served.result(), Duration.ofSeconds(30)), "the connection stays open");
            }
        }
    }

    /** Answers after the request's data, and waits until the client closes the connection. */
    private static long serve(ServerSocket server, ByteString answer) throws IOException {
        try (Socket connection = server.accept()) {
            DataInputStream request = new DataInputStream(connection.getInputStream());
            request.skipNBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".length());
            int lengthAndType;
            do {
                lengthAndType = request.readInt();
                request.skipNBytes(5L + (lengthAndType >>> 8));
            } while ((lengthAndType & 0xff) != 0);
            connection.getOutputStream().write(answer.toArray());
            return request.transferTo(OutputStream.nullOutputStream());
        }
    }

    private static ByteString frame(int type, int flags, int stream, ByteString payload) {
        ByteBuffer header = ByteBuffer.allocate(9)
                .putInt(payload.size() << 8 | type)
                .put((byte) flags)
                .putInt(stream);
        return ByteString.fromArray(header.array()).concat(payload);
    }
}
