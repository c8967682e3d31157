package io.etcdaws.platform.etcd.credentials;

import io.etcdaws.platform.files.SizeLimitedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;

/** A PEM file as openssl and cfssl write it, with several blocks and comments. */
public record Pem(Path file, String text) {
    /** Also for files with a password or token. */
    public static final int LARGEST_FILE_BYTES = 4 * SizeLimitedReader.MIB;

    private record Block(String label, String body) {}

    // RFC 7468. Text between the blocks is skipped.
    private static final Pattern BOUNDARY = Pattern.compile("-----(BEGIN|END) ([A-Z0-9 ]+)-----");

    // The library's constants would create hundreds of other identifiers.
    private static final String RSA = "1.2.840.113549.1.1.1";
    private static final String EC = "1.2.840.10045.2.1";

    /** At least one. */
    public List<X509Certificate> certificates() throws CredentialsException {
        List<X509Certificate> found = new ArrayList<>();
        for (Block block : blocks()) {
            if (block.label().equals("CERTIFICATE") || block.label().equals("X509 CERTIFICATE")) {
                found.add(certificate(block));
            }
        }
        if (found.isEmpty()) {
            throw missing("certificate");
        }
        return List.copyOf(found);
    }

    /** Reads PKCS#8, PKCS#1 or SEC1. */
    public PrivateKey privateKey() throws CredentialsException {
        byte[] curve = {};
        for (Block block : blocks()) {
            boolean key = block.label().endsWith("PRIVATE KEY");
            if (block.label().equals("ENCRYPTED PRIVATE KEY")
                    || (key && block.body().contains("ENCRYPTED"))) {
                throw invalid("an encrypted private key, which is not supported. Decrypt it: openssl pkey -in FILE"
                        + " -out PLAIN");
            }
            if (block.label().equals("EC PARAMETERS")) {
                curve = der(block);
            }
            if (key) {
                return privateKey(block, curve);
            }
        }
        throw missing("private key");
    }

    private PrivateKey privateKey(Block block, byte[] curve) throws CredentialsException {
        byte[] der = der(block);
        return switch (block.label()) {
            case "PRIVATE KEY" -> decode(der, "EC", "RSA", "EdDSA");
            case "RSA PRIVATE KEY" -> decode(pkcs8(der, true, curve), "RSA");
            case "EC PRIVATE KEY" -> decode(pkcs8(der, false, curve), "EC");
            default ->
                throw invalid("a key of the kind '" + block.label()
                        + "', which is not supported. Use PKCS#8, PKCS#1 (RSA) or SEC1 (EC)");
        };
    }

    private PrivateKey decode(byte[] pkcs8, String... algorithms) throws CredentialsException {
        String why = "";
        for (String algorithm : algorithms) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (GeneralSecurityException e) {
                why = e.getMessage();
            }
        }
        throw invalid("an unreadable private key: " + why);
    }

    /** Wraps PKCS#1 or SEC1 into PKCS#8, the only form that the JDK reads. */
    private byte[] pkcs8(byte[] der, boolean isRsa, byte[] parameters) throws CredentialsException {
        try {
            ASN1Sequence key = ASN1Sequence.getInstance(der);
            AlgorithmIdentifier algorithm = isRsa
                    ? new AlgorithmIdentifier(new ASN1ObjectIdentifier(RSA), DERNull.INSTANCE)
                    : new AlgorithmIdentifier(new ASN1ObjectIdentifier(EC), curveOf(key, parameters));
            return new PrivateKeyInfo(algorithm, key).getEncoded();
        } catch (IOException | RuntimeException e) {
            throw invalid("an incomplete private key");
        }
    }

    /** The curve, from the key or from the parameters block before it. */
    private ASN1ObjectIdentifier curveOf(ASN1Sequence sec1, byte[] parameters)
            throws CredentialsException, IOException {
        if (ECPrivateKey.getInstance(sec1).getParametersObject() instanceof ASN1ObjectIdentifier own) {
            return own;
        }
        if (ASN1Primitive.fromByteArray(parameters) instanceof ASN1ObjectIdentifier named) {
            return named;
        }
        throw invalid("an EC private key without its curve");
    }

    private X509Certificate certificate(Block block) throws CredentialsException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der(block)));
        } catch (CertificateException e) {
            throw invalid("an unreadable certificate: " + e.getMessage());
        }
    }

    private byte[] der(Block block) throws CredentialsException {
        try {
            return Base64.getMimeDecoder().decode(block.body());
        } catch (IllegalArgumentException e) {
            throw invalid("a block '" + block.label() + "' that is not base64");
        }
    }

    /** A block without its first or last line is refused, because it was probably cut off by mistake. */
    private List<Block> blocks() throws CredentialsException {
        List<Block> blocks = new ArrayList<>();
        Matcher boundary = BOUNDARY.matcher(text);
        while (boundary.find()) {
            String label = boundary.group(2);
            int start = boundary.end();
            if (!boundary.group(1).equals("BEGIN")
                    || !boundary.find()
                    || !boundary.group().equals("-----END " + label + "-----")) {
                throw invalid("an incomplete block '" + label + "' at line "
                        + text.substring(0, start).lines().count());
            }
            blocks.add(new Block(label, text.substring(start, boundary.start())));
        }
        return blocks;
    }

    private CredentialsException missing(String what) throws CredentialsException {
        List<String> labels = blocks().stream().map(Block::label).toList();
        return invalid("no PEM " + what + (labels.isEmpty() ? "" : ", only " + String.join(", ", labels)));
    }

    private CredentialsException invalid(String content) {
        return new CredentialsException("the file " + file + " contains " + content);
    }

    @Override
    public String toString() {
        return file.toString(); // no secrets
    }
}
