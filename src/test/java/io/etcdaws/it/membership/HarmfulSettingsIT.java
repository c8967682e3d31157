package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.MachineView;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Tools;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.sandbox.aws.SubnetType;
import io.etcdaws.sandbox.machine.NodeServices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** etcd's unit has a setting that does not fit the cluster. */
@Tag("etcd-settings")
class HarmfulSettingsIT extends WholeProgramTest {
    private static final String FORCE = "ETCD_FORCE_NEW_CLUSTER";
    private static final String QUOTA = "ETCD_QUOTA_BACKEND_BYTES";
    private static final int REFUSED = ExitCode.REFUSED.code();

    private static LabGroup serving(LabGroup group) {
        group.serving().nodes().forEach(node -> node.knowingItsData().onceSucceeds());
        return group;
    }

    private static void assertSays(String text, Result result) {
        assertTrue((result.stdout() + result.stderr()).contains(text), () -> "'" + text + "' was not said: " + result);
    }

    @Test
    void aForgottenForceNewClusterEvictsNobodyAndTheLastSurvivorCanStillUseIt() {
        LabGroup group = serving(groupOf(3));
        LabNode node = group.node(2).with(FORCE, "true");
        assertSays(FORCE, node.run("status"));
        node.killEtcd();
        LabGroup.awaitHealthy(group.nodes().subList(0, 2));
        IntStream.range(0, 50)
                .forEach(key -> group.node(0)
                        .etcdctl("put", "key-" + key, "acknowledged")
                        .succeeded());

        assertEnds(REFUSED, "the variable " + FORCE, node.run("--once"));
        String aws = node.variable("AWS_ENDPOINT_URL");
        assertEnds(
                REFUSED,
                "the variable " + FORCE,
                node.with("AWS_ENDPOINT_URL", "http://127.0.0.1:1").run("--once"));

        node.with("AWS_ENDPOINT_URL", aws).without(FORCE).decideAndStartEtcd();
        LabGroup.awaitMembers(group.nodes());

        group.node(0).terminate();
        group.node(1).terminate();
        node.killEtcd();
        node.with(FORCE, "true").decideAndStartEtcd();
        LabGroup.awaitMembers(List.of(node));
        assertSays("\"Count\" : 50", node.etcdctl("get", "--prefix", "key-", "--write-out=fields"));
        // The operator's shell does not have the variables of etcd's unit.
        assertSays(FORCE, node.without(FORCE).run("status"));
    }

    private LabGroup withTenMegabytes() throws IOException {
        LabGroup group = serving(groupOf(1));
        Path value = Files.writeString(directory.resolve("value"), "x".repeat(1_000_000));
        for (int key = 0; key < 10; key++) {
            Processes.run(Tools.Etcd.CURRENT.binary("etcdctl") + " --endpoints="
                    + group.node(0).labUrl() + " put large-" + key + " <" + value);
        }
        return group;
    }

    @Test
    void aQuotaBelowTheDatabaseKeepsANodeFromJoining() throws IOException {
        LabGroup group = withTenMegabytes();
        LabNode node = group.launch().knowingItsData().with(QUOTA, "8388608");

        Result refused = node.run("--once");

        long size = EtcdGateway.status(group.node(0), Duration.ofSeconds(30))
                .join()
                .orElseThrow()
                .get("dbSize")
                .getAsLong();
        assertEnds(
                REFUSED,
                "the database has " + ObservationText.size(size) + ", but the variable " + QUOTA
                        + " gives etcd a quota of 8.3 MB",
                refused);
        assertSays(QUOTA + "=2147483648", refused);
        assertEquals(1, LabGroup.members(group.node(0)).size());
        node.with(QUOTA, "2147483648").decideAndStartEtcd();
        LabGroup.awaitHealthy(List.of(group.node(0)));
        assertEquals(2, LabGroup.members(group.node(0)).size());
    }

