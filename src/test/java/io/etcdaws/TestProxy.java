package io.etcdaws;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * An HTTP proxy that requires a login. Like Squid, it tunnels only TLS, and needs the whole URL of other requests. It takes every host
 * to be 127.0.0.1.
 */
public final class TestProxy implements AutoCloseable {
    public static final String USER = "etcd";
    public static final String PASSWORD = "s3:cr@t+";

    private static final String LOGIN = "Proxy-Authorization: Basic "
            + Base64.getEncoder().encodeToString((USER + ":" + PASSWORD).getBytes(UTF_8)) + "\r\n";

    private final ServerSocket socket;
    private final List<String> asked = new CopyOnWriteArrayList<>();

    /** Listens at a loopback address. */
    public TestProxy(String address) throws IOException {
        socket = new ServerSocket(0, 50, InetAddress.getByName(address));
        inBackground(() -> {
            while (true) {
                Socket client = socket.accept();
                inBackground(() -> serve(client));
            }
        });
    }

    public int port() {
        return socket.getLocalPort();
    }

    /** The method and target of the first request on each connection. */
    public List<String> asked() {
        return List.copyOf(asked);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private void serve(Socket client) throws IOException {
        try (client) {
            String head = readHead(client.getInputStream());
            String[] words = head.split(" ", 3);
            asked.add(words[0] + " " + words[1]);
            boolean tunnel = words[0].equals("CONNECT");
            if (!head.contains(LOGIN)) {
                refuse(client, "407 Proxy Authentication Required");
            } else if (words[1].contains("forbidden")) {
                refuse(client, "403 Forbidden");
            } else {
                URI target = URI.create((tunnel ? "https://" : "") + words[1]);
                try (Socket server = new Socket(InetAddress.getAllByName("127.0.0.1")[0], target.getPort())) {
                    if (tunnel) {
                        write(client, "HTTP/1.1 200 Connection established\r\n\r\n");
                    } else {
                        // Later requests on this connection would not be rewritten.
                        write(server, head.replaceFirst("http://[^/]+", "").replace(LOGIN, "Connection: close\r\n"));
                    }
                    inBackground(() -> client.getInputStream().transferTo(server.getOutputStream()));
                    server.getInputStream().transferTo(client.getOutputStream());
                }
            }
        }
    }

    private static void refuse(Socket client, String status) throws IOException {
        write(
                client,
                "HTTP/1.1 " + status
                        + "\r\nContent-Type: text/html\r\nConnection: close\r\nContent-Length: 5\r\n\r\n<p>no");
        client.getInputStream().readAllBytes();
    }

    private static void write(Socket to, String text) throws IOException {
        to.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    private static String readHead(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("no request");
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void inBackground(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException _) {
                // A connection, or the proxy, was closed.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
