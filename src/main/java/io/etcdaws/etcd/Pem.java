package io.etcdaws.etcd;

import io.etcdaws.files.LimitedFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A PEM file as openssl and cfssl write it, with several blocks and comments. */
public record Pem(Path file, String text) {
    /** Also for files with a password or token. */
    public static final int LARGEST_FILE_BYTES = 4 * LimitedFile.MIB;

    private record Block(String label, String body) {}

    // RFC 7468. Text between the blocks is skipped.
    private static final Pattern BOUNDARY = Pattern.compile("-----(BEGIN|END) ([A-Z0-9 ]+)-----");

    private static final byte[] VERSION_ZERO = HexFormat.of().parseHex("020100");
    private static final byte[] OID_RSA_AND_NULL = HexFormat.of().parseHex("06092a864886f70d0101010500");
    private static final byte[] OID_EC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private static final int DER_SEQUENCE = 0x30;
    private static final int DER_OCTET_STRING = 0x04;
    private static final int DER_OBJECT_IDENTIFIER = 0x06;
    private static final int DER_CURVE_OF_KEY = 0xa0;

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
            case "RSA PRIVATE KEY" -> decode(pkcs8(element(DER_SEQUENCE, OID_RSA_AND_NULL), der), "RSA");
            case "EC PRIVATE KEY" -> decode(pkcs8(element(DER_SEQUENCE, OID_EC, curveOf(der, curve)), der), "EC");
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

    /** Wraps an older form into PKCS#8. */
    private static byte[] pkcs8(byte[] algorithm, byte[] key) {
        return element(DER_SEQUENCE, VERSION_ZERO, algorithm, element(DER_OCTET_STRING, key));
    }

    /** The curve, from the key or from the parameters block before it. */
    private byte[] curveOf(byte[] sec1, byte[] parameters) throws CredentialsException {
        try {
            ByteBuffer fields =
                    ByteBuffer.wrap(readContent(ByteBuffer.wrap(sec1).position(1)));
            while (fields.hasRemaining()) {
                int tag = fields.get() & 0xff;
                byte[] content = readContent(fields);
                if (tag == DER_CURVE_OF_KEY && isNamedCurve(content)) {
                    return content;
                }
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw invalid("an incomplete private key");
        }
        if (!isNamedCurve(parameters)) {
            throw invalid("an EC private key without its curve");
        }
        return parameters;
    }

    private static boolean isNamedCurve(byte[] der) {
        return der.length > 0 && der[0] == DER_OBJECT_IDENTIFIER;
    }

    /** Reads the length and the content of an element. A long length begins with the number of its bytes. */
    private static byte[] readContent(ByteBuffer der) {
        int first = der.get() & 0xff;
        return read(der, first < 0x80 ? first : new BigInteger(1, read(der, first & 0x7f)).intValue());
    }

    private static byte[] read(ByteBuffer der, int count) {
        byte[] bytes = new byte[Objects.checkIndex(count, der.remaining() + 1)];
        der.get(bytes);
        return bytes;
    }

    private static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < 0x80) {
            out.write(length);
        } else {
            int octets = (Integer.SIZE - Integer.numberOfLeadingZeros(length) + 7) / 8;
            out.write(0x80 | octets);
            out.write(ByteBuffer.allocate(Integer.BYTES).putInt(length).array(), Integer.BYTES - octets, octets);
        }
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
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
