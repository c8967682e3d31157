package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.S3Server;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The S3 server of the tests does not announce an expiration, so a relay adds the header as S3's reference shows it. */
@Tag("snapshots")
class ExpiringBucketIT extends RecordingTest {
    private static final String OK = "HTTP/1.1 200 OK\r\n";
    private static final String EXPIRATION =
            "x-amz-expiration: expiry-date=\"Fri, 23 Dec 2039 00:00:00 GMT\", rule-id=\"tidy-up\"\r\n";
    private static final String RULE = "the lifecycle rule 'tidy-up' deletes the files";
    private static final URI SERVER = URI.create(S3Server.URL);

    @AutoClose
    private ServerSocket relay;

    private volatile boolean expires = true;

    @BeforeEach
    void startRelay() throws IOException {
        S3Server.start();
        relay = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.startVirtualThread(this::acceptAll);
    }

    private void acceptAll() {
        try {
            while (true) {
                Socket client = relay.accept();
                Socket server = new Socket(SERVER.getHost(), SERVER.getPort());
                Thread.startVirtualThread(() -> copy(client, server, UnaryOperator.identity()));
                Thread.startVirtualThread(() ->
                        copy(server, client, answer -> expires ? answer.replace(OK, OK + EXPIRATION) : answer));
            }
        } catch (IOException _) {
            // The test has ended.
        }
    }

    private static void copy(Socket from, Socket to, UnaryOperator<String> change) {
        try (InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream()) {
            byte[] part = new byte[65_536];
            for (int length = in.read(part); length > 0; length = in.read(part)) {
                out.write(change.apply(new String(part, 0, length, StandardCharsets.ISO_8859_1))
                        .getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException _) {
            // One side has closed its connection.
        }
    }

    @Test
    void theBackupFailsUntilTheRuleIsCorrected() {
        LabNode node = S3Server.use(backedUp(groupOf(1).serving().node(0)), "expiring")
                .with("ETCD_AWS_SNAPSHOT_ENDPOINT", "http://127.0.0.1:" + relay.getLocalPort());
        new KeyClient(node).write("key", "value");

        awaitSaid(periodicMode(node), "backups are failing, because " + RULE);
        Processes.Result named = node.run("snapshot", "save", "--name", "kept");

        assertEquals(ExitCode.REFUSED.code(), named.exitCode(), named::toString);
        assertSays(named.toString(), "the snapshot is saved, but " + RULE, "noncurrent versions");
        assertSays(node.run("status").stdout(), RULE);
        assertSays(node.run("doctor").stdout(), RULE);
        node.run("snapshot", "save").succeeded();

        expires = false;

        assertFalse(node.run("doctor").stdout().contains("lifecycle rule"));
        node.run("snapshot", "save", "--name", "later").succeeded();
        assertSays(node.run("snapshot", "list").succeeded(), "named kept", "named later");
    }
}
