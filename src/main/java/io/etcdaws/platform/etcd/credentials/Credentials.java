package io.etcdaws.platform.etcd.credentials;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The TLS and login data for etcd. Immutable, and unchanged as long as the files are, so that TLS sessions can be
 * resumed.
 *
 * @param tls the context for each port; empty for plain HTTP
 * @param tokens those that etcd accepts without a login, and so without quorum
 * @param warnings problems that do not stop etcd-aws, such as an expired certificate
 * @param expiries the expiry of all certificates in use
 */
public record Credentials(
        Map<Port, SSLContext> tls,
        boolean namesChecked,
        Optional<Login> login,
        List<String> tokens,
        List<String> warnings,
        List<Expiry> expiries) {
    /** The ports of etcd, which may have separate authorities. */
    public enum Port {
        CLIENT,
        PEER
    }

    public record Login(String username, String password) {
        @Override
        public String toString() {
            return username;
        }
    }

    /** When a certificate in a configured file expires. */
    public record Expiry(String file, Instant notAfter) {}

    public Credentials {
        tls = Map.copyOf(tls);
        tokens = List.copyOf(tokens);
        warnings = List.copyOf(warnings);
        expiries = List.copyOf(expiries);
    }

    /** Plain HTTP without a login. */
    public static Credentials none() {
        return withoutTls(Optional.empty(), List.of());
    }

    public static Credentials withoutTls(Optional<Login> login, List<String> tokens) {
        return new Credentials(Map.of(), true, login, tokens, List.of(), List.of());
    }

    /** When the certificate of the etcd at a host expires, if there is a TLS session with it. */
    public Optional<Instant> expiryAt(String host) {
        return expiryAt(host, Port.CLIENT).or(() -> expiryAt(host, Port.PEER));
    }

    private Optional<Instant> expiryAt(String host, Port kind) {
        return contextFor(kind).map(SSLContext::getClientSessionContext).stream()
                .flatMap(
                        sessions -> Collections.list(sessions.getIds()).stream().map(sessions::getSession))
                .filter(session -> session != null && host.equals(session.getPeerHost()))
                .flatMap(Credentials::certificate)
                .map(certificate -> certificate.getNotAfter().toInstant())
                .max(Comparator.naturalOrder());
    }

    private Optional<SSLContext> contextFor(Port kind) {
        return Optional.ofNullable(tls.get(kind));
    }

    private static Stream<X509Certificate> certificate(SSLSession session) {
        try {
            return Stream.of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException _) {
            return Stream.empty();
        }
    }

    /** Creates a TLS engine for one connection. Fails if no port uses TLS. */
    public SSLEngine engineFor(Port kind, String host, int port) {
        SSLEngine engine = contextFor(kind)
                .orElseThrow(() -> new IllegalStateException("no TLS context was made for plain HTTP"))
                .createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        // etcd's peer port does not answer over HTTP/2.
        parameters.setApplicationProtocols(new String[] {"http/1.1"});
        if (namesChecked) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        engine.setSSLParameters(parameters);
        return engine;
    }

    @Override
    public String toString() {
        return "credentials"; // no secrets
    }
}
