package io.etcdaws.node.certificates;

import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.etcd.credentials.Pem;
import io.etcdaws.platform.etcd.credentials.Signatures;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks that an operator's keys and certificates are complete, and that each key fits its certificate or its public key. */
final class KeyFileCheck {
    private static final Pattern PUBLIC_KEY = Pattern.compile("-----BEGIN PUBLIC KEY-----([^-]*)-----END");

    private KeyFileCheck() {}

    /** The files have the names of {@link KeyCopies#namedIn}. */
    static void requireUsable(Map<String, Pem> files) throws CredentialsException {
        for (Map.Entry<String, Pem> named : files.entrySet()) {
            String name = named.getKey();
            Pem file = named.getValue();
            if (file.text().isEmpty()) {
                throw new CredentialsException("the file " + file + " is empty");
            }
            if (name.endsWith("_CA_FILE")) {
                requireOnlyCertificates(file);
            }
            Pem key = files.get(name.replaceFirst("_CERT_FILE$", "_KEY_FILE"));
            if (name.endsWith("_CERT_FILE")
                    && key != null
                    && !Signatures.belongTogether(file.certificates().getFirst(), key.privateKey())) {
                throw new CredentialsException("the key in " + key + " does not belong to the certificate in " + file);
            }
        }
        Pem signing = files.get(KeyCopies.TOKEN_PRIVATE_KEY);
        Pem verifying = files.get(KeyCopies.TOKEN_PUBLIC_KEY);
        if (signing != null && verifying != null && !arePair(signing.privateKey(), verifying)) {
            throw new CredentialsException(
                    "the key in " + signing + " does not belong to the public key in " + verifying);
        }
    }

    /** etcd reads each block of such a file as a certificate. */
    private static void requireOnlyCertificates(Pem authorities) throws CredentialsException {
        if (authorities.text().contains("PRIVATE KEY-----")) {
            throw new CredentialsException(
                    "the file " + authorities + " must have only certificates, but it has a key");
        }
        authorities.certificates();
    }

    private static boolean arePair(PrivateKey key, Pem verifying) throws CredentialsException {
        Matcher block = PUBLIC_KEY.matcher(verifying.text());
        if (!block.find()) {
            // Java cannot read the form of PKCS#1, which etcd also accepts.
            return verifying.text().contains("END RSA PUBLIC KEY")
                    || Signatures.belongTogether(verifying.certificates().getFirst(), key);
        }
        try {
            X509EncodedKeySpec encoded =
                    new X509EncodedKeySpec(Base64.getMimeDecoder().decode(block.group(1)));
            return Signatures.belongTogether(
                    KeyFactory.getInstance(key.getAlgorithm()).generatePublic(encoded), key);
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            return false;
        }
    }
}
