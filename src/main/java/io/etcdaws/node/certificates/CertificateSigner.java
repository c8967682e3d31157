package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.node.rules.certificates.CertificateRenewalRules;
import io.etcdaws.node.rules.certificates.PemSection;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.etcd.credentials.Pem;
import io.etcdaws.platform.etcd.credentials.Signatures;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Signs certificates with the first certificate and key in a section of an authority. Each is verified, and followed by its chain. */
final class CertificateSigner {
    static final String LOOPBACK = "127.0.0.1";

    private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(3650);
    private static final int SERIAL_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final PemSection section;
    private final X509Certificate certificate;
    private final PrivateKey key;
    private final Instant now;

    CertificateSigner(PemSection section, Instant now) throws IOException {
        if (!X509Codec.belongTogether(section.text(), section.text())) {
            throw new ProblemIOException(
                    ProblemText.unchanged("cannot sign a certificate: the authority has no key for its signer"));
        }
        this.section = section;
        this.certificate = X509Codec.certificate(section.text()).orElseThrow();
        this.key = X509Codec.key(section.text()).orElseThrow();
        this.now = now;
    }

    /** A new signer's certificate and key. The time in its name tells it from its predecessor in a TLS handshake. */
    static PemSection create(String purpose, Instant now) throws IOException {
        String key = X509Codec.newKey();
        X500Name name = name(Optional.of(purpose + " " + now.truncatedTo(ChronoUnit.SECONDS)));
        X509v3CertificateBuilder draft = draft(name, name, key, now, now.plus(AUTHORITY_LIFETIME))
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
        return new PemSection(sign(draft, X509Codec.key(key).orElseThrow()) + key);
    }

    /** It is also valid for a client, because etcd's gateway calls its own server. */
    String signNode(String nodeKey, Optional<String> commonName, String address, List<String> names)
            throws IOException {
        Stream<GeneralName> addresses =
                Stream.of(address, LOOPBACK).distinct().map(it -> new GeneralName(GeneralName.iPAddress, it));
        Stream<GeneralName> hosts = Stream.concat(Stream.of("localhost"), names.stream())
                .map(it -> new GeneralName(GeneralName.dNSName, it));
        GeneralNames all = new GeneralNames(Stream.concat(addresses, hosts).toArray(GeneralName[]::new));
        Instant end = now.plus(CertificateRenewalRules.nodeLifetime(RANDOM.nextInt()));
        return issue(draftLeaf(nodeKey, commonName, end, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth)
                .addExtension(Extension.subjectAlternativeName, false, all));
    }

    /** Without a lifetime, it is valid as long as this signer. */
    String signClient(String clientKey, Optional<String> user, Optional<Duration> lifetime) throws IOException {
        Instant last = certificate.getNotAfter().toInstant();
        if (lifetime.filter(it -> it.compareTo(Duration.between(now, last)) > 0).isPresent()) {
            throw new ProblemIOException(ProblemText.unchanged(
                    "the authority expires on " + last + ", so no certificate can be valid that long"));
        }
        Instant end = lifetime.map(now::plus).orElse(last);
        return issue(draftLeaf(clientKey, user, end, KeyPurposeId.id_kp_clientAuth));
    }

    /**
     * Issues a trial certificate for a node. Returns the faults of the authorities above this signer, which do not keep nodes from connecting.
     */
    List<String> trial(String address, List<String> names) throws IOException {
        CertificateVerifier trial = verification(signNode(X509Codec.newKey(), Optional.empty(), address, names));
        List<X509Certificate> chain = X509Codec.chain(section);
        List<String> warnings = new ArrayList<>();
        for (int i = 1; i < chain.size(); i++) {
            trial.faultOf(chain.get(i), i)
                    .ifPresent(fault -> warnings.add("clients that trust only the root cannot connect: " + fault));
        }
        return warnings;
    }

    private String issue(X509v3CertificateBuilder draft) throws IOException {
        String leaf = sign(draft, key);
        TlsSourceReader.refuse(verification(leaf)
                .faultOfSigner(certificate)
                .map(fault -> ProblemText.unchanged(fault)
                        .plus(". See " + ManualPage.TLS.section("What an authority needs"))));
        StringBuilder chain = new StringBuilder(leaf);
        for (X509Certificate intermediate : X509Codec.intermediates(section)) {
            try {
                chain.append(Pem.write("CERTIFICATE", intermediate.getEncoded()));
            } catch (GeneralSecurityException e) {
                throw new IOException("cannot encode a certificate: " + e.getMessage(), e);
            }
        }
        return chain.toString();
    }

    private CertificateVerifier verification(String leaf) {
        return new CertificateVerifier(X509Codec.certificate(leaf).orElseThrow(), now);
    }

    private X509v3CertificateBuilder draftLeaf(
            String leafKey, Optional<String> commonName, Instant end, KeyPurposeId... purposes) throws IOException {
        X500Name issuer =
                X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
        X509v3CertificateBuilder draft = draft(issuer, name(commonName), leafKey, now, end)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
        Optional<byte[]> extension = X509Codec.extension(certificate, Extension.subjectKeyIdentifier);
        if (extension.isPresent()) {
            byte[] id = SubjectKeyIdentifier.getInstance(extension.get()).getKeyIdentifier();
            draft.addExtension(Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(id));
        }
        return draft;
    }

    private static X509v3CertificateBuilder draft(
            X500Name issuer, X500Name subject, String subjectKey, Instant now, Instant end) throws IOException {
        Instant start = now.minus(CertificateRenewalRules.CLOCK_SKEW);
        SubjectPublicKeyInfo open = X509Codec.publicKey(subjectKey).orElseThrow();
        BigInteger serial = new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE);
        try {
            return new X509v3CertificateBuilder(issuer, serial, Date.from(start), Date.from(end), subject, open)
                    .addExtension(
                            Extension.subjectKeyIdentifier,
                            false,
                            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(open));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot sign a certificate: " + e.getMessage(), e);
        }
    }

    private static X500Name name(Optional<String> commonName) {
        X500NameBuilder name = new X500NameBuilder().addRDN(BCStyle.O, "etcd");
        commonName.ifPresent(it -> name.addRDN(BCStyle.CN, it));
        return name.build();
    }

    private static String sign(X509v3CertificateBuilder draft, PrivateKey key) throws IOException {
        try {
            return Pem.write(
                    "CERTIFICATE",
                    draft.build(new JcaContentSignerBuilder(Signatures.algorithmFor(key)).build(key))
                            .getEncoded());
        } catch (OperatorCreationException e) {
            throw new IOException("cannot sign a certificate: " + e.getMessage(), e);
        }
    }
}
