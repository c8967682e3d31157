package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.released.EachRelease;
import io.etcdaws.released.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** Opens the files of a member whose key a release has replaced, while etcd still ran with the old one. */
class ReleasedUnusedKeyTest {
    private static final String OLD = KeyCopies.copyOf("/etc/ssl/key.pem");
    private static final String NEW = KeyCopies.copyOf("/etc/ssl/key.pem.2");

    @ParameterizedTest
    @EachRelease(since = "0.7.0")
    void theOldCopyIsDeletedOnceEtcdRunsWithTheNewKey(Release release, @TempDir Path directory) throws IOException {
        ForeignMember member = new ForeignMember(directory, "etcd3.service");
        Path stored = release.files().resolve("node/replacing-key");
        try (Stream<Path> all = Files.walk(stored)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                member.host.write("/" + stored.relativize(file), Files.readString(file));
            }
        }
        member.host.write("/etc/ssl/key.pem.2", "a sample of another key\n");
        member.link("/usr/local/bin/etcd", member.host.machine.path("/opt/etcd/etcd"));
        member.enabled.add("etcd.service");
        member.boot();

        member.host.write("/proc/7/environ", "ETCD_KEY_FILE=" + OLD + "\0");
        member.setup.succeeds("--again");
        assertTrue(member.has(OLD));

        member.host.write("/proc/7/environ", "ETCD_KEY_FILE=" + NEW + "\0");
        member.setup.succeeds("--again");
        assertFalse(member.has(OLD) || member.has(KeyCopies.UNUSED));
        assertEquals("a sample of another key\n", member.host.read(NEW));
    }
}
