package io.etcdaws;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;

/** An HTTP server that sends scripted responses or faults, byte for byte, and records the requests. */
public final class ScriptedServer implements AutoCloseable {
    /**
     * A raw request.
     *
     * @param connection the number of its connection, starting at 1
     */
    public record Request(String method, String target, List<String> headers, String body, int connection) {
        /** The value of the only header of that name. */
        public Optional<String> header(String name) {
            List<String> values = headers.stream()
                    .filter(line -> line.regionMatches(true, 0, name + ":", 0, name.length() + 1))
                    .map(line -> line.substring(name.length() + 1).strip())
                    .toList();
            if (values.size() > 1) {
                throw new AssertionError(name + " came more than once: " + values);
            }
            return values.stream().findFirst();
        }
    }

    /** The state of the connection after an answer. */
    public enum Then {
        STAYS_OPEN,
        HANGS,
        IS_RESET,
        IS_CLOSED
    }

    /** The bytes to send after a request, and the state of the connection afterwards. */
    public record Answer(String bytes, Then then) {}

    /** Accepts, reads, and never answers. */
    public static final Answer HANG = new Answer("", Then.HANGS);

    /** Sends the head of an answer whose body never ends. */
    public static final Answer STALL = new Answer("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nhalf", Then.HANGS);

    /** Resets the connection without an answer. */
    public static final Answer RESET = new Answer("", Then.IS_RESET);

    /** Closes the connection without an answer. */
    public static final Answer CLOSE = new Answer("", Then.IS_CLOSED);

    private static final int TLS_HANDSHAKE = 0x16;

    private final ServerSocket socket;
    private final Map<String, Function<Request, Answer>> script = new ConcurrentHashMap<>();
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final List<Socket> connections = new CopyOnWriteArrayList<>();
    private final CountDownLatch hungUp = new CountDownLatch(1);
    private volatile Function<Request, Answer> otherwise = _ -> text(404, "404 page not found\n");

    private ScriptedServer(ServerSocket socket) {
        this(socket, _ -> {});
    }

    private ScriptedServer(ServerSocket socket, Consumer<ScriptedServer> scripting) {
        this.socket = socket;
        scripting.accept(this);
        daemon(this::acceptAll);
    }

    /** Starts a server that answers 404 until a path is scripted. */
    public static ScriptedServer start() {
        return start(0, _ -> {});
    }

    /** A client may already try that port, so the server accepts it only once it is scripted. */
    public static ScriptedServer start(int port, Consumer<ScriptedServer> scripting) {
        return new ScriptedServer(listen(ServerSocketFactory.getDefault(), 1, port), scripting);
    }

    /** Listens in place of a lab node's etcd. */
    public static ScriptedServer at(String address, int port) throws IOException {
        return new ScriptedServer(new ServerSocket(port, 50, InetAddress.getAllByName(address)[0]));
    }

    /** Listens at 127.0.0.x and requires a client certificate. */
    public static ScriptedServer tls(SSLContext context, int lastOctet) {
        ServerSocket socket = listen(context.getServerSocketFactory(), lastOctet, 0);
        // Must be set before the first accept, which copies the socket's settings.
        ((SSLServerSocket) socket).setNeedClientAuth(true);
        return new ScriptedServer(socket);
    }

    /** Listens at 127.0.0.1, and requires no client certificate. */
    public static ScriptedServer tls(SSLContext context) {
        return new ScriptedServer(listen(context.getServerSocketFactory(), 1, 0));
    }

    /** Listens at ::1. */
    public static ScriptedServer ipv6() throws IOException {
        return new ScriptedServer(new ServerSocket(0, 50, InetAddress.getAllByName("::1")[0]));
    }

