package io.etcdaws.etcd;

import io.etcdaws.cli.Defaults;
import io.etcdaws.etcd.EtcdSettings.ApiChoice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Settings for tests: plain HTTP without a login, unless a test changes them. */
final class SettingsBuilder {
    String scheme = "http";
    ApiChoice api = ApiChoice.AUTO;
    Optional<Path> ca = Optional.empty();
    Optional<Path> certificate = Optional.empty();
    Optional<Path> key = Optional.empty();
    Optional<Path> password = Optional.empty();
    boolean insecure;

    /** Long enough for a slow machine. */
    Duration timeout = Duration.ofSeconds(20);

    void useTls(Path folder, String caText, String certificateText, String keyText) throws IOException {
        scheme = "https";
        ca = Optional.of(Files.writeString(folder.resolve("ca.pem"), caText));
        certificate = Optional.of(Files.writeString(folder.resolve("cert.pem"), certificateText));
        key = Optional.of(Files.writeString(folder.resolve("key.pem"), keyText));
    }

    EtcdSettings build() {
        Optional<String> user = password.map(file -> "root");
        return Defaults.ETCD
                .with("clientScheme", scheme)
                .with("peerScheme", scheme)
                .with("api", api)
                .with("caFile", ca)
                .with("certFile", certificate)
                .with("keyFile", key)
                .with("insecureSkipVerify", insecure)
                .with("username", user)
                .with("passwordFile", password)
                .with("probeTimeout", timeout)
                .with("changeTimeout", timeout)
                .build();
    }
}
