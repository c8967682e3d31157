package io.etcdaws.it.backup;

import static io.etcdaws.it.RestoringTest.awaitTag;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.it.Certificates;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools.Etcd;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Saves, records and restores under the ways to configure etcd's ports, TLS and login that {@code ClusterLifeIT} lacks. */
@Tag("restore-advice")
class BackupConfigurationsIT extends RecordingTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ports by old variables",
                "HTTP port",
                "TLS for clients",
                "TLS for clients, unverified",
                "TLS for peers",
                "TLS by curl options, HTTP port, password, authentication",
                "TLS for clients, TLS for peers, client certificates, token, authentication",
                "password"
            })
    void savesRecordsAndRestores(String configuration) throws IOException, GeneralSecurityException {
        LabGroup group = groupOf(1, Etcd.CURRENT, "--bcrypt-cost=4");
        Certificates.create(directory, group, "/O=node");
        Files.writeString(directory.resolve("secret"), "secret");
        Files.writeString(directory.resolve("token"), token("secret"));
        List<String> ways = List.of(configuration.split(", "));
        LabNode lost = configure(group.node(0), ways);
        group.serving();
        etcdctl(lost, "put /saved yes");
        String login = ways.contains("authentication") ? " --user root:secret" : "";
        if (!login.isEmpty()) {
            Stream.of("user add root:secret", "user grant-role root root", "auth enable")
                    .forEach(it -> etcdctl(lost, it));
        }

        Processes.Running program = periodicMode(lost);
        awaitSaid(program, RECORDING);
        String lease = etcdctl(lost, "lease grant 3000" + login).split(" ", -1)[1];
        etcdctl(lost, "put /recorded yes --lease " + lease + login);
        SnapshotRepository store = SnapshotRepository.of(new DirectoryStore(directory.resolve("store")), group.name());
        awaitSaved(store.changesOf(store.list().getFirst().cluster()), 3);
        awaitTag(group);
        kill(program);
        assertSays(lost.run("history", "/recorded").succeeded(), "revision 3");
        LabNode next = configure(loseAll(group), ways);

        assertSays(restoreOn(next), "Replayed 1 recorded revisions", "test restore has passed");
        assertEquals("/recorded\nyes\n/saved\nyes\n", etcdctl(next, "get --prefix /" + login));
        assertSays(etcdctl(next, "lease timetolive " + lease + login), "TTL(3000s)");
    }

    private LabNode configure(LabNode node, List<String> ways) {
        backedUp(node)
                .with("ETCD_AWS_ETCD_PROBE_TIMEOUT", "4s")
                .listening(
                        ways.contains("TLS for clients") ? "https" : "http",
                        2379,
                        ways.contains("TLS for peers") ? "https" : "http",
                        2380);
        ways.forEach(way -> configure(node, way));
        return node;
    }

    private void configure(LabNode node, String way) {
        switch (way) {
            case "ports by old variables" ->
                node.listening("http", 4001, "http", 7001)
                        .with("ETCD_CLIENT_PORT", "4001")
                        .with("ETCD_SERVER_PORT", "7001");
            case "HTTP port" ->
                node.withEtcdFlag("--listen-client-http-urls=" + node.peerUrl().replace(":2380", ":2381"))
                        .with("ETCD_AWS_ETCD_CLIENT_HTTP_PORT", "2381");
            case "TLS for clients" -> withCertificate(node, "--").with("ETCD_AWS_ETCD_CLIENT_SCHEME", "https");
            case "TLS for peers" -> withCertificate(node, "--peer-").with("ETCD_AWS_ETCD_PEER_SCHEME", "https");
            case "TLS by curl options" -> new Certificates(directory).protect(node);
            case "unverified" ->
                node.without("ETCD_AWS_ETCD_TLS_CA_FILE").with("ETCD_AWS_ETCD_TLS_INSECURE_SKIP_VERIFY", "true");
            case "client certificates" -> {
                Stream.of("--", "--peer-")
                        .forEach(side -> node.withEtcdFlag(side + "client-cert-auth")
                                .withEtcdFlag(side + "trusted-ca-file=" + file("ca.pem")));
                node.with("ETCD_AWS_ETCD_TLS_CERT_FILE", file("node.pem"))
                        .with("ETCD_AWS_ETCD_TLS_KEY_FILE", file("node.key"));
            }
            case "password" ->
                node.with("ETCD_AWS_ETCD_USERNAME", "root").with("ETCD_AWS_ETCD_PASSWORD_FILE", file("secret"));
            case "token" ->
                node.withEtcdFlag("--auth-token=jwt,sign-method=HS256,priv-key=" + file("secret"))
                        .with("ETCD_AWS_ETCD_TOKEN_FILE", file("token"));
            default -> assertEquals("authentication", way, "only this is a part of etcd's data");
        }
    }

    private LabNode withCertificate(LabNode node, String side) {
        return node.withEtcdFlag(side + "cert-file=" + file("node.pem"))
                .withEtcdFlag(side + "key-file=" + file("node.key"))
                .with("ETCD_AWS_ETCD_TLS_CA_FILE", file("ca.pem"));
    }

    private String file(String name) {
        return directory.resolve(name).toString();
    }
}
