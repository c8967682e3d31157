package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.PeerState;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.rules.takeover.TakenOverUnit;
import io.etcdaws.node.setup.FakeHost;
import io.etcdaws.node.setup.commands.ForeignMember.Way;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
class TakeOverTest {
    private static final String TAKE_OVER = "--take-over ";
    private static final String SAVE = "/opt/etcd-aws/etcd-aws snapshot save";

    @TempDir
    Path directory;

    private ForeignMember member;
    private SetupFixture setup;
    private FakeHost host;

    @BeforeEach
    void createMember() throws IOException {
        member = new ForeignMember(directory, SystemdUnits.ETCD);
        setup = member.setup;
        host = member.host;
    }

    private void refuses(String reason) throws IOException {
        setup.refuses(TAKE_OVER, 1, reason);
    }

    @ParameterizedTest
    @CsvSource({
        "Requires, /usr/bin/docker run --rm monsantoco/etcd-aws-cluster",
        "Wants, /usr/bin/java -jar /opt/etcd-aws.jar --once",
        "BindsTo, /usr/local/bin/find-peers"
    })
    void aUnitThatWritesThePeersFileMustNotStayInFrontOfEtcd(String relation, String command) throws IOException {
        host.write("/usr/local/bin/find-peers", "#!/bin/sh\nexec etcd-aws \\\n    --once\n");
        runs("peers.service", command);
        runs("keys.service", "/usr/bin/fetch-keys --once");
        host.prints("systemctl show --value -p " + relation + " ", "system.slice keys.service peers.service");
        host.prints("systemctl show --value -p After ", "keys.service peers.service");
        refuses("Disable peers.service, remove it from the dependencies of etcd.service");

        host.prints("systemctl show --value -p " + relation + " ", "system.slice keys.service");
        member.enabled.add("peers.service");
        refuses("etcd.service waits for peers.service");

        member.enabled.remove("peers.service");
        setup.succeeds(TAKE_OVER);
    }

    private void runs(String service, String command) {
        host.prints(
                "systemctl show --value -p ExecStart " + service,
                "{ path=" + command.split(" ", 2)[0] + " ; argv[]=" + command + " ; ignore_errors=no }");
    }

    private void assertPrinted(String... texts) {
        Stream.of(texts).forEach(text -> assertTrue(setup.lines.results().contains(text), setup.lines.results()));
    }

    @Test
    void warnsOfAMissingEtcdutlUnlessItIsBesideEtcd() throws IOException {
        host.write("/opt/etcd/etcdctl", "etcdctl version: 3.6.18");
        assertTrue(setup.succeeds(TAKE_OVER + "--dry-run").contains("warning: etcdutl is not on the PATH"));

        host.write("/opt/etcd/etcdutl", "");
        assertEquals(-1, setup.succeeds(TAKE_OVER + "--dry-run").indexOf("etcdutl is not"));
    }

    @Test
    void aDryRunShowsEachOptionWithItsOriginAndNoSecret() throws IOException {
        Map<String, String> before = host.files();
        for (String format : List.of("json", "text")) {
            setup.succeeds(TAKE_OVER + "--dry-run --set HTTPS_PROXY=me:hunter2@proxy --output " + format);
            assertFalse(setup.lines.results().contains("hunter2"), setup.lines.results());
            setup.assertUnchanged(before);
        }
        assertPrinted(
                "ETCD_SNAPSHOT_COUNT=5 (from the variable ETCD_SNAPSHOT_COUNT)",
                "ETCD_AWS_ETCD_DATA_DIR=/data (from the flag --data-dir)",
                "keep GOGC=50",
                "ETCD_ROOT_PASSWORD: this etcd ignores it",
                "would tag the group",
                "  [ -e /usr/local/bin/etcd ] || ln -sf /opt/etcd/etcd /usr/local/bin/etcd; etcd-aws setup --",
                "the value of HTTPS_PROXY");
    }

