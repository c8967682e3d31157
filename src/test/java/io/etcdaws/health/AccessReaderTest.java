package io.etcdaws.health;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.store.MemoryStore;
import io.etcdaws.health.rules.AccessChecks;
import io.etcdaws.health.rules.Diagnoses;
import io.etcdaws.health.rules.Diagnosis;
import io.etcdaws.health.rules.HealthCheckInput;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessReaderTest {
    @TempDir
    private Path directory;

    private static String doctor(AccessChecks.Facts access) {
        HealthCheckInput input = Diagnoses.input(Scene.running("a", "a leader"))
                .with(new HealthCheckInput.DoctorFacts(
                        Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(access), Optional.empty()));
        return DoctorCommand.report(Diagnosis.of(input)).text();
    }

    private String doctor(Map<String, String> variables) {
        return doctor(
                new AccessReader(Settings.load(Defaults.PERIODIC_MODE, variables), directory, _ -> new MemoryStore())
                        .read());
    }

    @Test
    void aClusterThatAnybodyCanReadIsNotOk() throws IOException {
        String open = doctor(Map.of());
        assertTrue(open.contains("warn  certificates: etcd asks for no certificate and no login"), open);
        assertFalse(open.contains("ok    certificates"), open);

        String token = Files.writeString(directory.resolve("token"), "token").toString();
        assertTrue(doctor(Map.of("ETCD_AWS_ETCD_TOKEN_FILE", token)).contains("warn  certificates: etcd uses no TLS"));
        assertTrue(doctor(Map.of("ETCD_AWS_ETCD_TOKEN_FILE", token, "ETCD_AWS_ETCD_CLIENT_SCHEME", "https"))
                .contains("ok    certificates"));
    }

    @Test
    void namesAnOpenRoleAndAPasswordButNeverShowsIt() throws IOException {
        assertTrue(doctor(Map.of()).contains("ok    access"));
        Files.writeString(directory.resolve("setup.options"), "");
        Path settings =
                Files.writeString(directory.resolve("etcd-aws.env"), "HTTPS_PROXY=http://me:hidden@proxy:3128\n");
        Files.setPosixFilePermissions(settings, PosixFilePermissions.fromString("rw-r--r--"));

        String open = doctor(Map.of());
        assertTrue(
                open.contains("can get the instance's role") && open.contains("can read a password in " + settings),
                open);
        assertFalse(open.contains("hidden"), open);
        Files.writeString(settings, "BROKEN='no end\n", StandardOpenOption.APPEND);
        assertTrue(doctor(Map.of()).contains("can read a password in " + settings));

        Files.writeString(directory.resolve("metadata.env"), "METADATA_USERS=root,etcd\n");
        Files.setPosixFilePermissions(settings, PosixFilePermissions.fromString("rw-r-----"));
        assertTrue(doctor(Map.of()).contains("ok    access"));
    }

    @Test
    void namesAnOpenBucket() {
        String said = doctor(new AccessChecks.Facts(
                true, false, false, List.of(), new ReadResult.Known<>("its files get no KMS key")));

        assertTrue(
                said.contains("warn  access: each role with ReadOnlyAccess can read the backup, because its files"),
                said);
    }
}
