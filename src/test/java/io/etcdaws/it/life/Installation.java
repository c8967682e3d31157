package io.etcdaws.it.life;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.it.Certificates;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Procedure;
import io.etcdaws.it.Processes;
import io.etcdaws.it.S3Server;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.life.SetUp.Addresses;
import io.etcdaws.it.life.SetUp.Disks;
import io.etcdaws.it.life.SetUp.Login;
import io.etcdaws.it.life.SetUp.Store;
import io.etcdaws.it.life.SetUp.Tls;
import io.etcdaws.it.life.SetUp.Version;
import io.etcdaws.sandbox.aws.SubnetType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Configures the nodes of a group for a set-up, as the manual says, and knows how operators and applications then log in. */
final class Installation {
    private static final Procedure PASSWORDS = new Procedure(
            Path.of("docs/connect/tls.md"), Map.of("ROOT_PASSWORD", "for-root", "APP_PASSWORD", "for-app"));

    private final SetUp setUp;
    private final LabGroup group;
    private final Path directory;

    /** The options of etcdctl that log in, once authentication is on. */
    private volatile List<String> password = List.of();

    Installation(SetUp setUp, LabGroup group, Path directory) throws IOException {
        this.setUp = setUp;
        this.group = group;
        this.directory = directory;
        if (setUp.addresses() == Addresses.IPV6) {
            group.withIpv6(SubnetType.IPV6_ONLY);
        }
        if (setUp.store() == Store.S3) {
            S3Server.start();
        }
        // With authentication, etcd's gateway refuses a certificate that has a common name.
        Certificates.create(Files.createDirectory(authority("clients")), group, "/O=node");
        Certificates.create(Files.createDirectory(authority("peers")), group, "/O=peer");
    }

    private Path authority(String name) {
        return directory.resolve(name);
    }

    void configure(LabNode node) {
        node.withEtcd(
                switch (setUp.etcd()) {
                    case V3_5 -> Etcd.V3_5;
                    case V3_6 -> Etcd.V3_6;
                    case V3_7 -> Etcd.CURRENT;
                });
        if (setUp.addresses() == Addresses.IPV6) {
            node.listening("http", 4001, "http", 7001)
                    .with("ETCD_AWS_ETCD_CLIENT_PORT", "4001")
                    .with("ETCD_AWS_ETCD_PEER_PORT", "7001");
        }
        if (setUp.disks() == Disks.WAL_DIR) {
            Path disk = assertDoesNotThrow(
                    () -> Files.createDirectory(node.directory().resolve("log-disk")));
            node.withEtcdFlag("--wal-dir=" + disk.resolve("wal"))
                    .with("ETCD_AWS_ETCD_WAL_DIR", disk.resolve("wal").toString());
        }
        if (setUp.store() == Store.S3) {
            S3Server.use(node, bucketPart());
        } else {
            node.with("ETCD_AWS_SNAPSHOT_LOCATION", directory.resolve("store").toString());
        }
        if (setUp.login() == Login.PASSWORD) {
            PASSWORDS.run(node.withEtcdFlag("--bcrypt-cost=4"), "ETCD_AWS_ETCD_PASSWORD_FILE");
        }
        configureTls(node);
    }

    private void configureTls(LabNode node) {
        if (setUp.login() == Login.CERTIFICATES) {
            assertDoesNotThrow(() -> new GeneratedCertificates(directory).install(node.listeningWithTls()));
            if (setUp.addresses() == Addresses.IPV6) {
                // On one machine, an IPv6 connection comes from the address that it goes to, which the peer's
                // certificate lacks.
                String prefix = setUp.etcd() == Version.V3_5 ? "--experimental-" : "--";
                node.withEtcdFlag(prefix + "peer-skip-client-san-verification");
            }
        } else if (setUp.tls() != Tls.NONE) {
            new Certificates(authority("clients")).protect(node);
            if (setUp.tls() == Tls.PEER_AUTHORITY) {
                new Certificates(authority("peers")).protectPeerPort(node);
            }
        }
    }

    /** What doctor must report about this installation itself. Debian's etcd 3.5 lacks a later fix. */
    List<String> flaws() {
        return setUp.etcd() == Version.V3_5
                ? List.of("etcd 3.5 can corrupt its data while it is defragmented, so etcd-aws does not defragment it")
                : List.of();
    }

    SnapshotStore store() {
        return setUp.store() == Store.S3
                ? S3Server.store(bucketPart(), S3Server.URL)
                : new DirectoryStore(directory.resolve("store"));
    }

    private String bucketPart() {
        return "life-" + group.name();
    }

    /** Turns authentication on through a member, if the set-up has it. Returns how an application gets a token from a member. */
    Application.TokenSource turnLoginOn(LabNode member) {
        return switch (setUp.login()) {
            case NONE -> _ -> Optional.empty();
            case PASSWORD -> {
                PASSWORDS.run(member, "user add root");
                PASSWORDS.run(member, "auth enable");
                password = List.of("--user=root:for-root");
                Map<String, String> login = Map.of("name", "app", "password", "for-app");
                yield node -> EtcdGateway.ask(node, "auth/authenticate", login, Duration.ofSeconds(2))
                        .join()
                        .map(answer -> answer.get("token").getAsString());
            }
            case CERTIFICATES -> {
                String token = new GeneratedCertificates(directory).restrictClients(member);
                yield _ -> Optional.of(token);
            }
        };
    }

    /** Runs etcdctl as an administrator, at the member's real client URL. */
    Processes.Result etcdctl(LabNode member, String... arguments) {
        List<String> command = new ArrayList<>(List.of(Etcd.CURRENT.binary("etcdctl")));
        command.addAll(optionsOfEtcdctl(member));
        command.addAll(List.of(arguments));
        return Processes.start(member.directory(), "etcdctl-" + System.nanoTime(), Map.of(), command)
                .await(LabNode.LIMIT);
    }

    List<String> optionsOfEtcdctl(LabNode member) {
        List<String> options = new ArrayList<>(List.of("--endpoints=" + member.clientUrl()));
        if (setUp.login() == Login.CERTIFICATES) {
            options.addAll(GeneratedCertificates.ofAdministrator(member));
        } else if (setUp.tls() != Tls.NONE) {
            Path files = authority("clients");
            options.addAll(List.of(
                    "--cacert=" + files + "/ca.pem", "--cert=" + files + "/node.pem", "--key=" + files + "/node.key"));
        }
        options.addAll(password);
        return options;
    }
}
