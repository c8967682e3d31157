package io.etcdaws.health.page;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** The HTTP responses of a node and of the sandbox. Browsers do not cache them. */
public final class PageResponses {
    private static final Map<String, ContentType> TYPES = Map.of(
            "html", ContentTypes.TEXT_HTML_UTF8,
            "css", ContentTypes.parse("text/css; charset=utf-8"),
            "js", ContentTypes.parse("text/javascript; charset=utf-8"));

    /** The page may only load its own files, and no other website may show it. */
    private static final List<HttpHeader> PAGE_HEADERS = List.of(
            RawHeader.create(
                    "Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; base-uri 'none';"
                            + " form-action 'none'; frame-ancestors 'none'"),
            RawHeader.create("X-Frame-Options", "DENY"),
            RawHeader.create("Referrer-Policy", "no-referrer"));

    private PageResponses() {}

    public static HttpResponse of(int status, ContentType type, String body) {
        return HttpResponse.create()
                .withStatus(status)
                .addHeader(RawHeader.create("Cache-Control", "no-store"))
                .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"))
                .withEntity(type, body.getBytes(StandardCharsets.UTF_8));
    }

    public static HttpResponse text(int status, String line) {
        return of(status, ContentTypes.TEXT_PLAIN_UTF8, line + "\n");
    }

    public static HttpResponse json(int status, String json) {
        return of(status, ContentTypes.APPLICATION_JSON, json);
    }

    /**
     * Answers with a file of the page.
     *
     * @param path the last part of the request's path; empty for the page itself
     * @return empty if there is no such file
     */
    public static Optional<HttpResponse> file(String path) {
        return List.of("", "page.css", "page.js").contains(path)
                ? Optional.of(file(PageResponses.class, "/io/etcdaws/page/" + (path.isEmpty() ? "page.html" : path)))
                : Optional.empty();
    }

    /** Answers with a resource, whose name may be relative to a class. */
    public static HttpResponse file(Class<?> home, String name) {
        try (InputStream file = Objects.requireNonNull(home.getResourceAsStream(name), name)) {
            ContentType type = Objects.requireNonNull(TYPES.get(name.substring(name.indexOf('.') + 1)), name);
            String text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
            return of(200, type, text).addHeaders(PAGE_HEADERS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