    @Test
    void aConfigurationFileHidesFlagsAndVariablesAndMustBeTheOneThatEtcdHasRead() throws IOException {
        member.hasFlags("--config-file etcd.yml");
        host.write("/etcd.yml", "data-dir: /data\nlisten-peer-urls: http://:7001\nlisten-client-urls: http://:4001\n");
        host.prints("grep", "json:\"data-dir\njson:\"listen-peer-urls\njson:\"listen-client-urls");
        host.prints("date", "1");
        refuses("/etcd.yml is newer than the start of etcd");
        host.prints("date", "9999999999");
        setup.succeeds(TAKE_OVER + "--dry-run");
        assertPrinted(
                "PEER_PORT=7001 (from listen-peer-urls in /etcd.yml)", "ETCD_SNAPSHOT_COUNT: this etcd ignores it");
    }

    @Test
    void etcdStopsOnceAfterTheTagTheSnapshotAndTheLock() throws IOException {
        setup.succeeds(TAKE_OVER);
        List<String> order = List.of("aws tag c1", SAVE, "lock", "systemctl stop", "unlock");
        assertEquals(
                order,
                host.calls.stream()
                        .flatMap(call -> order.stream().filter(call::startsWith))
                        .toList());
        assertPrinted("etcd 3.5.16", "the directory /data");
        assertFalse(host.read(TakenOverUnit.SWITCH).contains("2381"));
        assertTrue(setup.succeeds(TAKE_OVER).contains("nothing to change"));
        assertTrue(setup.succeeds("--again").contains("nothing to change"));
        assertEquals(List.of(Way.NEW, 1), List.of(member.way, member.stops));
    }

    @Test
    void theLineForNewInstancesIsRefusedOnAMemberThatWasTakenOver() throws IOException {
        setup.succeeds(TAKE_OVER);
        String line = member.optionsForNewInstances();
        setup.refuses(line, 1, "this member was taken over, and would lose");
    }

    @Test
    void aClusterThatCannotSpareTheMemberIsLeftAlone() throws IOException {
        Map<PeerState, String> reasons = Map.of(
                new PeerState.NotServing(),
                "does not run on an instance",
                new PeerState.Rejected("bad certificate"),
                "bad certificate",
                new PeerState.Silent("timeout"),
                "must answer",
                member.serving(3, 0xc2, 9000),
                "more than one cluster",
                member.serving(1, 0xc1, 9000),
                "more than one cluster",
                member.serving(3, 0xc1, 1),
                "etcd3 is not healthy and up to date");
        for (Map.Entry<PeerState, String> reason : reasons.entrySet()) {
            member.others.put(ForeignMember.address(3), reason.getKey());
            refuses(reason.getValue());
        }
        member.others.clear();
        member.instances = 2;
        refuses("attach its instance");
        member.size = 2;
        refuses("no quorum without this member");
        member.desired = 1;
        refuses("Raise its desired capacity");
        member.size = 1;
        member.tag = Optional.of(ClusterTag.parse("c2"));
        refuses("the group's tag says 'c2'");
        member.tag = Optional.empty();
        assertTrue(setup.succeeds(TAKE_OVER).contains("warning: this is the only member"));
    }

    @Test
    void whatCannotBeKeptOfTheMachineIsNamed() throws IOException {
        for (String option : List.of(
                "--again",
                "--etcd 3.6.17",
                "--no-start",
                "--etcd-set ETCD_NAME=a",
                "--set ETCD_AWS_ETCD_DATA_DIR=/a")) {
            setup.refuses(TAKE_OVER + option, 2, "cannot be used with");
        }
        host.write(NodePaths.SETTINGS, "");
        refuses("etcd-aws.env would be replaced");
        host.exits("setpriv", 1);
        host.prints("systemctl show --value -p ExecStop ", "{ path=/bin/leave }");
        host.prints("systemctl show --value -p RequiredBy ", "api.service");
        host.write("/proc/7/status", "Uid:\t1000\n");
        host.write(NodePaths.ETCD, "another version");
        refuses("the user etcd cannot run /opt/etcd/etcd");
        assertPrinted(
                "has ExecStop=", "api.service would stop", "runs as the user 1000", "differs from the etcd that runs");
        host.write("/proc/7/cgroup", "0::/user.slice/session-1.scope\n");
        refuses("has no unit of its own");
        member.link("/proc/7/root", directory);
        refuses("etcd runs in a container");
        host.write("/proc/7/cgroup", "0::/kubepods.slice/a.scope\n");
        refuses("static pod");
        assertPrinted("With new machines");
        member.run(Way.STOPPED);
        refuses("no member of etcd runs");
    }