    /** Before 3.6, only the metrics of etcd have its quota. */
    @ParameterizedTest
    @ValueSource(strings = {"V3_5", "CURRENT"})
    void doctorNamesAMemberWhoseQuotaStopsAllWritesAndItsAdviceEndsThat(Tools.Etcd version) throws IOException {
        LabGroup group = serving(groupOf(3, version));
        LabNode other = group.node(0);
        LabNode small = group.node(2);
        small.killEtcd();
        small.with(QUOTA, "8388608").decideAndStartEtcd();
        LabGroup.awaitHealthy(group.nodes());
        Path value = Files.writeString(directory.resolve("value"), "x".repeat(1_000_000));
        String put = Tools.Etcd.CURRENT.binary("etcdctl") + " --endpoints=" + other.labUrl() + " put large <" + value;
        Awaitility.await("the alarm").until(() -> Processes.shell(put).stdout().contains("space exceeded"));

        Result doctor = other.run("doctor");

        assertSays(small.id() + " has a quota of 8.3 MB, while another member has 2147 MB", doctor);
        assertFalse(doctor.stdout().contains("delete keys"), doctor::toString);
        Stream.of(QUOTA + "=2147483648", "etcdctl alarm disarm").forEach(it -> assertSays(it, doctor));
        small.killEtcd();
        small.with(QUOTA, "2147483648").decideAndStartEtcd();
        Awaitility.await("writes")
                .until(() -> other.etcdctl("alarm", "disarm").exitCode() == 0
                        && small.etcdctl("put", "a", "b").exitCode() == 0);
        Processes.run(put);
    }

    /** Go uses no proxy for a loopback address, so the nodes have IPv6 addresses. Nothing listens at the proxy's address. */
    @Test
    void anHttpProxyBetweenTheMembersIsNamedInsteadOfThePort() {
        LabGroup group = groupOf(1).withIpv6(SubnetType.IPV6_ONLY);
        group.node(0).knowingItsData().decideAndStartEtcd();
        LabGroup.awaitHealthy(group.nodes());
        LabNode node = group.launch()
                .knowingItsData()
                .with("HTTP_PROXY", "http://127.0.0.1:1")
                .with("NO_PROXY", "127.0.0.0/8");
        node.with(
                "ETCD_AWS_ETCD_LOG_FILE",
                node.directory().resolve(NodeServices.ETCD_LOG).toString());

        assertEnds(0, "the variable HTTP_PROXY", node.run("--once"));
        node.startEtcd();
        Awaitility.await("etcd to exit")
                .until(() -> Processes.shell("grep -q 'cannot fetch cluster info' "
                                        + node.directory().resolve(NodeServices.ETCD_LOG))
                                .exitCode()
                        == 0);
        Result doctor = node.run("doctor");

        assertSays("the variable HTTP_PROXY makes etcd call other members through an HTTP proxy", doctor);
        assertFalse(doctor.stdout().contains("port 2380"), doctor::toString);
        node.with("NO_PROXY", "127.0.0.0/8," + group.node(0).etcdAddress() + "/64")
                .decideAndStartEtcd();
        Awaitility.await("the learner")
                .until(() -> LabGroup.members(group.node(0)).containsValue("learner " + node.id()));
    }

    /** The rules say that etcd exits with each of these. */
    @ParameterizedTest
    @CsvSource({
        "ETCD_DISCOVERY_SRV, example.invalid, multiple discovery or bootstrap flags",
        "ETCD_ELECTION_TIMEOUT, 60000, is too long"
    })
    void noMemberIsAddedForAnEtcdThatWouldExit(String variable, String value, String error) {
        LabGroup group = groupOf(1).serving();
        LabNode node = group.launch().knowingItsData().with(variable, value);

        assertEnds(REFUSED, variable, node.run("--once"));

        assertEquals(1, LabGroup.members(group.node(0)).size());
        node.writePeersFile(LabGroup.existingClusterFile(node, group.nodes()));
        node.startEtcd();
        Awaitility.await("etcd to exit")
                .until(() -> Processes.shell("grep -q '" + error + "' "
                                        + node.directory().resolve(NodeServices.ETCD_LOG))
                                .exitCode()
                        == 0);
    }

