package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.node.setup.FakeHost;
import io.etcdaws.released.CapturedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Captures what a takeover writes, on its member and on a new instance. */
class TakeOverCapture {
    private static final String KEY = "/etc/ssl/key.pem";

    @Test
    void takesOverAMemberWithAKey(@TempDir Path directory) throws IOException {
        ForeignMember member = new ForeignMember(directory, "etcd3.service");
        FakeHost host = member.host;
        member.hasFlags("--key-file " + KEY);
        host.write(KEY, "a sample of a key\n");
        host.write(KEY + ".2", "a sample of another key\n");
        Map<String, String> before = host.files();
        AtomicBoolean hasStarted = new AtomicBoolean();
        host.fault = answer -> command -> {
            if (command.contains("start") && command.contains("etcd.service") && !hasStarted.getAndSet(true)) {
                captureNewFiles(host, before, "taking-over");
            }
            return answer.to(command);
        };
        member.setup.succeeds("--take-over");
        assertTrue(hasStarted.get(), host.calls::toString);

        SetupFixture next = ReleasedOverrideTest.newInstance(Files.createDirectory(directory.resolve("next")));
        // Only root can read the key.
        next.host.prints("id --user etcd", "4711");
        next.host.exits("setpriv --reuid=etcd --regid=etcd --init-groups --no-new-privs test -r", 1);
        Map<String, String> image = next.host.files();
        next.succeeds(member.optionsForNewInstances());
        captureNewFiles(next.host, image, "overriding");

        host.write("/proc/7/environ", "ETCD_KEY_FILE=" + KeyCopies.copyOf(KEY) + "\0");
        member.setup.succeeds("--again --etcd-set ETCD_KEY_FILE=" + KEY + ".2");
        assertFalse(host.read(KeyCopies.UNUSED).isEmpty());
        captureNewFiles(host, before, "replacing-key");
    }

    private static void captureNewFiles(FakeHost host, Map<String, String> before, String name) throws IOException {
        for (String file : host.files().keySet()) {
            Path path = host.machine.path("/" + file);
            if (file.matches("(etc|data)/.*")
                    && !before.containsKey(file)
                    && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                CapturedFiles.copy(path, "node/" + name + "/" + file);
            }
        }
    }
}
