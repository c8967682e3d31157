package io.etcdaws.platform.etcd.credentials;

import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.EtcdSettings.TlsFiles;
import io.etcdaws.platform.etcd.credentials.Credentials.Expiry;
import io.etcdaws.platform.etcd.credentials.Credentials.Port;
import io.etcdaws.platform.http.TrustManagers;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Creates the TLS contexts from PEM files. */
final class TlsContextFactory {
    /** The extended key usages clientAuth and anyExtendedKeyUsage. */
    private static final Set<String> FOR_CLIENTS = Set.of("1.3.6.1.5.5.7.3.2", "2.5.29.37.0");

    private final Map<Path, String> content;
    private final Set<String> warnings = new LinkedHashSet<>();
    private final Set<Expiry> expiries = new LinkedHashSet<>();

    TlsContextFactory(Map<Path, String> content) {
        this.content = content;
    }

    Credentials credentials(EtcdSettings settings, Optional<Credentials.Login> login, List<String> tokens)
            throws CredentialsException {
        boolean verifies = !settings.tls().insecureSkipVerify();
        SSLContext client = context(settings.tls().client(), verifies);
        SSLContext peer =
                settings.tls().filesForPeerPort().equals(settings.tls().client())
                        ? client
                        : context(settings.tls().filesForPeerPort(), verifies);
        return new Credentials(
                Map.of(Port.CLIENT, client, Port.PEER, peer),
                verifies,
                login,
                tokens,
                List.copyOf(warnings),
                List.copyOf(expiries));
    }

    private SSLContext context(TlsFiles files, boolean verifies) throws CredentialsException {
        Optional<Path> certFile = files.certFile();
        Optional<Path> keyFile = files.keyFile();
        KeyManager[] keyManagers = certFile.isPresent() && keyFile.isPresent()
                ? new KeyManager[] {identity(certFile.get(), keyFile.get())}
                : new KeyManager[0];
        TrustManager[] trustManagers = {verifies ? trust(files.caFile()) : new TrustEverything()};
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keyManagers, trustManagers, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new CredentialsException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }

    private TrustManager trust(Optional<Path> caFile) throws CredentialsException {
        String source = caFile.map(Path::toString).orElse("Java's trust store, which is used without etcd.tls.ca-file");
        try {
            return new ExplainingTrustManager(
                    caFile.isEmpty() ? TrustManagers.ofJava() : TrustManagers.trusting(authoritiesIn(caFile.get())),
                    source);
        } catch (GeneralSecurityException | IOException e) {
            throw new CredentialsException(
                    "cannot use the certificates in " + source + " as a trust store: " + e.getMessage(), e);
        }
    }

    private List<X509Certificate> authoritiesIn(Path file) throws CredentialsException {
        List<X509Certificate> authorities = certificates(file);
        authorities.forEach(it -> warnUnlessValid(file, it));
        return authorities;
    }

    private KeyManager identity(Path certFile, Path keyFile) throws CredentialsException {
        List<X509Certificate> chain = certificates(certFile);
        PrivateKey key = pem(keyFile).privateKey();
        List<X509Certificate> owned =
                chain.stream().filter(it -> Signatures.belongTogether(it, key)).toList();
        if (owned.isEmpty()) {
            throw new CredentialsException("the key in " + keyFile + " does not belong to the certificate in "
                    + certFile + " (" + subjectOf(chain.getFirst()) + ")");
        }
        if (!owned.contains(chain.getFirst())) {
            throw new CredentialsException("the first certificate in " + certFile
                    + " must be the client certificate, followed by its intermediates; it belongs to "
                    + subjectOf(chain.getFirst()));
        }
        warnUnlessValid(certFile, chain.getFirst());
        warnUnlessForClients(certFile, chain.getFirst());
        return new ClientKeyManager(chain, key);
    }

    private List<X509Certificate> certificates(Path file) throws CredentialsException {
        List<X509Certificate> found = pem(file).certificates();
        found.forEach(
                it -> expiries.add(new Expiry(file.toString(), it.getNotAfter().toInstant())));
        return found;
    }

    private Pem pem(Path file) {
        return new Pem(file, content.getOrDefault(file, ""));
    }

    private void warnUnlessValid(Path file, X509Certificate certificate) {
        String name = "the certificate of " + subjectOf(certificate) + " in " + file;
        Instant from = certificate.getNotBefore().toInstant();
        Instant until = certificate.getNotAfter().toInstant();
        if (until.isBefore(Threads.wallClock())) {
            warnings.add(name + " expired on " + until);
        } else if (from.isAfter(Threads.wallClock())) {
            warnings.add(name + " is not valid before " + from);
        }
    }

    /** etcd often closes such a connection without a reason. */
    private void warnUnlessForClients(Path file, X509Certificate certificate) {
        try {
            List<String> usages = certificate.getExtendedKeyUsage();
            if (usages != null && Collections.disjoint(usages, FOR_CLIENTS)) {
                warnings.add(
                        "the certificate in " + file
                                + " lacks the extended key usage clientAuth, so an etcd that checks its clients refuses it. Issue it again with that usage");
            }
        } catch (GeneralSecurityException _) {
            warnings.add("the extended key usage of the certificate in " + file + " cannot be read");
        }
    }

    private static String subjectOf(X509Certificate certificate) {
        return "'" + certificate.getSubjectX500Principal().getName() + "'";
    }

    /** Accepts any certificate, as curl -k does. */
    private static final class TrustEverything extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
