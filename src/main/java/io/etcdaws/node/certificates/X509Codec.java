package io.etcdaws.node.certificates;

import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.node.rules.certificates.CertificateDetails;
import io.etcdaws.node.rules.certificates.PemSection;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.etcd.credentials.Pem;
import io.etcdaws.platform.etcd.credentials.Signatures;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.asn1.pkcs.RSAPublicKey;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/** Reads certificates and keys in PEM, and creates keys. What cannot be read counts as missing. */
public final class X509Codec {
    private static final int KEY_BITS = 256;

    private X509Codec() {}

    /** In the form of {@code openssl ecparam -genkey}. */
    public static String newKey() throws IOException {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair pair = generator.generateKeyPair();
            SubjectPublicKeyInfo open =
                    SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded());
            BigInteger secret = ((java.security.interfaces.ECPrivateKey) pair.getPrivate()).getS();
            ECPrivateKey key = new ECPrivateKey(
                    KEY_BITS,
                    secret,
                    open.getPublicKeyData(),
                    open.getAlgorithm().getParameters());
            return Pem.write("EC PRIVATE KEY", key.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IOException("this Java cannot create a key: " + e.getMessage(), e);
        }
    }

    static List<X509Certificate> certificates(String text) {
        try {
            return new Pem(Path.of(""), text).certificates();
        } catch (CredentialsException _) {
            return List.of();
        }
    }

    /** The first one. */
    static Optional<X509Certificate> certificate(String text) {
        return certificates(text).stream().findFirst();
    }

    /** The first one. */
    public static Optional<PrivateKey> key(String text) {
        try {
            return Optional.of(new Pem(Path.of(""), text).privateKey());
        } catch (CredentialsException _) {
            return Optional.empty();
        }
    }

    /** The public half of the first key, if that contains it. */
    static Optional<SubjectPublicKeyInfo> publicKey(String text) throws IOException {
        Optional<PrivateKey> key = key(text);
        if (key.isEmpty()) {
            return Optional.empty();
        }
        PrivateKeyInfo info = PrivateKeyInfo.getInstance(key.get().getEncoded());
        if (key.get().getAlgorithm().equals("RSA")) {
            RSAPrivateKey rsa = RSAPrivateKey.getInstance(info.parsePrivateKey());
            return Optional.of(new SubjectPublicKeyInfo(
                    info.getPrivateKeyAlgorithm(), new RSAPublicKey(rsa.getModulus(), rsa.getPublicExponent())));
        }
        ASN1BitString point = key.get().getAlgorithm().equals("EC")
                ? ECPrivateKey.getInstance(info.parsePrivateKey()).getPublicKey()
                : info.getPublicKeyData();
        return Optional.ofNullable(point)
                .map(it -> new SubjectPublicKeyInfo(info.getPrivateKeyAlgorithm(), it.getBytes()));
    }

    /** Whether the first key belongs to the first certificate. */
    static boolean belongTogether(String certificate, String key) {
        return certificate(certificate)
                .flatMap(first -> key(key).map(it -> Signatures.belongTogether(first, it)))
                .orElse(false);
    }

    static boolean shareKey(String certificates, String others) {
        List<PublicKey> keys =
                certificates(others).stream().map(X509Certificate::getPublicKey).toList();
        return certificates(certificates).stream().anyMatch(it -> keys.contains(it.getPublicKey()));
    }

    static Set<String> subjects(String certificates) {
        return certificates(certificates).stream()
                .map(it -> it.getSubjectX500Principal().getName())
                .collect(Collectors.toSet());
    }

    /** Whether the first signer of this section has signed it. */
    static boolean isSigned(X509Certificate certificate, PemSection signers) {
        return certificate(signers.text())
                .filter(signer -> hasSigned(signer, certificate))
                .isPresent();
    }

    /** When the first certificate has expired, if it has. */
    static Optional<Instant> expiredOn(String certificates, Instant now) {
        return certificate(certificates).map(it -> it.getNotAfter().toInstant()).filter(now::isAfter);
    }

    private static boolean hasSigned(X509Certificate signer, X509Certificate certificate) {
        if (!signer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(signer.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /** The first signer of a section, then the authority that has signed it, and so on, as far as the section has them. */
    static List<X509Certificate> chain(PemSection signers) {
        List<X509Certificate> all = certificates(signers.text());
        List<X509Certificate> chain = new ArrayList<>();
        Optional<X509Certificate> next = all.stream().findFirst();
        while (next.isPresent() && !chain.contains(next.get())) {
            X509Certificate last = next.get();
            chain.add(last);
            next = all.stream().filter(it -> hasSigned(it, last)).findFirst();
        }
        return chain;
    }

    /** What must follow a certificate, for those who trust only the root. */
    static List<X509Certificate> intermediates(PemSection signers) {
        return chain(signers).stream().filter(it -> !hasSigned(it, it)).toList();
    }

    static Optional<byte[]> extension(X509Certificate certificate, ASN1ObjectIdentifier id) {
        return Optional.ofNullable(certificate.getExtensionValue(id.getId()))
                .map(it -> ASN1OctetString.getInstance(it).getOctets());
    }

    /** What the first certificate says. */
    static Optional<CertificateDetails> inspect(String certificate, String key, PemSection signers) {
        return certificate(certificate)
                .map(first -> new CertificateDetails(
                        isSigned(first, signers),
                        belongTogether(certificate, key),
                        certificates(certificate).containsAll(intermediates(signers)),
                        first.getNotBefore().toInstant(),
                        first.getNotAfter().toInstant(),
                        names(first, GeneralName.iPAddress)
                                .map(HostAddress::parse)
                                .collect(Collectors.toSet()),
                        names(first, GeneralName.dNSName)
                                .map(name -> name.toLowerCase(Locale.ROOT))
                                .collect(Collectors.toSet())));
    }

    private static Stream<String> names(X509Certificate certificate, int kind) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> name.get(0).equals(kind))
                    .map(name -> String.valueOf(name.get(1)));
        } catch (CertificateParsingException _) {
            return Stream.empty();
        }
    }
}
