package io.etcdaws.platform.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.ScriptedServer;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class JdkHttpCallerTest {
    @AutoClose
    private final ScriptedServer server = ScriptedServer.start();

    @Test
    void aLineThatIsTooLongEndsTheRead() {
        server.on("GET /metrics", ScriptedServer.text("x".repeat(64 * 1024 + 1) + "\nneeded 1\n"));

        assertEquals(
                Optional.empty(),
                JdkHttpCaller.fetchLines(server.url() + "/metrics", line -> line.startsWith("needed"))
                        .join());
    }

    @Test
    void linesThatAreNotNeededDoNotCountForTheLimit() {
        server.on("GET /metrics", ScriptedServer.text(("x".repeat(1023) + "\n").repeat(9_000) + "needed 1\n"));
        String url = server.url() + "/metrics";

        assertEquals(Optional.empty(), JdkHttpCaller.fetch(url).join());
        assertEquals(
                Optional.of("needed 1\n"),
                JdkHttpCaller.fetchLines(url, line -> line.startsWith("needed")).join());
    }
}
