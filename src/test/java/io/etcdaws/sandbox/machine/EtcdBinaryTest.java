package io.etcdaws.sandbox.machine;

import static io.etcdaws.sandbox.Fixtures.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdBinaryTest {
    @TempDir
    private Path directory;

    private Path bin;

    @BeforeEach
    void makeDirectory() throws IOException {
        bin = Files.createDirectory(directory.resolve("bin"));
    }

    @Test
    void findsItOnThePathOrAtTheGivenLocation() throws Exception {
        Path etcd = etcdThatSays("etcd Version: 3.5.16");
        EtcdBinary expected = new EtcdBinary(etcd, "3.5.16");
        assertEquals(expected, EtcdBinary.find(Optional.empty(), "/nowhere:" + bin));
        assertEquals(expected, EtcdBinary.find(Optional.of(etcd), ""));
        assertEquals(expected, EtcdBinary.find(Optional.of(bin), ""));
        assertEquals(expected, EtcdBinary.find(Optional.of(directory), ""));
    }

    @Test
    void saysHowToGetOne() {
        String message = refused(Optional.empty());
        assertTrue(message.startsWith("found no etcd on the PATH. Get one, 3.4 or newer:"), message);
        assertTrue(
                message.contains("apt-get install etcd-server etcd-client") && message.contains("--etcd PATH"),
                message);
        assertTrue(refused(Optional.of(directory)).startsWith("there is no etcd at " + directory), message);
    }

    @Test
    void refusesWhatIsTooOldOrNoEtcd() throws Exception {
        Path etcd = etcdThatSays("etcd Version: 3.3.25");
        assertTrue(refused(Optional.of(bin)).startsWith(etcd + " is 3.3.25, which is too old"));
        etcdThatSays("hello");
        assertTrue(refused(Optional.of(bin)).startsWith(etcd + " does not report an etcd version, but 'hello'"));
    }

    @Test
    void saysThatItsClientIsMissing() throws Exception {
        Path etcd = etcdThatSays("etcd Version: 3.5.16");
        EtcdBinary found = EtcdBinary.find(Optional.of(bin), "");
        assertTrue(failure(found::etcdctl).startsWith("the etcd at " + etcd + " has no etcdctl beside it. Get one"));
        assertEquals(Files.copy(etcd, bin.resolve("etcdctl")), found.etcdctl());
    }

    private static String refused(Optional<Path> given) {
        return failure(() -> EtcdBinary.find(given, "/nowhere"));
    }

    private Path etcdThatSays(String words) throws IOException {
        Path script = Files.writeString(bin.resolve("etcd"), "#!/bin/sh\necho '" + words + "'\n");
        return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