    @ParameterizedTest
    @CsvSource({
        "FragmentPath, /run/systemd/transient/etcd.service, is a temporary unit",
        "CanStart, no, would not start etcd.service again",
        "NeedDaemonReload, yes, have changed since systemd read them",
        "RequisiteOf, api.service, api.service would stop",
        "DropInPaths, /etc/systemd/system/etcd.service.d/zz-local.conf, zz-local.conf would override"
    })
    void aUnitThatCannotBeSwitchedBothWaysIsRefused(String property, String value, String reason) throws IOException {
        host.prints("systemctl show --value -p " + property, value);
        refuses(reason);
    }

    @ParameterizedTest
    @CsvSource({
        "FragmentPath, /srv/old/etcd.service, /srv/old/etcd.service",
        "DropInPaths, /none/a.conf /srv/old/b.conf, /srv/old/b.conf",
        "EnvironmentFiles, /srv/old/my etcd (ignore_errors=yes), /srv/old/my etcd",
        "'ExecStart ', { path=/srv/old/run ; argv[]=/srv/old/run }, /srv/old/run"
    })
    void aUnitThatMayNoLongerStartWithItsDataIsRefused(String property, String value, String file) throws IOException {
        host.prints("systemctl show --value -p " + property, value);
        Path written = host.write(file, "");
        setup.succeeds(TAKE_OVER + "--dry-run");
        host.prints("date", "1");
        refuses(file + " may have changed since etcd started");
        Files.delete(written);
        refuses(file + " may have changed since etcd started");
    }

    @Test
    void aUnitWithoutAnInstallSectionStartsAtTheNextBoot() throws IOException {
        member.hasInstallSection = false;
        member.enabled.clear();
        setup.succeeds(TAKE_OVER);
        member.boot();
        assertEquals(Way.NEW, member.way);
    }

    @Test
    void aWrapperIsNamedAndMustNotActWhenItIsStopped() throws IOException {
        host.prints("systemctl show --value -p MainPID", "1");
        host.prints("systemctl show --value -p ExecStart ", "{ path=/opt/run-etcd ; argv[]=/opt/run-etcd hunter2 }");
        member.link("/proc/1/exe", host.machine.path("/bin/sh"));
        host.write("/proc/1/status", "SigCgt:\t000000004b817efb\n");
        refuses("has a trap");
        host.write("/proc/1/status", "SigCgt:\t0000000000010002\n");
        setup.succeeds(TAKE_OVER + "--dry-run");
        assertPrinted("warning: etcd will start without /opt/run-etcd. ");
    }

    @Test
    void filesThatARebootWouldTakeAwayAreRefused() throws IOException {
        host.prints("findmnt", "tmpfs /data");
        refuses("/data is only in memory");
        host.prints("findmnt", "xfs /data");
        refuses("systemd would not mount /data");
        host.prints("systemctl show --value -p FragmentPath /data", "/run/systemd/generator/data.mount");
        setup.succeeds(TAKE_OVER);
    }

    @Test
    void aLinkHidesNeitherAHomeDirectoryNorASeparateLog() throws IOException {
        member.hasFlags("--key-file /key.pem");
        member.link("/key.pem", host.write("/home/me/key.pem", ""));
        member.link("/data/member/wal", Files.createDirectory(host.machine.path("/log")));
        refuses("cannot use /home/me/key.pem");
        assertPrinted("/data/member/wal is a link");
    }

