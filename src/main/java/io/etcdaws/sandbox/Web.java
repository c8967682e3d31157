package io.etcdaws.sandbox;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.etcdaws.view.Responses;
import io.etcdaws.view.View;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Serves the web page of the sandbox on this machine only. Other websites cannot use it through the browser: they do not know the
 * token in its URL, and their requests have another host or origin.
 */
final class Web {
    private static final long MOST_MILLIS = 5000;
    private static final int MOST_BYTES = 1000;
    private static final List<String> OWN_FILES = List.of("sandbox.js", "sandbox.css");

    /** What the page can do. */
    record Desk(LongFunction<View> view, IntSupplier desired, Client client, Consumer<String> commands) {}

    private final ActorSystem<?> system;
    private final Desk desk;
    private final String root;
    private String host = "";

    private Web(ActorSystem<?> system, Desk desk) {
        this.system = system;
        this.desk = desk;
        byte[] token = new byte[16];
        new SecureRandom().nextBytes(token);
        this.root = "/" + HexFormat.of().formatHex(token) + "/";
    }

    /** Uses a free port and returns the URL of the page. */
    static String serve(ActorSystem<?> system, String address, Desk desk) {
        Web web = new Web(system, desk);
        ServerBinding binding = Http.get(system)
                .newServerAt(address, 0)
                .bind(web::answer)
                .toCompletableFuture()
                .join();
        web.host = address + ":" + binding.localAddress().getPort();
        return "http://" + web.host + web.root;
    }

    /** Shows a page in the browser of a desktop. */
    static void open(String url) {
        boolean mac = System.getProperty("os.name").startsWith("Mac");
        if (mac || System.getenv("DISPLAY") != null || System.getenv("WAYLAND_DISPLAY") != null) {
            try {
                new ProcessBuilder(mac ? "open" : "xdg-open", url)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
            } catch (IOException e) {
                // The URL is printed, too.
            }
        }
    }

    private CompletionStage<HttpResponse> answer(HttpRequest request) {
        String path = request.getUri().path();
        if (!path.startsWith(root) || !header(request, "Host").equals(Optional.of(host))) {
            request.discardEntityBytes(system);
            return done(text(404, "open the URL that the sandbox has printed"));
        }
        String name = path.substring(root.length());
        if (request.method().equals(HttpMethods.POST)) {
            return header(request, "Origin").equals(Optional.of("http://" + host))
                    ? request.entity()
                            .toStrict(MOST_MILLIS, MOST_BYTES, system)
                            .handle((body, tooLong) -> tooLong == null
                                    ? command(body.getData().utf8String())
                                    : text(413, "a command has at most " + MOST_BYTES + " bytes"))
                    : done(text(403, "only the page itself can send commands"));
        }
        request.discardEntityBytes(system);
        return done(name.equals("view.json") ? view(View.after(request)) : file(name));
    }

    private HttpResponse command(String line) {
        desk.commands().accept(line);
        return text(202, "");
    }

    private static HttpResponse file(String name) {
        return OWN_FILES.contains(name)
                ? Responses.file(Web.class, name)
                : Responses.file(name).orElseGet(() -> text(404, "not found"));
    }

    private HttpResponse view(long after) {
        JsonObject sandbox = new JsonObject();
        JsonObject stories = new JsonObject();
        Stream.of(Story.values()).forEach(story -> stories.addProperty(story.toString(), story.title()));
        sandbox.add("stories", stories);
        sandbox.addProperty("desired", desk.desired().getAsInt());
        sandbox.add("client", new Gson().toJsonTree(desk.client().recent()));
        JsonObject view = desk.view().apply(after).toJson();
        view.add("sandbox", sandbox);
        return HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, view.toString());
    }

    private static Optional<String> header(HttpRequest request, String name) {
        return request.getHeader(name).map(HttpHeader::value);
    }

    private static HttpResponse text(int status, String line) {
        return HttpResponse.create().withStatus(status).withEntity(ContentTypes.TEXT_PLAIN_UTF8, line + "\n");
    }

    private static CompletionStage<HttpResponse> done(HttpResponse response) {
        return CompletableFuture.completedFuture(response);
    }
}
