package io.etcdaws.platform.etcd.client;

import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.etcd.EtcdSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Settings for tests: plain HTTP without a login, unless a test changes them. */
public final class SettingsBuilder {
    /** Long enough for a slow machine. */
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private Defaults<EtcdSettings> settings =
            Defaults.ETCD.with("timeouts.probe", TIMEOUT).with("timeouts.change", TIMEOUT);

    public SettingsBuilder set(String name, Object value) {
        settings = settings.with(name, value);
        return this;
    }

    public void useTls(Path folder, String ca, String certificate, String key) throws IOException {
        set("clientScheme", "https");
        set("tls.client.caFile", Optional.of(Files.writeString(folder.resolve("ca.pem"), ca)));
        set("tls.client.certFile", Optional.of(Files.writeString(folder.resolve("cert.pem"), certificate)));
        set("tls.client.keyFile", Optional.of(Files.writeString(folder.resolve("key.pem"), key)));
    }

    public EtcdSettings build() {
        return settings.build();
    }
}