    @Test
    void anEtcdThatAWatchdogHasStartedTheOldWayIsNotTakenOver() {
        host.fault = real -> command -> {
            if (member.way == Way.STOPPED && command.contains("daemon-reload")) {
                member.run(Way.OLD);
            }
            return real.to(command);
        };
        setup.fails(TAKE_OVER, 1, "has started etcd with its old settings");
        assertEquals(List.of(Way.OLD, 1, false), List.of(member.way, member.stops, member.has(TakenOverUnit.SWITCH)));
    }

    @Test
    void etcdKeepsRunningWithoutTheLockTheSnapshotOrAMemberThatWasThereForThePlan() {
        member.holder = Optional.of("the takeover of i-2");
        setup.fails(TAKE_OVER, 1, "locked by the takeover of i-2");
        member.holder = Optional.empty();
        host.exits(SAVE, 1);
        setup.fails(TAKE_OVER, 1, "cannot save a snapshot");
        host.on(SAVE, _ -> {
            member.others.put(ForeignMember.address(2), new PeerState.NotServing());
            return new ProgramRunner.Result(0, "", "");
        });
        setup.fails(TAKE_OVER, 1, "etcd was not stopped");
        assertEquals(0, member.stops);
    }

    @Test
    void theOldUnitRunsAgainIfTheMemberDoesNotComeBackAsItWas() {
        member.newName = "i-00000001";
        setup.fails(TAKE_OVER, 1, "it serves as");
        member.newWayFails = true;
        setup.fails(TAKE_OVER, 1, "The old etcd.service runs with its data");
        assertEquals(Way.OLD, member.way);
        assertFalse(member.has(NodePaths.SETTINGS) || member.has(TakenOverUnit.SWITCH));
    }

    @Test
    void theOldUnitNeverStartsWithoutItsData() {
        host.on("systemctl reset-failed", _ -> {
            ScratchDirectory.deleteTree(host.machine.path("/data/member"));
            return new ProgramRunner.Result(0, "", "");
        });
        setup.fails(TAKE_OVER, 1, "the old unit could form a second cluster");
        assertEquals(Way.STOPPED, member.way);
    }

    /** Each file is written with one call, so this also ends the run between any two files. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"etcd.service, true, false", "etcd3.service, true, false", "etcd3.service, false, true"})
    void aRunThatEndsAtAnyStepCanBeRepeated(String unit, boolean boots, boolean goesBack) throws IOException {
        for (int step = 1; ; step++) {
            ForeignMember node = new ForeignMember(directory, unit);
            node.newWayFails = goesBack;
            if (!endsAt(step, node)) {
                assertTrue(step > 20, "only " + step + " steps");
                return;
            }
            node.newWayFails = false;
            if (boots) {
                node.boot();
                assertNotEquals(Way.STOPPED, node.way, "after step " + step);
            }
            if (node.has("/etc/etcd-aws/take-over.unfinished")) {
                node.setup.refuses("", 1, "a takeover was interrupted");
            }
            node.setup.succeeds(TAKE_OVER);
            assertEquals(Way.NEW, node.way, "after step " + step);
            assertTrue(node.enabled.contains(SystemdUnits.PERIODIC), "after step " + step);
        }
    }

    /** No code of {@code setup} reacts to an error, as none does to a kill. */
    private static boolean endsAt(int step, ForeignMember node) {
        AtomicInteger left = new AtomicInteger(step);
        node.host.fault = real -> command -> {
            if (!String.join(" ", command).matches("(" + SetupFixture.READING + ").*") && left.decrementAndGet() == 0) {
                throw new UnknownError("killed");
            }
            return real.to(command);
        };
        try {
            node.host.clock.run(() -> node.setup.lines.run("setup " + TAKE_OVER));
        } catch (UnknownError _) {
            return true;
        }
        return left.get() <= 0;
    }
}
