package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.setup.FakeHost;
import io.etcdaws.released.EachRelease;
import io.etcdaws.released.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** Opens the files of a node on which a release has overridden etcd's unit, and has copied a key. */
class ReleasedOverrideTest {
    @ParameterizedTest
    @EachRelease(since = "0.6.0")
    void aLaterSetupKeepsTheOverrideAndTheCopy(Release release, @TempDir Path directory) throws IOException {
        Path stored = release.files().resolve("node/overriding");
        SetupFixture setup = newInstance(directory);
        FakeHost host = setup.host;
        host.write("/data/member/snap/db", "data");
        List<Path> files;
        try (Stream<Path> all = Files.walk(stored)) {
            files = all.filter(Files::isRegularFile).toList();
        }
        for (Path file : files) {
            host.write(onNode(stored, file), Files.readString(file));
        }

        setup.succeeds("--again");

        for (Path file : files) {
            assertEquals(
                    settingsIn(Files.readString(file)),
                    settingsIn(host.read(onNode(stored, file))),
                    onNode(stored, file));
        }
        assertTrue(
                host.calls("systemctl -q enable").toString().contains("etcd-aws-copies.service etcd-aws-copies.timer"));
    }

    /** Its image has a key, and a unit that ignores the peers file. */
    static SetupFixture newInstance(Path directory) throws IOException {
        SetupFixture setup = new SetupFixture(directory);
        FakeHost host = setup.host;
        host.write("/usr/bin/etcd", "");
        host.write("/usr/lib/systemd/system/etcd.service", "ExecStart=/usr/bin/etcd --config-file /etc/etcd.yml");
        host.write("/etc/ssl/key.pem", "a sample of a key\n");
        return setup;
    }

    private static String onNode(Path stored, Path file) {
        return "/" + stored.relativize(file);
    }

    private static List<String> settingsIn(String text) {
        return text.lines().filter(line -> !line.startsWith("#")).toList();
    }
}
