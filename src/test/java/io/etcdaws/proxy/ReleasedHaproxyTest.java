package io.etcdaws.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.model.etcd.Address;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.proxy.rules.Destination;
import io.etcdaws.proxy.rules.HaproxyConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** An HAProxy that has started with the files of 75dae59c serves after an upgrade, until periodic mode restarts it. */
class ReleasedHaproxyTest {
    private static final Path STORED = Path.of("src/test/resources/released/75dae59c/stored/haproxy");

    /** The commands on HAProxy's socket use these names. */
    private static final Pattern NAMES = Pattern.compile("(?m)^ *(stats socket|backend|listen|server) \\S+| crt \\S+");

    private static final HaproxyConfig CONFIG = new HaproxyConfig(2379, 2379, true, true);

    @Test
    void restartsItForTheNewChecks() throws IOException {
        assertFalse(Files.readString(STORED.resolve(HaproxyConfig.FILE))
                .contains("description " + CONFIG.description() + "\n"));
    }

    /** The old HAProxy must follow the members as long as its new files cannot be written. */
    @Test
    void keepsTheNames() throws IOException {
        Destination member = new Destination("i-00000001", Address.parse("10.0.0.1"), Optional.empty());
        List<String> missing = new ArrayList<>(namesIn(Files.readString(STORED.resolve(HaproxyConfig.FILE))));

        missing.removeAll(namesIn(CONFIG.text(List.of(member))));

        assertEquals(List.of(), missing);
    }

    @Test
    void readsTheCertificateAndWritesTheSameText() throws Exception {
        Path file = STORED.resolve(HaproxyConfig.CERTIFICATE);
        Optional<CheckCertificate> certificate = CheckCertificate.read(Defaults.ETCD
                .with("clientScheme", "https")
                .with("certFile", Optional.of(file))
                .with("keyFile", Optional.of(file))
                .build());

        assertEquals(Optional.of(Files.readString(file)), certificate.map(CheckCertificate::pem));
    }

    private static List<String> namesIn(String config) {
        return NAMES.matcher(config).results().map(MatchResult::group).toList();
    }
}
