package io.etcdaws.it.node;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.it.Tools;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.certificates.CompanyAuthority;
import io.etcdaws.node.certificates.LocalEtcdClient;
import io.etcdaws.node.certificates.TestNode;
import io.etcdaws.node.certificates.commands.NodeCommands;
import io.etcdaws.node.rules.certificates.PemSection;
import io.etcdaws.node.rules.certificates.PkiFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets a real etcd and etcdctl judge the authorities of operators. */
@Tag("status")
final class CompanyAuthorityIT {
    private final NodeCommands commands;
    private final TestNode node;
    private final Process etcd;

    /** The node has an intermediate authority with name constraints, and does not know the root. */
    CompanyAuthorityIT(@TempDir Path root) throws IOException {
        commands = new NodeCommands(root);
        node = commands.node;
        node.certify("root", "", CompanyAuthority.PLAIN.extensions);
        node.certify("authority", "root", CompanyAuthority.PERMITS_ALL_NAMES.extensions);
        commands.setUp("--tls-authority", TestNode.AUTHORITY, "--tls-name", CompanyAuthority.NAME);
        commands.run("renew");
        node.write(TestNode.CLIENT, commands.run("client kube"));
        String peer = "http://127.0.0.1:" + ScriptedServer.refusingPort();
        etcd = new ProcessBuilder(
                        Tools.Etcd.CURRENT.binary("etcd"),
                        "--data-dir=" + node.machine.path("/var/lib/etcd"),
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer,
                        "--listen-client-urls=https://" + commands.etcd,
                        "--advertise-client-urls=https://" + commands.etcd,
                        "--client-cert-auth",
                        "--trusted-ca-file=" + node.path(PkiFile.CA),
                        "--cert-file=" + node.path(PkiFile.NODE),
                        "--key-file=" + node.path(PkiFile.NODE_KEY))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    @AfterEach
    void stop() {
        etcd.destroyForcibly().onExit().join();
    }

    private ProgramRunner.Result readTrusting(String authority) throws IOException {
        Path client = node.machine.path(TestNode.CLIENT);
        node.write("/root/trusted.pem", new PemSection(node.read("/root/" + authority + ".pem")).trusted());
        return new io.etcdaws.node.ChildProcessRunner(Map.of())
                .run(
                        Tools.Etcd.CURRENT.binary("etcdctl"),
                        "--endpoints=https://" + commands.etcd,
                        "--cacert=" + node.machine.path("/root/trusted.pem"),
                        "--cert=" + client,
                        "--key=" + client,
                        "--command-timeout=1s",
                        "get",
                        "a");
    }

    private void awaitVerdict(String authority, boolean works) {
        await(authority)
                .until(
                        () -> readTrusting(authority),
                        result -> works ? result.succeeded() : result.errors().contains("x509:"));
    }

    @Test
    void aClientThatTrustsOnlyTheRootNeedsTheChainAndARenewalAddsIt() throws IOException {
        awaitVerdict("root", true);
        awaitVerdict("authority", true);
        assertTrue(LocalEtcdClient.versions(node.machine, commands.etcd, true).contains("etcdcluster"));

        node.write(
                PkiFile.NODE.path(),
                new PemSection(node.read(PkiFile.NODE.path())).certificates().getFirst());
        awaitVerdict("root", false);
        commands.run("refresh");
        awaitVerdict("root", true);
    }

    @Test
    void etcdctlRefusesTheSameAuthoritiesAsEtcdAws() throws IOException {
        awaitVerdict("root", true);
        for (CompanyAuthority kind : CompanyAuthority.values()) {
            node.certify(kind.name(), "", kind.extensions);
            PemSection leaf = node.certify(
                    "leaf",
                    kind.name(),
                    "subjectAltName=IP:10.0.0.1,IP:127.0.0.1,DNS:localhost,DNS:" + CompanyAuthority.NAME);
            node.write(PkiFile.NODE.path(), leaf.trusted());
            node.write(PkiFile.NODE_KEY.path(), leaf.keys().getFirst());
            awaitVerdict(kind.name(), kind.refusal.isEmpty());
        }
    }
}
