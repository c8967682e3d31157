package io.etcdaws.sandbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.RawHttp;
import io.etcdaws.health.page.PageView;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class WebServerTest {
    private static final ActorTestKit KIT = ActorTestKit.create();

    private final List<String> commands = new ArrayList<>();
    private final PageView view = new SandboxView(new RestoreProgress()).view(List.of());
    private final WritingClient client = new WritingClient(KIT.system(), List::of, false);
    private final WebServer server = new WebServer(
            KIT.system(), _ -> view, () -> SandboxState.EMPTY, new RestoreProgress(), client, commands::add);
    private final URI page = URI.create(server.serve("127.0.0.1"));
    private final RawHttp http = new RawHttp(page);

    @AfterAll
    static void shutDown() {
        KIT.shutdownTestKit();
    }

    @Test
    void servesThePageAndTakesItsCommands() {
        for (String file : List.of("", "page.js", "page.css", "sandbox.js", "sandbox.css", "view.json")) {
            assertEquals(200, http.get(page.getPath() + file).status(), file);
        }
        assertEquals(202, post("add", "Origin: http://" + page.getAuthority()));
        assertEquals(413, post("a".repeat(2000), "Origin: http://" + page.getAuthority()));
        assertEquals(List.of("add"), commands);
    }

    @Test
    void refusesOtherWebsites() {
        assertEquals(404, http.get("/view.json").status(), "without the token");
        assertEquals(404, http.get(page.getPath(), "Host: website.example").status());
        assertEquals(403, post("add", "Origin: http://website.example"));
        assertEquals(403, post("add"), "no origin");
        assertEquals(List.of(), commands);
    }

    private int post(String command, String... headers) {
        return http.send("POST", page.getPath() + "command", command, headers).status();
    }
}
