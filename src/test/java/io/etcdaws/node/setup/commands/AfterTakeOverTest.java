package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.ChildProcessRunner;
import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.rules.setup.UnitOverride;
import io.etcdaws.node.rules.takeover.TakenOverUnit;
import io.etcdaws.node.setup.FakeHost;
import io.etcdaws.node.setup.commands.ForeignMember.Way;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the operator has relied on before a takeover must stay, on the member and on its replacements. */
@Tag("thorough")
class AfterTakeOverTest {
    private static final String TAKE_OVER = "--take-over";

    @TempDir
    Path directory;

    private ForeignMember member;
    private FakeHost host;

    private void create(String unit) throws IOException {
        member = new ForeignMember(directory, unit);
        host = member.host;
    }

    @BeforeEach
    void createMember() throws IOException {
        create(SystemdUnits.ETCD);
    }

    private SetupFixture newInstance() throws IOException {
        return new SetupFixture(Files.createTempDirectory(directory, "new"));
    }

    private static List<String> linesOf(FakeHost machine, String file, String without) throws IOException {
        return machine.read(file)
                .lines()
                .filter(line -> !line.matches("|#.*|.*(" + without + ").*"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[Service]\nExecStart=/usr/bin/etcd --config-file /etc/etcd.yml",
                "[Service]\nEnvironment=ETCD_MAX_WALS=1"
            })
    void aReplacementDiffersOnlyInItsNameAndAddresses(String unitOfImage) throws IOException {
        member.setup.succeeds(TAKE_OVER);
        SetupFixture next = newInstance();
        next.host.write(NodePaths.PACKAGED_ETCD, "");
        if (!unitOfImage.isEmpty()) {
            next.host.write("/usr/lib/systemd/system/etcd.service", unitOfImage);
        }

        next.succeeds(member.optionsForNewInstances());

        assertEquals(
                linesOf(host, TakenOverUnit.SWITCH, "member.env|runtime.env|STATE_DIRECTORY|ExecStart=."),
                linesOf(next.host, UnitOverride.FILE, "ExecStart=.|SyslogIdentifier"));
        assertEquals(
                linesOf(host, NodePaths.ETCD_SETTINGS, "ADVERTISE|LISTEN_PEER"),
                linesOf(next.host, NodePaths.ETCD_SETTINGS, "LISTEN_PEER"));
        assertTrue(next.host.read(NodePaths.ETCD_SETTINGS).contains("\nGOGC=50\n"));
        assertEquals(host.read(NodePaths.SETTINGS), next.host.read(NodePaths.SETTINGS));
        assertEquals(
                unitOfImage.isEmpty(), Files.exists(next.host.machine.path(NodePaths.UNITS + "/" + SystemdUnits.ETCD)));
        assertTrue(next.succeeds("--again").contains("nothing to change"));
    }

    @Test
    void aReplacementWithoutEtcdIsRefused() throws IOException {
        member.setup.succeeds(TAKE_OVER);
        newInstance().refuses(member.optionsForNewInstances(), 1, "there is no etcd in /usr/local/bin or /usr/bin");
    }

    /** Runs the command of the drop-in, with an etcd that prints its variables. */
    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.9", "[fd00::9]"})
    void aReplacementListensAtTheAddressOfItsPeersFile(String address) throws IOException {
        member.hasFlags("--listen-client-urls https://10.0.0.1:2379,http://127.0.0.1:2379");
        member.setup.succeeds(TAKE_OVER);
        SetupFixture next = newInstance();
        Path etcd = next.host.write(
                NodePaths.PACKAGED_ETCD, "#!/bin/sh\necho \"$ETCD_LISTEN_PEER_URLS $ETCD_LISTEN_CLIENT_URLS\"");
        Files.setPosixFilePermissions(etcd, PosixFilePermissions.fromString("rwx------"));
        next.succeeds(member.optionsForNewInstances());
        String script = next.host
                .read(UnitOverride.FILE)
                .replaceFirst("(?s).*/bin/sh -c '(.*?)'.*", "$1")
                .replace("$$", "$")
                .replace("%%", "%");

        String printed = new ChildProcessRunner(Map.of(
                        "PATH",
                        String.valueOf(etcd.getParent()),
                        "ETCD_ADVERTISE_CLIENT_URLS",
                        "https://" + address + ":2379"))
                .require("/bin/sh", "-c", script);

        assertEquals("http://" + address + ":2380 https://" + address + ":2379,http://127.0.0.1:2379", printed);
    }

    @Test
    void theNumberOfThreadsIsKeptUnlessItIsThatOfTheProcessors() {
        assertEquals(Map.of(), TakenOverUnit.ofRuntime(Map.of("GOMAXPROCS", "2", "HOME", "/"), "2"));
        assertEquals(Map.of("GOMAXPROCS", "1"), TakenOverUnit.ofRuntime(Map.of("GOMAXPROCS", "1"), "2"));
    }

    @ParameterizedTest
    @CsvSource({"0, 0, true", "4711, 1, true", "4711, 0, false"})
    void etcdUsesCopiesOfKeysThatRootMayKeepToItself(int user, int codeOfReading, boolean copies) throws IOException {
        member.hasFlags("--key-file /etc/ssl/key.pem --auth-token jwt,priv-key=/etc/ssl/key.pem");
        host.write("/etc/ssl/key.pem", "secret");
        host.write("/proc/7/status", "Uid:\t" + user + "\n");
        host.exits("setpriv --reuid=etcd --regid=etcd --init-groups --no-new-privs test -r", codeOfReading);

        member.setup.succeeds(TAKE_OVER);

        String used = (copies ? "/etc/etcd-aws/copies" : "") + "/etc/ssl/key.pem";
        assertEquals("secret", host.read(used));
        assertEquals(
                2,
                host.read(NodePaths.ETCD_SETTINGS)
                        .lines()
                        .filter(it -> it.endsWith("=" + used))
                        .count());
        assertEquals(copies, member.enabled.containsAll(KeyCopies.UNITS));
        assertTrue(member.optionsForNewInstances().contains("ETCD_KEY_FILE=/etc/ssl/key.pem"));
        assertTrue(member.setup.succeeds("--again").contains("nothing to change"));
    }

    @Test
    void aFailedTakeoverLeavesNoCopyOfAKey() throws IOException {
        member.hasFlags("--key-file /key.pem");
        host.write("/key.pem", "secret");
        member.newWayFails = true;

        member.setup.fails(TAKE_OVER, 1, "The old etcd.service runs with its data");

        assertFalse(member.has(KeyCopies.copyOf("/key.pem")) || member.has(KeyCopies.LIST));
    }

    @Test
    void theLinkThatTheUnitRunsCountsAndNotItsTarget() throws IOException {
        member.link(NodePaths.PACKAGED_ETCD, host.machine.path("/opt/etcd/etcd"));
        host.write("/proc/7/cmdline", "/usr/bin/" + host.read("/proc/7/cmdline"));
        member.link(NodePaths.ETCD, host.machine.path("/opt/etcd/etcd"));
        member.setup.refuses(TAKE_OVER, 1, "/usr/local/bin/etcd would run in place of /usr/bin/etcd");
        Files.delete(host.machine.path(NodePaths.ETCD));

        member.setup.succeeds(TAKE_OVER);

        assertFalse(Files.isSymbolicLink(host.machine.path(NodePaths.ETCD)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOldUnitThatConflictsWithTheNewOneIsMaskedUnlessItMustRunAgain(boolean fails) throws IOException {
        create("etcd3.service");
        host.prints("systemctl show --value -p Conflicts", "shutdown.target etcd.service");
        member.newWayFails = fails;

        host.clock.run(() -> member.setup.lines.run("setup " + TAKE_OVER));

        assertEquals(fails ? Way.OLD : Way.NEW, member.way);
        assertEquals(!fails, member.has("/etc/systemd/system.control/etcd3.service"));
    }

    @Test
    void thePeersFileOfTheOperatorStays() throws IOException {
        host.write(NodePaths.PEERS_FILE, "ETCD_NAME=mine\n");

        member.setup.succeeds(TAKE_OVER);
        member.setup.succeeds("--again");

        assertEquals("ETCD_NAME=mine\n", host.read(NodePaths.PEERS_FILE));
    }

    /** Release 0.5.0 has advised these steps. */
    @Test
    void whatAnEarlierWayBackHasLeftDoesNotStopASecondTakeover() throws IOException {
        create("etcd3.service");
        member.setup.succeeds(TAKE_OVER);
        Files.delete(host.machine.path(TakenOverUnit.SWITCH));
        Files.move(host.machine.path(NodePaths.CONFIGURATION), host.machine.path("/etc/etcd-aws.old"));
        member.link(NodePaths.ETCD, host.machine.path("/opt/etcd/etcd"));
        host.prints("systemctl show --value -p FragmentPath etcd.service", NodePaths.UNITS + "/" + SystemdUnits.ETCD);
        member.boot();

        member.setup.succeeds(TAKE_OVER);

        assertEquals(List.of(Way.NEW, 2), List.of(member.way, member.stops));
    }
}
