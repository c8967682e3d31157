package io.etcdaws.it;

import io.etcdaws.sandbox.aws.EmulatedInstance;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A certificate authority, and one certificate for all servers and clients of a group. */
public record Certificates(Path directory) {
    public static Certificates create(Path directory, LabGroup group) {
        return create(directory, group, "/CN=node");
    }

    /** With authentication, etcd's JSON gateway refuses a subject that has a common name. */
    public static Certificates create(Path directory, LabGroup group, String subject) {
        return create(directory, group, subject, "serverAuth,clientAuth");
    }

    public static Certificates create(Path directory, LabGroup group, String subject, String usages) {
        EmulatedInstance first = group.cloud().instances().getFirst();
        Processes.run("""
                cd %s
                echo basicConstraints=CA:FALSE keyUsage=critical,digitalSignature extendedKeyUsage=%s \
                    subjectAltName=DNS:localhost,$(seq -s , -f IP:%s%%g 254),$(seq -s , -f IP:%s%%g 20) | xargs -n 1 >node.ext
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 -subj /CN=lab -keyout ca.key -out ca.pem
                # The old form of an EC key, "BEGIN EC PRIVATE KEY", which many etcd set-ups have.
                openssl ecparam -name prime256v1 -genkey -noout -out node.key
                openssl req -new -key node.key -subj %s -out node.csr
                openssl x509 -req -in node.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days 365 -extfile node.ext -out node.pem
                """.formatted(
                        directory,
                        usages,
                        first.address().replaceFirst("\\d+$", ""),
                        first.ipv6Address().replaceFirst("\\d+$", ""),
                        subject));
        return new Certificates(directory);
    }

    /** Configures mutual TLS for a node's etcd and etcd-aws. */
    public void protect(LabNode node) {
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
        // On a busy machine, TLS handshakes take longer than the default. Each round would then begin them again.
        node.with("ETCD_AWS_ETCD_PROBE_TIMEOUT", "4s");
    }

    /** Gives the peer port of a protected node this authority instead. */
    public void protectPeerPort(LabNode node) {
        String authority = directory.resolve("ca.pem").toString();
        String certificate = directory.resolve("node.pem").toString();
        String key = directory.resolve("node.key").toString();
        node.withEtcdFlag("--peer-trusted-ca-file=" + authority)
                .withEtcdFlag("--peer-cert-file=" + certificate)
                .withEtcdFlag("--peer-key-file=" + key)
                .with("ETCD_AWS_ETCD_PEER_TLS_CA_FILE", authority)
                .with("ETCD_AWS_ETCD_PEER_TLS_CERT_FILE", certificate)
                .with("ETCD_AWS_ETCD_PEER_TLS_KEY_FILE", key);
    }
}
