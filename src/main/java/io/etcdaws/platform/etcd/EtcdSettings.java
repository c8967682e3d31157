package io.etcdaws.platform.etcd;

import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.tag.TlsStage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings for connections to etcd. {@code application.conf} explains them, and {@code config} has checked them. */
public record EtcdSettings(
        String clientScheme,
        String peerScheme,
        Optional<TlsStage> tlsStage,
        int clientPort,
        Optional<Integer> clientHttpPort,
        int peerPort,
        ApiChoice api,
        Tls tls,
        Login login,
        Timeouts timeouts) {
    public enum ApiChoice {
        /** v3 if the member supports it, otherwise v2. */
        AUTO,
        V3,
        V2
    }

    /** The trusted certificates, and the certificate of etcd-aws with its key. */
    public record TlsFiles(Optional<Path> caFile, Optional<Path> certFile, Optional<Path> keyFile) {
        public List<Path> all() {
            return Stream.of(caFile, certFile, keyFile)
                    .flatMap(Optional::stream)
                    .toList();
        }
    }

    /** The files for the client port, and those that {@code etcd.peer-tls} names. */
    public record Tls(TlsFiles client, TlsFiles peer, boolean insecureSkipVerify) {
        /** The files of the client port take the place of those that {@code etcd.peer-tls} does not name. */
        public TlsFiles filesForPeerPort() {
            return new TlsFiles(
                    peer.caFile().or(client::caFile),
                    peer.certFile().or(client::certFile),
                    peer.keyFile().or(client::keyFile));
        }
    }

    public record Login(Optional<String> username, Optional<Path> passwordFile, Optional<Path> tokenFile) {}

    public record Timeouts(Duration probe, Duration change) {}

    public EtcdEndpoint endpoint(HostAddress address) {
        return new EtcdEndpoint(
                address,
                clientScheme + "://" + address.inUrl() + ":" + clientPort,
                peerScheme + "://" + address.inUrl() + ":" + peerPort);
    }

    /** Where a member answers HTTP. Members advertise their client port, even if it serves only gRPC. */
    public String httpUrlOf(EtcdEndpoint member) {
        // On the way to TLS, a member also advertises a plain URL, which must not get this node's token.
        String url = tlsStage.isPresent() && clientScheme.equals("https")
                ? member.clientUrl().replaceFirst("^http:", "https:")
                : member.clientUrl();
        return clientHttpPort
                .map(port -> url.replaceFirst(":" + clientPort + "$", ":" + port))
                .orElse(url);
    }

    public boolean usesTls() {
        return clientScheme.equals("https")
                || peerScheme.equals("https")
                || tlsStage.equals(Optional.of(TlsStage.TRUST));
    }
}
