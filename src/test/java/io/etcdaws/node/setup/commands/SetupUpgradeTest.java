package io.etcdaws.node.setup.commands;

import static io.etcdaws.node.setup.FakeHost.program;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.node.ChildProcessRunner;
import io.etcdaws.node.ProgramRunner.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code setup --restart-etcd} on a node whose etcd 3.5 runs as process 7. */
@Tag("thorough")
class SetupUpgradeTest extends FreshMachineTest {
    private static final String RESTART = "/opt/etcd-aws/etcd-aws restart-etcd";
    private static final String SAVE = "/opt/etcd-aws/etcd-aws snapshot save";
    private static final String OLDER_SNAPSHOT = "/var/lib/etcd/before-upgrade-1.db";

    private String upgrade;
    private Map<String, String> before;

    private static String etcd(String version) {
        return program("amd", "etcd Version: " + version);
    }

    @BeforeEach
    void startEtcd() throws IOException {
        setup.succeeds(host.release("/old", etcd("3.5.16")));
        host.write("/proc/7/exe", etcd("3.5.16"));
        host.write("/var/lib/etcd/member/snap/db", "");
        host.write(OLDER_SNAPSHOT, "");
        host.prints("date", String.valueOf(Instant.now().plusSeconds(60).getEpochSecond()));
        host.etcdVersions = "{\"etcdserver\":\"3.5.16\",\"etcdcluster\":\"3.5.0\"}";
        host.on(SAVE, command -> new Result(0, "saved " + host.write(command.get(3), ""), ""));
        runs(7);
        upgrade = "--again --restart-etcd 5m --etcd-set ETCD_A=b " + host.release("/new", etcd("3.6.17"))
                + " --set B=c --metrics";
        before = withoutSnapshots();
    }

    private Map<String, String> withoutSnapshots() throws IOException {
        Map<String, String> files = host.files();
        files.keySet().removeIf(name -> name.contains("before-upgrade-"));
        return files;
    }

    private void runs(long process) {
        host.prints("systemctl show --value -p MainPID", String.valueOf(process));
        host.exits("systemctl -q is-active", process == 0 ? 3 : 0);
    }

    private void restartEnds(int exitCode, long process) {
        host.on(RESTART, _ -> {
            runs(process);
            return new Result(
                    exitCode,
                    "",
                    exitCode == 0 ? "" : "etcd is not healthy. To fix: read its log:\n      journalctl -u etcd");
        });
    }

    private void assertRolledBack(boolean restarted) throws IOException {
        assertEquals(before, withoutSnapshots());
        assertEquals(
                restarted ? List.of("timeout 300 systemctl restart etcd.service") : List.of(), host.calls("timeout"));
    }

    @Test
    void aNewVersionGetsASnapshotFirstWhichReplacesTheLastOne() throws IOException {
        restartEnds(0, 8);

        setup.succeeds(upgrade);

        assertEquals(
                List.of(SAVE + " /var/lib/etcd/before-upgrade-20261226T120000Z.db", RESTART + " --timeout 5m"),
                host.calls("/opt"));
        assertEquals(etcd("3.6.17"), host.read("/usr/local/bin/etcd"));
        assertFalse(Files.exists(host.machine.path(OLDER_SNAPSHOT)));
    }

    @Test
    void newSettingsNeedNoSnapshotAndNoChangeNeedsNoRestart() {
        setup.succeeds("--again --restart-etcd 5m");
        assertEquals(List.of(), host.calls("/opt"));

        restartEnds(0, 8);
        setup.succeeds("--again --restart-etcd 5m --etcd-set ETCD_A=b");
        assertEquals(List.of(RESTART + " --timeout 5m"), host.calls("/opt"));
    }

    @Test
    void withoutTheOptionEtcdKeepsRunningAndTheOperatorIsTold() {
        assertTrue(setup.succeeds(upgrade.replace("--restart-etcd 5m", ""))
                .contains("To use it, run:\n  etcd-aws restart-etcd"));
        assertEquals(List.of(), host.calls("/opt"));
    }

    @Test
    void aFailedSnapshotPutsTheFilesBackAndKeepsEtcdAndTheLastSnapshot() throws IOException {
        host.exits(SAVE, 8);

        setup.fails(upgrade, 1, "nothing was upgraded: it said no");

        assertRolledBack(false);
        assertEquals(List.of(), host.calls(RESTART));
        assertTrue(Files.exists(host.machine.path(OLDER_SNAPSHOT)));
    }

