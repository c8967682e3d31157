package io.etcdaws.it;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A certificate authority, made with openssl, and a certificate that identifies servers and clients. */
final class Certificates {
    private final Path directory;

    /** Creates the certificates in this directory, for servers at these addresses. */
    Certificates(Path directory, Stream<String> addresses) throws IOException {
        this.directory = directory;
        String names = addresses.map(address -> ",IP:" + address).collect(Collectors.joining());
        Files.writeString(
                directory.resolve("node.ext"),
                "basicConstraints=CA:FALSE\nkeyUsage=critical,digitalSignature\nextendedKeyUsage=serverAuth,clientAuth\n"
                        + "subjectAltName=DNS:localhost" + names + "\n");
        openssl("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=lab"
                + " -keyout ca.key -out ca.pem");
        // The old form of an EC key, "BEGIN EC PRIVATE KEY", which many etcd set-ups have.
        openssl("ecparam -name prime256v1 -genkey -noout -out node.key");
        openssl("req -new -key node.key -subj /CN=node -out node.csr");
        openssl("x509 -req -in node.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days 2 -extfile node.ext"
                + " -out node.pem");
    }

    private void openssl(String arguments) {
        Processes.run(directory, "openssl " + arguments);
    }

    /** Configures mutual TLS for a node's etcd and etcd-aws. */
    void protect(LabNode node) {
        Path authority = directory.resolve("ca.pem");
        Path certificate = directory.resolve("node.pem");
        Path key = directory.resolve("node.key");
        node.withTls(
                List.of(
                        "--client-cert-auth",
                        "--trusted-ca-file=" + authority,
                        "--cert-file=" + certificate,
                        "--key-file=" + key,
                        "--peer-client-cert-auth",
                        "--peer-trusted-ca-file=" + authority,
                        "--peer-cert-file=" + certificate,
                        "--peer-key-file=" + key),
                "--cacert " + authority + " --cert " + certificate + " --key " + key);
    }
}
