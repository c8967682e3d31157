package io.etcdaws.proxy;

import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.etcd.credentials.Pem;
import io.etcdaws.platform.etcd.credentials.Signatures;
import io.etcdaws.platform.files.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** The certificate and key of etcd-aws in one text, with which HAProxy checks the members. */
record HealthCheckCertificate(String pem, String fingerprint) {

    /** Empty if the members need none. Refuses files with which HAProxy would not start. */
    static Optional<HealthCheckCertificate> read(EtcdSettings etcd)
            throws IOException, CredentialsException, GeneralSecurityException {
        if (!etcd.clientScheme().equals("https")
                || etcd.tls().client().certFile().isEmpty()
                || etcd.tls().client().keyFile().isEmpty()) {
            return Optional.empty();
        }
        List<X509Certificate> chain = load(etcd.tls().client().certFile().get()).certificates();
        PrivateKey key = load(etcd.tls().client().keyFile().get()).privateKey();
        if (!Signatures.belongTogether(chain.getFirst(), key)) {
            throw new IOException(
                    "the key in " + etcd.tls().client().keyFile().get() + " does not belong to the certificate in "
                            + etcd.tls().client().certFile().get());
        }
        StringBuilder pem = new StringBuilder();
        for (X509Certificate certificate : chain) {
            pem.append(Pem.write("CERTIFICATE", certificate.getEncoded()));
        }
        byte[] fingerprint =
                MessageDigest.getInstance("SHA-1").digest(chain.getFirst().getEncoded());
        return Optional.of(new HealthCheckCertificate(
                pem + Pem.write("PRIVATE KEY", key.getEncoded()), HexFormat.of().formatHex(fingerprint)));
    }

    private static Pem load(Path file) throws IOException {
        return new Pem(file, TextFile.read(file, Pem.LARGEST_FILE_BYTES));
    }

    @Override
    public String toString() {
        return fingerprint;
    }
}