    @Test
    void aConfigurationFileCountsInsteadOfTheVariables() throws IOException {
        LabGroup group = serving(groupOf(3));
        LabNode node = group.node(2);
        node.killEtcd();
        Path file = Files.writeString(directory.resolve("etcd.yaml"), "force-new-cluster: yes\n");
        node.with("ETCD_CONFIG_FILE", file.toString());

        assertEnds(REFUSED, "force-new-cluster in " + file, node.run("--once"));

        Files.writeString(file, "force-new-cluster: no\n");
        node.with(FORCE, "true").onceSucceeds();
        node.with("ETCD_CONFIG_FILE", directory.resolve("unreadable.yaml").toString())
                .onceSucceeds();
    }

    /** Runs the commands, which must all name the cause of the refusal. The operator's shell lacks the variable. */
    private static void assertAllRefuse(String cause, LabNode node, String variable, String value) {
        assertEnds(REFUSED, cause, node.with(variable, value).run("--once"));
        node.without(variable);
        Stream.of("status", "doctor").map(node::run).forEach(result -> {
            assertSays(cause, result);
            assertFalse(result.stdout().contains("no rule keeps"), result::toString);
        });
    }

    @Test
    void anotherPeerUrlIsExplainedToANodeThatFormsAClusterAndStopsNoJoin() {
        String variable = "ETCD_INITIAL_ADVERTISE_PEER_URLS";
        LabGroup group = groupOf(1);
        LabNode first = group.node(0).knowingItsData();
        String cause = "exits when it forms a cluster";
        assertEnds(
                0,
                cause,
                first.with(variable, "http://" + first.address() + ":7001").run("--once"));
        first.without(variable);
        Stream.of("status", "doctor").forEach(command -> assertSays(cause, first.run(command)));
        first.decideAndStartEtcd();
        LabGroup.awaitHealthy(group.nodes());
        assertEquals("", assertDoesNotThrow(() -> Files.readString(Path.of(first.peersFile() + ".variables"))));
        LabNode second = group.launch().knowingItsData();

        second.with(variable, "http://" + second.address() + ":7001").onceSucceeds();

        assertEquals(2, LabGroup.members(first).size());
    }

    /** All members fill the same quota. The third one is down while the others are defragmented. */
    private LabGroup afterMissedDefragmentation(Tools.Etcd version) throws IOException {
        LabGroup group = groupOf(3, version);
        group.nodes().forEach(node -> node.with(QUOTA, "0x400000"));
        serving(group);
        LabNode other = group.node(0);
        LabNode late = group.node(2);
        Path value = Files.writeString(directory.resolve("value"), "x".repeat(1_000_000));
        String put = Tools.Etcd.CURRENT.binary("etcdctl") + " --endpoints=" + other.labUrl() + " put large <" + value;
        Awaitility.await("a full database")
                .until(() -> Processes.shell(put).stdout().contains("space exceeded")
                        && EtcdGateway.metric(late, "etcd_mvcc_db_total_size_in_bytes") >= 0x400000);
        late.killEtcd();
        // A request is lost if the stopped member was the leader, so it is repeated.
        other.etcdctlUntilAccepted("del", "large");
        long revision = (long) EtcdGateway.metric(other, "etcd_debugging_mvcc_current_revision");
        other.etcdctl("compact", "--physical", Long.toString(revision)).succeeded();
        group.nodes().subList(0, 2).forEach(node -> node.etcdctlUntilAccepted("defrag"));
        other.etcdctlUntilAccepted("alarm", "disarm");
        other.etcdctlUntilAccepted("put", "a", "b");
        return group;
    }

    /** etcd-aws does not defragment the lab's release of 3.5. */
    @Test
    void aMemberThatHasMissedTheDefragmentationOfAnOldEtcdComesBackWithTheAdvisedQuota() throws IOException {
        LabGroup group = afterMissedDefragmentation(Tools.Etcd.V3_5);
        LabNode late = group.node(2);
        assertAllRefuse("has reached its quota of 4.1 MB, so the whole cluster would refuse", late, QUOTA, "0x400000");
        String advised = late.run("status").stdout().replaceFirst("(?s).*?" + QUOTA + "=(\\d+).*", "$1");

        late.with(QUOTA, advised).decideAndStartEtcd();

        LabGroup.awaitMembers(group.nodes());
        late.etcdctl("put", "a", "c").succeeded();
        assertEquals("", late.etcdctl("alarm", "list").succeeded().strip());
    }

