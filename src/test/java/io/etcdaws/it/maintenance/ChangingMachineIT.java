package io.etcdaws.it.maintenance;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.FaultyStore;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools;
import io.etcdaws.it.recovery.RecoveringGroup;
import io.etcdaws.platform.etcd.credentials.PemFixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What periodic mode has found at its start changes while it runs. */
@Tag("recovery")
class ChangingMachineIT extends RecordingTest {
    private Path java() {
        return directory.resolve("java");
    }

    private Path jar() {
        return directory.resolve("etcd-aws.jar");
    }

    private Path location() {
        return directory.resolve("store");
    }

    /** The copy has no links, so that no test can change the Java of this machine. */
    @BeforeEach
    void copyJava() throws IOException {
        Files.createDirectory(java());
        Processes.run("cd " + Tools.required("lab.java.home")
                + " && find -L bin conf lib release -type f ! -name src.zip -exec cp -Lp --parents -t " + java()
                + " {} +");
    }

    private LabNode onCopy(LabNode node) {
        return backedUp(node)
                .launchedWith("ETCD_AWS_JAVA_HOME", java())
                .with("ETCD_AWS_METADATA_TIMEOUT", "20s")
                .with("ETCD_AWS_RECONCILE_INTERVAL", "2s")
                .with("ETCD_AWS_MANAGEMENT_ADDRESS", node.address() + ":2378");
    }

    /** The helper of another version exits at once. */
    private void updateJava() throws IOException {
        Files.copy(Path.of("/bin/false"), java().resolve("lib/jspawnhelper"), StandardCopyOption.REPLACE_EXISTING);
    }