    private static ServerSocket listen(ServerSocketFactory factory, int lastOctet, int port) {
        try {
            return factory.createServerSocket(
                    port, 50, InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) lastOctet}));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A port that nothing listens on. */
    public static int refusingPort() {
        return nowhere().getPort();
    }

    /** A URL at which nothing listens. */
    public static URI nowhere() {
        try (ScriptedServer gone = start()) {
            return gone.url();
        }
    }

    public static Answer json(int status, String body) {
        return http(status, "application/json", body);
    }

    public static Answer xml(int status, String body) {
        return http(status, "text/xml", body);
    }

    public static Answer text(String body) {
        return text(200, body);
    }

    public static Answer text(int status, String body) {
        return http(status, "text/plain; charset=utf-8", body);
    }

    public static Answer http(int status, String contentType, String body, String... headers) {
        List<String> head =
                new ArrayList<>(List.of("HTTP/1.1 " + status + " Scripted", "Content-Type: " + contentType));
        head.addAll(List.of(headers));
        head.add("Content-Length: " + body.getBytes(UTF_8).length);
        return new Answer(String.join("\r\n", head) + "\r\n\r\n" + body, Then.STAYS_OPEN);
    }

    public static Answer raw(String bytes) {
        return new Answer(bytes, Then.IS_CLOSED);
    }

    /** Sets the answer to requests such as {@code GET /version}. */
    public ScriptedServer on(String methodAndPath, Answer answer) {
        return on(methodAndPath, _ -> answer);
    }

    public ScriptedServer on(String methodAndPath, Function<Request, Answer> answer) {
        script.put(methodAndPath, answer);
        return this;
    }

    /** Sets the answer to all other requests. */
    public ScriptedServer otherwise(Answer answer) {
        return otherwise(_ -> answer);
    }

    public ScriptedServer otherwise(Function<Request, Answer> answer) {
        otherwise = answer;
        return this;
    }

    public int port() {
        return socket.getLocalPort();
    }

    public URI url() {
        return URI.create("http://127.0.0.1:" + port());
    }

    /** The method, path and body of each received request. */
    public List<String> asked() {
        return requests.stream()
                .map(it -> (it.method() + " " + it.target() + " " + it.body()).trim())
                .toList();
    }

    public List<Request> requests() {
        return List.copyOf(requests);
    }

    /** The numbers of the connections that requests came over. */
    public Set<Integer> connections() {
        return requests.stream().map(Request::connection).collect(Collectors.toSet());
    }

    /** Whether the other side closes a connection that was left hanging. */
    public boolean sawHangUp() throws InterruptedException {
        return hungUp.await(3, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        try {
            socket.close();
            for (Socket connection : connections) {
                connection.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void acceptAll() {
        try {
            while (true) {
                Socket connection = socket.accept();
                connections.add(connection);
                int number = connections.size();
                daemon(() -> serve(connection, number));
            }
        } catch (IOException _) {
            // The server was closed.
        }
    }

    private void serve(Socket connection, int number) {
        try (connection) {
            InputStream in = new BufferedInputStream(connection.getInputStream());
            Answer answer;
            do {
                answer = answer(read(in, number));
                connection.getOutputStream().write(answer.bytes().getBytes(UTF_8));
                connection.getOutputStream().flush();
            } while (answer.then() == Then.STAYS_OPEN);
            if (answer.then() == Then.IS_RESET) {
                connection.setSoLinger(true, 0);
            }
            if (answer.then() == Then.HANGS) {
                awaitHangUp(in);
            }
        } catch (IOException _) {
            // The handshake failed, or the client closed the connection.
        }
    }

    private Answer answer(Request request) {
        requests.add(request);
        String path = request.method() + " " + request.target().replaceFirst("\\?.*", "");
        return script.getOrDefault(path, otherwise).apply(request);
    }

    private void awaitHangUp(InputStream in) {
        try {
            if (in.read() < 0) {
                hungUp.countDown();
            }
        } catch (IOException _) {
            hungUp.countDown();
        }
    }

    private static Request read(InputStream in, int connection) throws IOException {
        List<String> requestLine = List.of(line(in).split(" ", -1));
        if (requestLine.size() < 3) {
            throw new IOException("no HTTP request");
        }
        List<String> headers = new ArrayList<>();
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            headers.add(line);
        }
        Request head = new Request(requestLine.get(0), requestLine.get(1), headers, "", connection);
        byte[] body = head.header("Transfer-Encoding").isPresent()
                ? chunks(in)
                : in.readNBytes(Integer.parseInt(head.header("Content-Length").orElse("0")));
        return new Request(head.method(), head.target(), headers, new String(body, UTF_8), connection);
    }

    private static byte[] chunks(InputStream in) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (int size = Integer.parseInt(line(in), 16); size > 0; size = Integer.parseInt(line(in), 16)) {
            body.write(in.readNBytes(size));
            line(in);
        }
        line(in);
        return body.toByteArray();
    }

    private static String line(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            if (next == TLS_HANDSHAKE) {
                throw new IOException("no HTTP request");
            }
            line.write(next);
        }
        return line.toString(ISO_8859_1).stripTrailing();
    }

    private static void daemon(Runnable work) {
        Thread thread = new Thread(work, "scripted-server");
        thread.setDaemon(true);
        thread.start();
    }
}
