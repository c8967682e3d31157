package io.etcdaws.node.reports;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.os.AtExit;
import io.etcdaws.platform.os.ProcessFiles;
import io.etcdaws.platform.os.Threads;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The Unix socket at which the launcher asks for the metrics to be sent. It speaks just enough HTTP for curl, because Pekko
 * HTTP serves no such socket.
 *
 * <p>The body of a request is the output of {@code env -0}. If the first line of the answer is {@code sending}, only this
 * process sends. Messages may follow, and the line {@code sent} after a success. Any other first line is the reason why the
 * launcher must start Java, which it also does without an answer.
 */
final class MetricsSocket implements Closeable {
    private static final Pattern CONTENT_LENGTH = Pattern.compile("(?im)^content-length: *(\\d{1,6})$");
    private static final int MOST_HEADER_BYTES = 4 * SizeLimitedReader.KIB;

    /** Ends before the request of the next minute. */
    private static final Duration TIME_FOR_REQUEST = Duration.ofSeconds(45);

    /** A restart, as in an upgrade, lets a call finish. It is short, because the start of periodic mode waits for that restart. */
    private static final Duration TIME_TO_FINISH = Duration.ofSeconds(2);

    private final ServerSocketChannel server;
    private final MetricsSender sender;
    private final PrintStream errors;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private MetricsSocket(ServerSocketChannel server, MetricsSender sender, PrintStream errors) {
        this.server = server;
        this.sender = sender;
        this.errors = errors;
    }

    /** Fails if the path exists. systemd empties the unit's runtime directory after each run. */
    static MetricsSocket listen(Path path, MetricsSender sender, PrintStream errors) throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            server.bind(UnixDomainSocketAddress.of(path));
        } catch (IOException e) {
            server.close();
            throw e;
        }
        MetricsSocket socket = new MetricsSocket(server, sender, errors);
        Threads.start("metrics-socket", socket::serve);
        AtExit.add(socket);
        return socket;
    }

    /** If this ends, the socket is closed, so that the launcher starts Java at once. */
    private boolean serve() {
        try (server) {
            while (server.isOpen()) {
                try (SocketChannel connection = server.accept()) {
                    answerInTime(connection);
                }
            }
        } catch (IOException _) {
            // The socket is closed. The launcher reports that each minute.
        } finally {
            ended.complete(true);
        }
        return true;
    }

    private void answerInTime(SocketChannel connection) {
        try {
            Threads.within("metrics", TIME_FOR_REQUEST, "it took too long", () -> answer(connection));
        } catch (IOException e) {
            errors.println("cannot answer a request of etcd-aws-metrics.service: " + e.getMessage());
        }
    }

    private boolean answer(SocketChannel connection) throws IOException {
        UnitEnvironment asking = readRequest(new BufferedInputStream(Channels.newInputStream(connection)));
        OutputStream out = Channels.newOutputStream(connection);
        out.write("HTTP/1.0 200 OK\r\n\r\n".getBytes(UTF_8));
        // A line break in an error of AWS could otherwise produce the line "sent".
        sender.send(asking, line -> out.write((line.replace('\n', ' ') + "\n").getBytes(UTF_8)));
        return true;
    }

    private static UnitEnvironment readRequest(InputStream in) throws IOException {
        Matcher header = CONTENT_LENGTH.matcher(readHeaders(in));
        if (!header.find()) {
            throw new IOException("it has no Content-Length below a million");
        }
        int length = Integer.parseInt(header.group(1));
        byte[] body = in.readNBytes(length);
        if (body.length < length) {
            throw new IOException("it is incomplete");
        }
        return new UnitEnvironment(ProcessFiles.parseEnvironment(body));
    }

    private static String readHeaders(InputStream in) throws IOException {
        StringBuilder headers = new StringBuilder();
        while (headers.indexOf("\r\n\r\n", headers.length() - 4) < 0) {
            int next = in.read();
            if (next < 0 || headers.length() == MOST_HEADER_BYTES) {
                throw new IOException("its headers do not end");
            }
            headers.append((char) next);
        }
        return headers.toString();
    }

    @Override
    public void close() throws IOException {
        server.close();
        Threads.endsWithin(ended, TIME_TO_FINISH);
    }
}
