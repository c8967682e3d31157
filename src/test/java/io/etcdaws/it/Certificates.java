package io.etcdaws.it;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A certificate authority, made with openssl, and a certificate that identifies servers and clients. */
final class Certificates {
    private final Path directory;

    /** Creates the certificates in this directory, for all addresses in this node's network. */
    Certificates(Path directory, LabNode node) {
        this.directory = directory;
        Processes.run("""
                cd %s
                echo basicConstraints=CA:FALSE keyUsage=critical,digitalSignature extendedKeyUsage=serverAuth,clientAuth \
                    subjectAltName=DNS:localhost,$(seq -s , -f IP:%s%%g 254) | xargs -n 1 >node.ext
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=lab -keyout ca.key -out ca.pem
                # The old form of an EC key, "BEGIN EC PRIVATE KEY", which many etcd set-ups have.
                openssl ecparam -name prime256v1 -genkey -noout -out node.key
                openssl req -new -key node.key -subj /CN=node -out node.csr
                openssl x509 -req -in node.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days 2 -extfile node.ext -out node.pem
                """.formatted(directory, node.address().replaceFirst("\\d+$", "")));
    }

    /** Configures mutual TLS for a node's etcd and etcd-aws. */
    void protect(LabNode node) {
        Path authority = directory.resolve("ca.pem");
        Path certificate = directory.resolve("node.pem");
        Path key = directory.resolve("node.key");
        List<String> flags = Stream.of(
                        "client-cert-auth",
                        "trusted-ca-file=" + authority,
                        "cert-file=" + certificate,
                        "key-file=" + key)
                .flatMap(flag -> Stream.of("--" + flag, "--peer-" + flag))
                .toList();
        node.withTls(flags, "--cacert " + authority + " --cert " + certificate + " --key " + key);
    }
}
