package io.etcdaws.platform.etcd.credentials;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;

/** Signs with any kind of key that etcd accepts. */
public final class Signatures {
    private Signatures() {}

    /** Checks with a signature, for any kind of key. */
    public static boolean belongTogether(X509Certificate certificate, PrivateKey key) {
        // Verifying with the certificate itself would require a key usage.
        return belongTogether(certificate.getPublicKey(), key);
    }

    public static boolean belongTogether(PublicKey verifying, PrivateKey key) {
        try {
            Signature signer = Signature.getInstance(algorithmFor(key));
            byte[] sample = {1, 2, 3};
            signer.initSign(key);
            signer.update(sample);
            byte[] signature = signer.sign();
            signer.initVerify(verifying);
            signer.update(sample);
            return signer.verify(signature);
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    public static String algorithmFor(PrivateKey key) {
        return switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key instanceof EdECKey edwards ? edwards.getParams().getName() : key.getAlgorithm();
        };
    }
}
