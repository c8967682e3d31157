package io.etcdaws;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An HTTP client for tests of servers. Unlike the standard one, it sends any header and any path. */
public record RawHttp(InetSocketAddress server) {
    public record Response(int status, String head, String body) {
        /** Empty if it is missing. */
        public String header(String name) {
            Matcher header = Pattern.compile("(?im)^" + name + ": (.*)").matcher(head);
            return header.find() ? header.group(1) : "";
        }
    }

    public RawHttp(URI url) {
        this(new InetSocketAddress(url.getHost(), url.getPort()));
    }

    public Response get(String path, String... headers) {
        return send("GET", path, "", headers);
    }

    /** Names the server as the host, unless a header names another one. */
    public Response send(String method, String path, String body, String... headers) {
        String head = Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining());
        String host = head.contains("Host: ") ? "" : "Host: 127.0.0.1:" + server.getPort() + "\r\n";
        String request = method + " " + path + " HTTP/1.1\r\nConnection: close\r\n" + host + head + "Content-Length: "
                + body.length() + "\r\n\r\n" + body;
        String[] parts = exchange(request).split("\r\n\r\n", 2);
        return new Response(Integer.parseInt(parts[0].split(" ", 3)[1]), parts[0], parts[1]);
    }

    /** Returns everything that the server sends before it closes the connection. */
    public String exchange(String requests) {
        try (Socket socket = new Socket(server.getAddress(), server.getPort())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
