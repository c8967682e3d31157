package io.etcdaws.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.proxy.rules.HaproxyConfig;
import io.etcdaws.proxy.rules.ProxyDestination;
import io.etcdaws.released.EachRelease;
import io.etcdaws.released.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;

/** An HAProxy that has started with the files of a release serves after an upgrade, until periodic mode restarts it. */
@ParameterizedClass
@EachRelease(since = "0.3.0", rows = "haproxy")
class ReleasedHaproxyTest {
    /** The commands on HAProxy's socket use these names. */
    private static final Pattern NAMES = Pattern.compile("(?m)^ *(stats socket|backend|listen|server) \\S+| crt \\S+");

    private static final HaproxyConfig CONFIG = new HaproxyConfig(2379, 2379, true, true);

    private final Path stored;
    private final String present;

    ReleasedHaproxyTest(Release release, String network) {
        this.stored = release.files().resolve("stored/haproxy");
        this.present = CONFIG.text(List.of(
                new ProxyDestination("i-00000001", HostAddress.parse(network + 1), Optional.empty()),
                new ProxyDestination("i-00000002", HostAddress.parse(network + 2), Optional.empty())));
    }

    @Test
    void restartsItExactlyIfTheConfigurationHasChanged() throws IOException {
        String released = Files.readString(stored.resolve(HaproxyConfig.FILE));

        assertEquals(released.equals(present), released.contains("description " + CONFIG.description() + "\n"));
    }

    /** The old HAProxy must follow the members as long as its new files cannot be written. */
    @Test
    void keepsTheNames() throws IOException {
        List<String> missing = new ArrayList<>(namesIn(Files.readString(stored.resolve(HaproxyConfig.FILE))));

        missing.removeAll(namesIn(present));

        assertEquals(List.of(), missing);
    }

    @Test
    void readsTheCertificateAndWritesTheSameText() throws Exception {
        Path file = stored.resolve(HaproxyConfig.CERTIFICATE);
        Optional<HealthCheckCertificate> certificate = HealthCheckCertificate.read(Defaults.ETCD
                .with("clientScheme", "https")
                .with("tls.client.certFile", Optional.of(file))
                .with("tls.client.keyFile", Optional.of(file))
                .build());

        assertEquals(Optional.of(Files.readString(file)), certificate.map(HealthCheckCertificate::pem));
    }

    private static List<String> namesIn(String config) {
        return NAMES.matcher(config).results().map(MatchResult::group).toList();
    }
}
