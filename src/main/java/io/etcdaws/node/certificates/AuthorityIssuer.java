package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.rules.certificates.CertificateAuthority;
import io.etcdaws.node.rules.certificates.ClientCredentials;
import io.etcdaws.node.rules.certificates.PemSection;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.ProblemIOException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Creates authorities, and the credentials that an authority gives to users of etcd. */
public record AuthorityIssuer(CertificateAuthority authority, Instant now) {
    /** So high that a token never becomes outdated when users or roles change. */
    private static final long AUTH_REVISION = (1L << 53) - 1;

    private record TokenHeader(String alg, String typ) {}

    private record TokenClaims(String username, long revision) {}

    public static CertificateAuthority newAuthority(Instant now) throws IOException {
        return new CertificateAuthority(
                CertificateAuthority.Format.SECTIONS,
                CertificateSigner.create("members", now),
                CertificateSigner.create("clients", now),
                new PemSection(X509Codec.newKey()));
    }

    /** Fails unless a node with these names and a client would get credentials that work. Returns warnings. */
    List<String> trial(String address, List<String> names) throws IOException {
        requireUnexpired();
        List<String> warnings = new CertificateSigner(authority.members(), now).trial(address, names);
        credentials("trial");
        return warnings;
    }

    /** Names the runbook for the generated authority. The signer reports the faults of a single one. */
    void requireUnexpired() throws IOException {
        if (authority.format() == CertificateAuthority.Format.SECTIONS) {
            TlsSourceReader.refuse(X509Codec.expiredOn(authority.members().text(), now)
                    .map(end -> ProblemText.unchanged("the authority expired on " + end)
                            .plus(". If this machine's clock is right, follow "
                                    + ManualPage.TLS.section("The authority has expired"))));
        }
    }

    public ClientCredentials credentials(String user) throws IOException {
        return credentials(user, Optional.empty());
    }

    /** The tokens never expire, but only a connection with a valid certificate can use them. */
    ClientCredentials credentials(String user, Optional<Duration> lifetime) throws IOException {
        requireUnexpired();
        CertificateSigner signer = new CertificateSigner(authority.clients(), now);
        String key = X509Codec.newKey();
        return new ClientCredentials(
                new PemSection(signer.signClient(key, Optional.of(user), lifetime) + key),
                new PemSection(authority.members().trusted()),
                new PemSection(signer.signClient(key, Optional.empty(), lifetime)),
                new PemSection(tokens(user)));
    }

    /** Returns a certificate and its key for etcd's JSON API. They only allow a connection, and give no rights. */
    String namelessCertificate(Optional<Duration> lifetime) throws IOException {
        requireUnexpired();
        String key = X509Codec.newKey();
        return new CertificateSigner(authority.clients(), now).signClient(key, Optional.empty(), lifetime) + key;
    }

    /**
     * A token authenticates a user to etcd's JSON API without a login, which would require quorum. There is a line for each key, because members
     * switch keys one at a time.
     */
    String tokens(String user) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (String key : authority.tokens().keys()) {
            lines.append(token(user, key)).append('\n');
        }
        return lines.toString();
    }

    private static String token(String user, String key) throws IOException {
        String text = encode(new TokenHeader("ES256", "JWT")) + "." + encode(new TokenClaims(user, AUTH_REVISION));
        try {
            Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
            signature.initSign(
                    X509Codec.key(key).orElseThrow(() -> new GeneralSecurityException("its key is unreadable")));
            signature.update(text.getBytes(StandardCharsets.UTF_8));
            return text + "." + encode(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new ProblemIOException(ProblemText.unchanged("cannot sign a token: " + e.getMessage()), e);
        }
    }

    private static String encode(Record part) {
        return encode(Json.line(part).getBytes(StandardCharsets.UTF_8));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