    private static String status(LabNode node) {
        return EtcdGateway.management(node, "/status").map(it -> it.body()).orElse("");
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what).ignoreExceptions().until(condition);
    }

    @Test
    void oneProcessGoesOnAfterItsJavaItsRoleAndItsStoreHaveChanged() throws Exception {
        LabGroup group = groupOf(1).serving();
        LabNode node = onCopy(group.node(0));
        Files.createFile(location());
        Processes.Running program = periodicMode(node);
        awaitSaid(program, "the job 'snapshot' has failed");

        updateJava();
        Processes.run("rm " + location() + " && mkdir -p " + location() + " && mount -t tmpfs -o size=4m tmpfs "
                + location());
        try {
            await(
                    "a drill",
                    () -> store(group).drillNotes().lastDrilled().isPresent() || hasSaid(program, "(condition drill_"));
            assertTrue(store(group).drillNotes().lastDrilled().isPresent(), () -> status(node));

            changeRole(group);
            fillStore(group, program);
            assertTrue(program.process().isAlive());
        } finally {
            kill(program);
            Processes.run("umount --lazy " + location());
        }
    }

    private static void changeRole(LabGroup group) {
        LabNode node = group.node(0);
        group.aws().changeRole(node.id());
        long before = group.aws().requests().getOrDefault("DescribeAutoScalingGroups", 0L);

        Awaitility.await("calls with the new key")
                .failFast(() -> status(node).split("does not accept the credentials", -1).length > 3)
                .until(() -> group.aws().requests().getOrDefault("DescribeAutoScalingGroups", 0L) > before + 1);
    }

    private void fillStore(LabGroup group, Processes.Running program) throws IOException {
        for (int week = 10; week > 0; week--) {
            Instant at = Instant.now().minus(Duration.ofDays(30 + 7L * week));
            store(group).writer().saveFrom(() -> FaultyStore.member(42, new byte[0]), at, at);
        }
        assertSays(
                Processes.shell("cat /dev/zero >" + location().resolve("other")).stdout(), "No space left");

        LabNode node = group.node(0);
        long revision = new KeyClient(node).write("after", "full");

        awaitSaid(program, "cannot write file://" + location() + ": No space left on device");
        awaitSaid(program, "deleted snapshot");
        awaitSaved(files(group, LabGroup.clusterId(node)), revision);
    }

    @Test
    void theLastMemberRecoversAfterAnUpdateOfJava() throws IOException {
        RecoveringGroup group = new RecoveringGroup(
                live(
                        groupOf(3),
                        node -> onCopy(node)
                                .with("ETCD_AWS_RECOVERY_AUTOMATIC", "on")
                                .with("ETCD_AWS_RECOVERY_AFTER", "1s")),
                new DirectoryStore(location()));
        group.writeAndAwaitSign();
        Instant written = Instant.now();

        updateJava();
        group.replace(List.of(group.node(1), group.node(2)));

        group.awaitRestored();
        group.assertHasWritesUntil(written);
    }

    @Test
    void endsForARestartIfItsJarIsOverwritten() throws IOException {
        LabGroup group = groupOf(1).serving();
        Files.createFile(location());
        Files.copy(Path.of(Tools.required("lab.jar")), jar());
        Processes.Running program = periodicMode(onCopy(group.node(0))
                .launchedWith("JVM_JAR", jar())
                .launchedWith("JVM_ARCHIVE", Path.of("/dev/null/archive")));
        awaitSaid(program, "the job 'snapshot' has failed");
        awaitSaid(program, "no-change-needed");

        // The jar stays valid, but each class has another place in it.
        Processes.run("{ echo; cat " + Tools.required("lab.jar") + "; } >" + jar());
        Files.delete(location());

        await("the end of periodic mode", () -> !program.process().isAlive());
        periodicMode(group.node(0));
        await("a snapshot", () -> !store(group).list().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reachesAStoreAtItsSecondAddressOnceItsAuthorityIsAdded(boolean toBundle) throws Exception {
        LabNode node = onCopy(groupOf(1).serving().node(0));
        Path bundle = directory.resolve("bundle.pem");
        if (toBundle) {
            Processes.run("openssl req -x509 -newkey ed25519 -noenc -subj /CN=old -keyout "
                    + directory.resolve("old.key") + " -out " + bundle);
            node.with("AWS_CA_BUNDLE", bundle.toString());
        }
        Path hosts = Files.writeString(directory.resolve("hosts"), node.address() + " aws.test\n127.0.0.1 aws.test\n");
        try (ScriptedServer bucket = ScriptedServer.tls(PemFixtures.serverContext())) {
            Processes.Running program = periodicMode(node.with("JVM_OPTIONS", "-Djdk.net.hosts.file=" + hosts)
                    .with("ETCD_AWS_SNAPSHOT_LOCATION", "s3://bucket")
                    .with("ETCD_AWS_SNAPSHOT_ENDPOINT", "https://aws.test:" + bucket.port()));
            awaitSaid(program, "is not trusted");

            Files.writeString(bundle, PemFixtures.CA);
            if (!toBundle) {
                Processes.run(java() + "/bin/keytool -importcert -noprompt -storepass changeit -file " + bundle
                        + " -keystore " + java() + "/lib/security/cacerts");
            }

            await("a request", () -> !bucket.requests().isEmpty());
        }
    }

    @Test
    void doctorReportsThatOnlyPeriodicModeIsRefused() {
        LabGroup group = groupOf(1).serving();
        LabNode node = onCopy(group.node(0));
        group.aws().changeRole(node.id());
        periodicMode(node.with("AWS_ACCESS_KEY_ID", node.id())
                .with("AWS_SECRET_ACCESS_KEY", "none")
                .with("ETCD_AWS_AWS_MAX_ATTEMPTS", "1"));
        await("a failed round", () -> status(node).contains("does not accept the credentials"));

        String said = node.without("AWS_ACCESS_KEY_ID").run("doctor").stdout();

        assertSays(
                said,
                "warn  permissions: AWS allowed all tested calls, but",
                "the last round of periodic mode has failed",
                "InvalidClientTokenId");
        assertFalse(said.contains("ok    permissions"), said);
    }
}
