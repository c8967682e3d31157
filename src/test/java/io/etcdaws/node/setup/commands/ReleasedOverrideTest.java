package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.setup.FakeHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the files of a node on which a release has overridden etcd's unit, and has copied a key. */
class ReleasedOverrideTest {
    private static final Path RELEASED = Path.of("src/test/resources/released/3a0f840b/node/overriding");

    @Test
    void aLaterSetupKeepsTheOverrideAndTheCopy(@TempDir Path directory) throws IOException {
        SetupFixture setup = new SetupFixture(directory);
        FakeHost host = setup.host;
        host.write("/usr/bin/etcd", "");
        host.write("/usr/lib/systemd/system/etcd.service", "ExecStart=/usr/bin/etcd --config-file /etc/etcd.yml");
        host.write("/etc/ssl/key.pem", "a sample of a key\n");
        host.write("/data/member/snap/db", "data");
        List<Path> files;
        try (Stream<Path> all = Files.walk(RELEASED)) {
            files = all.filter(Files::isRegularFile).toList();
        }
        for (Path file : files) {
            host.write(onNode(file), Files.readString(file));
        }

        setup.succeeds("--again");

        for (Path file : files) {
            assertEquals(settingsIn(Files.readString(file)), settingsIn(host.read(onNode(file))), onNode(file));
        }
        assertTrue(
                host.calls("systemctl -q enable").toString().contains("etcd-aws-copies.service etcd-aws-copies.timer"));
    }

    private static String onNode(Path file) {
        return "/" + RELEASED.relativize(file);
    }

    private static List<String> settingsIn(String text) {
        return text.lines().filter(line -> !line.startsWith("#")).toList();
    }
}