    @Test
    void anEtcdThatDoesNotStartIsReplacedByTheOldOne() throws IOException {
        restartEnds(7, 0);

        setup.fails(upgrade, 1, "nothing was upgraded: etcd is not healthy");

        assertRolledBack(true);
    }

    @Test
    void anEtcdThatExitsAfterItWasHealthyIsNoSuccess() throws IOException {
        restartEnds(0, 0);

        setup.fails(upgrade, 1, "the new etcd did not keep running");

        assertRolledBack(true);
    }

    @Test
    void anEtcdThatRunsButIsNotHealthyStays() throws IOException {
        restartEnds(7, 8);

        setup.fails(upgrade, 1, "the new etcd runs, but the cluster is not known to be healthy");

        assertEquals(etcd("3.6.17"), host.read("/usr/local/bin/etcd"));
    }

    @Test
    void aVersionBelowThatOfTheClusterIsRefusedOnlyWithARestart() throws IOException {
        String older = "--again " + host.release("/older", etcd("3.4.23"));

        setup.refuses(older + " --restart-etcd 5m", 1, "etcd 3.4 cannot run in a cluster that has the version 3.5");
        setup.succeeds(older);
        setup.refuses("--again --restart-etcd 5m", 1, "etcd 3.4 cannot run");
    }

    /** As if the private directory were mounted with noexec. */
    private void runNoUnpackedProgram() {
        host.fault = answer -> command -> command.getFirst().contains("/etcd-linux/")
                ? new Result(127, "", "Permission denied")
                : answer.to(command);
    }

    @Test
    void aVersionThatCanOnlyRunWhenItIsInstalledIsRefusedBeforeEtcdStops() throws IOException {
        runNoUnpackedProgram();

        setup.fails(
                "--again --restart-etcd 5m " + host.release("/older", etcd("3.4.23")),
                1,
                "etcd 3.4 cannot run in a cluster that has the version 3.5");

        assertRolledBack(false);
        assertEquals(List.of(), host.calls("/opt"));
    }

    @Test
    void anUpgradeWorksIfTheNewEtcdCanOnlyRunWhenItIsInstalled() throws IOException {
        runNoUnpackedProgram();
        restartEnds(0, 8);

        assertTrue(setup.succeeds(upgrade).contains("its version is only checked when it is installed"));

        assertEquals(etcd("3.6.17"), host.read("/usr/local/bin/etcd"));
    }

    @Test
    void etcdIsNotStoppedForAProgramThatRunsNowhere() throws IOException {
        runNoUnpackedProgram();
        host.exits("/usr/local/bin/etcd --version", 127);

        setup.fails(upgrade, 1, "does not tell its version (exit code 127)");

        assertRolledBack(false);
        assertEquals(List.of(), host.calls("/opt"));
    }

    @Test
    void anUnknownVersionOfTheClusterIsAWarning() {
        host.etcdVersions = "";
        restartEnds(0, 8);

        assertTrue(setup.succeeds(upgrade).contains("warning: etcd does not tell the version of its cluster"));
    }

    @Test
    void aNodeThatCouldNotRestoreGetsAWarningBeforeTheFirstChange() throws IOException {
        String warning = "etcd-aws setup: warning: etcdutl is not on the PATH or in /usr/local/bin, and etcdctl 3.6.17";
        assertFalse(setup.succeeds("--again").contains("etcdutl"));

        String said = setup.succeeds(upgrade.replace("--restart-etcd 5m", ""));
        assertTrue(said.contains(warning) && said.indexOf(warning) < said.indexOf("install etcd from"), said);
        assertTrue(setup.succeeds("--again").contains(warning));

        host.exits("/usr/local/bin/etcdctl version", 127);
        assertTrue(setup.succeeds("--again").contains("the version of etcdctl cannot be read"));
        Files.delete(host.machine.path("/usr/local/bin/etcdctl"));
        assertTrue(setup.succeeds("--again").contains("warning: neither etcdutl nor etcdctl"));

        host.write("/usr/bin/etcdutl", "");
        assertFalse(setup.succeeds("--again").contains("etcdutl"));
    }

    @Test
    void aMemberTakesTheAdvisedIpFamily() throws IOException {
        setup.succeeds(EtcdAwsCommand.setIpFamily("ipv6").line().replace("etcd-aws setup ", ""));

        assertTrue(host.read("/etc/etcd-aws/etcd-aws.env").matches("(?s).*ETCD_AWS_GROUP_IP_FAMILY=.?ipv6.*"));
    }

