package io.etcdaws.platform.http;

import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.os.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Calls etcd or etcd-aws with the JDK's client, which needs neither actors nor settings. Each call has its own connection, without a proxy. */
public final class JdkHttpCaller {
    private static final Duration TIME_FOR_PAGE = Duration.ofSeconds(5);
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int LONGEST_LINE = 64 * SizeLimitedReader.KIB;
    private static final int LIMIT_BYTES = 8 * SizeLimitedReader.MIB;

    /** The certificate is the one that the server has presented. */
    public record Answer(int status, String body, Optional<X509Certificate> certificate) {}

    private interface BodyReader {
        String read(InputStream body) throws IOException;
    }

    private JdkHttpCaller() {}

    /** Starts to read a page. The result is empty after any failure. */
    public static CompletableFuture<Optional<String>> fetch(String url) {
        return fetch(url, JdkHttpCaller::readAll);
    }

    /** Starts to read some lines of a page. The other lines do not count for the limit on its size. */
    public static CompletableFuture<Optional<String>> fetchLines(String url, Predicate<String> needed) {
        return fetch(url, body -> readLines(body, needed));
    }

    private static CompletableFuture<Optional<String>> fetch(String url, BodyReader reader) {
        return Threads.start("page", () -> send(url, Optional.empty(), Optional.empty(), Optional.empty(), reader))
                .result()
                .orTimeout(TIME_FOR_PAGE.toMillis(), TimeUnit.MILLISECONDS)
                .handle((answer, _) -> Optional.ofNullable(answer)
                        .filter(it -> it.status() == HttpURLConnection.HTTP_OK)
                        .map(Answer::body));
    }

    /** Sends a POST if there is a body, and otherwise a GET. */
    public static Answer send(String url, Optional<SSLContext> tls, Optional<String> body, Optional<String> token)
            throws IOException {
        return send(url, tls, body, token, JdkHttpCaller::readAll);
    }

    private static Answer send(
            String url, Optional<SSLContext> tls, Optional<String> body, Optional<String> token, BodyReader reader)
            throws IOException {
        if (!(URI.create(url).toURL().openConnection(Proxy.NO_PROXY) instanceof HttpURLConnection connection)) {
            throw new IOException(url + " is not an HTTP URL");
        }
        if (connection instanceof HttpsURLConnection secure && tls.isPresent()) {
            secure.setSSLSocketFactory(tls.get().getSocketFactory());
        }
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Accept", "*/*");
        connection.setRequestProperty("Connection", "close");
        token.ifPresent(it -> connection.setRequestProperty("Authorization", it));
        connection.setDoOutput(body.isPresent());
        try {
            connection.connect();
            if (body.isPresent()) {
                connection.getOutputStream().write(body.get().getBytes(StandardCharsets.UTF_8));
            }
            return read(connection, reader);
        } finally {
            connection.disconnect();
        }
    }

    private static Answer read(HttpURLConnection connection, BodyReader reader) throws IOException {
        Optional<X509Certificate> presented = connection instanceof HttpsURLConnection secure
                ? Optional.of((X509Certificate) secure.getServerCertificates()[0])
                : Optional.empty();
        int status = connection.getResponseCode();
        try (InputStream body = status < HttpURLConnection.HTTP_BAD_REQUEST
                ? connection.getInputStream()
                : connection.getErrorStream()) {
            String text = body == null ? "HTTP " + status : reader.read(body);
            return new Answer(status, text, presented);
        }
    }

    private static String readAll(InputStream body) throws IOException {
        return new String(SizeLimitedReader.readBytes(body, "the answer", LIMIT_BYTES), StandardCharsets.UTF_8);
    }

    private static String readLines(InputStream body, Predicate<String> needed) throws IOException {
        Reader text = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
        StringBuilder kept = new StringBuilder();
        for (String line = readLine(text); line != null; line = readLine(text)) {
            if (needed.test(line) && kept.append(line).append('\n').length() > LIMIT_BYTES) {
                throw new IOException("the answer is larger than " + SizeLimitedReader.describe(LIMIT_BYTES));
            }
        }
        return kept.toString();
    }

    /** {@link BufferedReader#readLine} has no limit. */
    private static @Nullable String readLine(Reader text) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = text.read(); next != '\n'; next = text.read()) {
            if (next < 0) {
                return line.isEmpty() ? null : line.toString();
            }
            if (line.append((char) next).length() > LONGEST_LINE) {
                throw new IOException(
                        "a line of the answer is longer than the limit of " + SizeLimitedReader.describe(LONGEST_LINE));
            }
        }
        return line.toString();
    }
}