    @Test
    void aMemberThatHasMissedTheDefragmentationComesBackWithTheSameQuota() throws IOException {
        LabGroup group = afterMissedDefragmentation(Tools.Etcd.CURRENT);
        LabNode other = group.node(0);
        LabNode late = group.node(2);
        String cause = "may refuse writes until this member is defragmented";
        assertAllRefuse("the quota of the other members, which is 4.1 MB", late, QUOTA, "0x200000");

        assertEnds(0, cause, late.with(QUOTA, "0x400000").run("--once"));
        Stream.of("status", "doctor").forEach(command -> assertSays(cause, late.run(command)));

        late.startEtcd();
        Awaitility.await("the alarm")
                .until(() -> late.etcdctl("alarm", "list").stdout().contains("NOSPACE"));
        Awaitility.await("the advised command").until(() -> late.run("defrag").exitCode() == 0);
        assertTrue(EtcdGateway.metric(late, "etcd_mvcc_db_total_size_in_bytes") < 1_000_000);
        late.etcdctl("put", "a", "c").succeeded();
        assertEquals("", other.etcdctl("alarm", "list").succeeded().strip());
    }

    @Test
    void aProxyInFrontOfTheJsonApiIsNamedInsteadOfItsPage() {
        LabGroup group = groupOf(1).withIpv6(SubnetType.IPV6_ONLY);
        group.node(0).knowingItsData().decideAndStartEtcd();
        LabGroup.awaitHealthy(group.nodes());
        try (ScriptedServer proxy = ScriptedServer.start().otherwise(ScriptedServer.text(403, "<html>Denied</html>"))) {
            LabNode node = group.launch().knowingItsData().withLabPort(false);
            node.with("HTTPS_PROXY", proxy.url().toString());

            assertEnds(0, "because NO_PROXY lacks", node.run("--once"));
            node.startEtcd();
            Awaitility.await("the learner")
                    .until(() -> LabGroup.members(group.node(0)).containsValue("learner " + node.id()));

            Stream.of(node, group.node(0)).map(it -> it.run("doctor")).forEach(doctor -> {
                assertSays("NO_PROXY", doctor);
                assertFalse(doctor.stdout().contains("<html>"), doctor::toString);
            });
            node.killEtcd();
            node.with("NO_PROXY", node.etcdAddress() + "/64").decideAndStartEtcd();
            Awaitility.await("the JSON API")
                    .until(() -> !group.node(0).run("doctor").stdout().contains("NO_PROXY"));
        }
    }

    /** Runs a command on a machine whose systemd shows this command for etcd's unit. */
    private static Result runBesideUnit(LabNode node, String flags, String command) {
        return new MachineView(node)
                .withUnit(
                        0,
                        MachineView.command(Tools.Etcd.CURRENT.binary("etcd") + " " + flags),
                        MachineView.optionalFile(node.peersFile()))
                .run(command);
    }

    @Test
    void aFlagThatThePeersFileAlsoSetsIsNamedBeforeTheJoin() {
        LabGroup group = groupOf(1).serving();
        LabNode node = group.launch().knowingItsData();
        String cause = "both the flag --name and the variable ETCD_NAME";

        assertEnds(REFUSED, cause, runBesideUnit(node, "--name a", "--once"));
        assertSays(cause, runBesideUnit(node, "--name a", "status"));
        assertSays(cause, runBesideUnit(node, "--name a", "doctor"));
        assertEnds(REFUSED, "has no flag --enable-v2", runBesideUnit(node, "--enable-v2", "--once"));
        assertEquals(1, LabGroup.members(group.node(0)).size());

        runBesideUnit(node, "--snapshot-count 9", "--once").succeeded();
    }
}
