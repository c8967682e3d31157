package io.etcdaws.sandbox;

import static io.etcdaws.health.page.PageResponses.text;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.etcdaws.health.page.PageResponses;
import io.etcdaws.health.page.PageView;
import io.etcdaws.sandbox.machine.SandboxMachine;
import java.io.IOException;
import java.net.URI;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Serves the web page of the sandbox on this machine only. Other websites cannot use it through the browser: they do not know the
 * token in its URL, and their requests have another host or origin.
 */
record WebServer(
        ActorSystem<?> system,
        LongFunction<PageView> views,
        Supplier<SandboxState> state,
        RestoreProgress restores,
        WritingClient client,
        Consumer<String> commands) {
    private static final long MOST_MILLIS = 5000;
    private static final int MOST_BYTES = 1000;
    private static final List<String> OWN_FILES = List.of("sandbox.js", "sandbox.css");

    /** Uses a free port and returns the URL of the page. */
    String serve(String address) {
        byte[] token = new byte[16];
        new SecureRandom().nextBytes(token);
        CompletableFuture<URI> page = new CompletableFuture<>();
        ServerBinding binding = Http.get(system)
                .newServerAt(address, 0)
                .bind((HttpRequest request) -> page.thenCompose(url -> answer(request, url)))
                .toCompletableFuture()
                .join();
        String host = address + ":" + binding.localAddress().getPort();
        page.complete(URI.create("http://" + host + "/" + HexFormat.of().formatHex(token) + "/"));
        return page.join().toString();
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
            } catch (IOException _) {
                // The URL is printed, too.
            }
        }
    }

    private CompletionStage<HttpResponse> answer(HttpRequest request, URI page) {
        String path = request.getUri().path();
        if (!path.startsWith(page.getPath()) || !header(request, "Host").equals(Optional.of(page.getAuthority()))) {
            request.discardEntityBytes(system);
            return completedFuture(text(404, "open the URL that the sandbox has printed"));
        }
        String name = path.substring(page.getPath().length());
        if (request.method().equals(HttpMethods.POST)) {
            return header(request, "Origin").equals(Optional.of("http://" + page.getAuthority()))
                    ? request.entity()
                            .toStrict(MOST_MILLIS, MOST_BYTES, system)
                            .handle((body, tooLong) -> tooLong == null
                                    ? command(body.getData().utf8String())
                                    : text(413, "a command has at most " + MOST_BYTES + " bytes"))
                    : completedFuture(text(403, "only the page itself can send commands"));
        }
        request.discardEntityBytes(system);
        return completedFuture(name.equals("view.json") ? view(PageView.after(request)) : file(name));
    }

    private HttpResponse command(String line) {
        commands.accept(line);
        return text(202, "");
    }

    private static HttpResponse file(String name) {
        return OWN_FILES.contains(name)
                ? PageResponses.file(WebServer.class, name)
                : PageResponses.file(name).orElseGet(() -> text(404, "not found"));
    }

    private HttpResponse view(long after) {
        JsonObject sandbox = new JsonObject();
        JsonObject stories = new JsonObject();
        Stream.of(GuidedScript.values()).forEach(script -> stories.addProperty(script.toString(), script.title()));
        sandbox.add("stories", stories);
        sandbox.addProperty("desired", state.get().desired());
        sandbox.add("isolated", idsOf(NodeState::isolated));
        sandbox.add("frozen", idsOf(node -> node.etcdIs(SandboxMachine.EtcdState.HANGS)));
        sandbox.addProperty("restoring", restores.running().isPresent());
        sandbox.add("client", new Gson().toJsonTree(client.recent()));
        JsonObject view = views.apply(after).toJson();
        view.add("sandbox", sandbox);
        return PageResponses.json(200, view.toString());
    }

    private JsonArray idsOf(Predicate<NodeState> wanted) {
        JsonArray ids = new JsonArray();
        state.get().nodes().stream()
                .filter(wanted)
                .forEach(node -> ids.add(node.instance().id()));
        return ids;
    }

    private static Optional<String> header(HttpRequest request, String name) {
        return request.getHeader(name).map(HttpHeader::value);
    }
}