    @Test
    void aStoppedEtcdWithDataIsStartedButNotUpgraded() throws IOException {
        runs(0);

        setup.refuses(upgrade, 1, "etcd does not run on this node");
        setup.succeeds("--again --restart-etcd 5m");
        assertEquals(List.of("timeout 5m systemctl start etcd.service"), host.calls("timeout"));
    }

    @Test
    void theOldVersionIsAdvisedOnlyWhileItCanStart() throws IOException {
        restartEnds(7, 8);
        setup.fails(upgrade, 1, "while a member still runs etcd 3.5, replace OLD with that release");

        runs(7);
        host.on(RESTART, _ -> {
            runs(8);
            host.etcdVersions = host.etcdVersions.replace("3.5", "3.6");
            return new Result(7, "", "");
        });
        setup.fails(upgrade, 1, "so etcd 3.5 no longer starts with this data. To go back, restore the snapshot");
        assertFalse(setup.lines.results().contains("--etcd OLD"));
    }

    @Test
    void aVersionThatAnEarlierRunHasInstalledIsRolledBackToo() throws IOException {
        setup.succeeds(upgrade.replace("--restart-etcd 5m", ""));
        restartEnds(7, 0);

        for (int attempt = 0; attempt < 2; attempt++) {
            runs(7);
            setup.fails(upgrade, 1, "putting the old version and settings of etcd back");
            assertEquals(etcd("3.5.16"), host.read("/usr/local/bin/etcd"));
        }
    }

    @Test
    void theProgramOfTheProcessIsNeverCopied() throws IOException {
        Path planted = host.write("/proc/7/exe", "planted");
        restartEnds(7, 0);

        setup.fails(upgrade, 1, "root has no copy of the etcd that ran");

        Files.writeString(planted, etcd("3.5.16"));
        assertRolledBack(true);
    }

    /** Leaves the files as they are when the run reloads systemd. */
    private void killed(String options) throws IOException {
        Path root = host.machine.root();
        Path copy = root.resolveSibling("killed");
        host.on("systemctl daemon-reload", _ -> {
            new ChildProcessRunner(System.getenv()).require("cp", "-a", root.toString(), copy.toString());
            host.exits("systemctl daemon-reload", 0);
            throw new IOException("killed");
        });
        setup.fails(options, 1, "killed");
        Files.move(root, Files.createTempDirectory(root.getParent(), "undone").resolve("root"));
        Files.move(copy, root);
    }

    private void assertNothingIsLeft() throws IOException {
        assertEquals(
                List.of(),
                host.files().keySet().stream()
                        .filter(name -> name.matches(".*(before-setup|unfinished)"))
                        .toList());
    }

    @Test
    void aFailedRepeatAlsoUndoesTheKilledRuns() throws IOException {
        host.write("/opt/etcd-aws/etcd.previous", etcd("3.4.23"));
        before = withoutSnapshots();
        killed(upgrade);
        killed(upgrade);
        restartEnds(7, 0);
        setup.fails(upgrade, 1, "This node is as it was before");
        assertRolledBack(true);
    }

    @Test
    void aRepeatFinishesAKilledRun() throws IOException {
        String options = upgrade.replace("--restart-etcd 5m", "");
        killed(options);
        assertTrue(setup.succeeds(options).contains("To use it, run:\n  etcd-aws restart-etcd"));
        assertTrue(host.calls.contains("systemctl --no-block restart etcd-aws.service"));
        assertNothingIsLeft();
        assertTrue(setup.succeeds(options).contains("nothing to change"));
    }

    @ParameterizedTest
    @CsvSource({"8, ''", "0, ''", "7, another"})
    void theFilesOfAKilledRunStayIfEtcdMayHaveUsedThem(long process, String boot) throws IOException {
        killed(upgrade);
        runs(process);
        host.write("/proc/sys/kernel/random/boot_id", boot);
        host.exits("systemctl -q enable", 1);
        setup.fails(upgrade, 1, "except for all changes of a killed run");
        assertEquals(etcd("3.6.17"), host.read("/usr/local/bin/etcd"));
        assertTrue(host.read("/etc/etcd-aws/etcd.env").contains("ETCD_A="));
        assertNothingIsLeft();
    }

    @Test
    void aSilentFailureIsNamed() {
        host.on(RESTART, _ -> new Result(1, "", ""));
        setup.fails(upgrade, 1, "nothing was upgraded: the command failed without a message");
    }
}
