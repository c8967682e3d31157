package io.etcdaws.platform.etcd.credentials;

import io.etcdaws.platform.files.SizeLimitedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/** A PEM file as openssl and cfssl write it, with several blocks and comments. */
public record Pem(Path file, String text) {
    /** Also for files with a password or token. */
    public static final int LARGEST_FILE_BYTES = 4 * SizeLimitedReader.MIB;

    private record Block(String label, String body) {}

    // RFC 7468. Text between the blocks is skipped.
    private static final Pattern BOUNDARY = Pattern.compile("-----(BEGIN|END) ([A-Z0-9 ]+)-----");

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
        for (Block block : blocks()) {
            boolean key = block.label().endsWith("PRIVATE KEY");
            if (block.label().equals("ENCRYPTED PRIVATE KEY")
                    || (key && block.body().contains("ENCRYPTED"))) {
                throw invalid("an encrypted private key, which is not supported. Decrypt it: openssl pkey -in FILE"
                        + " -out PLAIN");
            }
            if (key) {
                return privateKey(block);
            }
        }
        throw missing("private key");
    }

    private PrivateKey privateKey(Block block) throws CredentialsException {
        if (!block.label().matches("(RSA |EC )?PRIVATE KEY")) {
            throw invalid("a key of the kind '" + block.label()
                    + "', which is not supported. Use PKCS#8, PKCS#1 (RSA) or SEC1 (EC)");
        }
        try (PEMParser parser = new PEMParser(new StringReader(write(block.label(), der(block))))) {
            Object key = parser.readObject();
            return new JcaPEMKeyConverter()
                    .getPrivateKey(key instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : (PrivateKeyInfo) key);
        } catch (IOException | RuntimeException _) {
            throw invalid("a private key that is incomplete, or of an unsupported type");
        }
    }

    /** Returns one block, such as a {@code CERTIFICATE}. */
    public static String write(String label, byte[] der) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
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
        } catch (IllegalArgumentException _) {
            throw invalid("a block '" + block.label() + "' that is not base64");
        }
    }

    /** A block without its first or last line is refused, because it was probably cut off by mistake. Bouncy Castle would skip it. */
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
