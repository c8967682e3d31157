package io.etcdaws.node.reports;

import io.etcdaws.files.LimitedFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads pages of the programs on this node, without a proxy and without starting actors. */
public final class LocalPages {
    private static final Duration TIME_TO_CONNECT = Duration.ofSeconds(2);
    private static final Duration TIME_TO_ANSWER = Duration.ofSeconds(5);
    private static final int LIMIT_BYTES = 8 * LimitedFile.MIB;

    private LocalPages() {}

    /** Starts to read a page. The result is empty after any failure, because silence is what the metrics report. */
    public static CompletableFuture<Optional<String>> fetch(String url) {
        return CompletableFuture.supplyAsync(() -> read(url), LocalPages::inOwnThread)
                .completeOnTimeout(Optional.empty(), TIME_TO_ANSWER.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void inOwnThread(Runnable work) {
        Thread thread = new Thread(work, "local-page");
        thread.setDaemon(true);
        thread.start();
    }

    private static Optional<String> read(String url) {
        try {
            if (!(URI.create(url).toURL().openConnection(Proxy.NO_PROXY) instanceof HttpURLConnection connection)) {
                return Optional.empty();
            }
            connection.setConnectTimeout((int) TIME_TO_CONNECT.toMillis());
            connection.setReadTimeout((int) TIME_TO_ANSWER.toMillis());
            connection.setInstanceFollowRedirects(false);
            connection.setRequestProperty("Accept", "*/*");
            try (InputStream body = connection.getInputStream()) {
                String page = new String(LimitedFile.readBytes(body, url, LIMIT_BYTES), StandardCharsets.UTF_8);
                return connection.getResponseCode() == HttpURLConnection.HTTP_OK ? Optional.of(page) : Optional.empty();
            }
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
