package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.rules.takeover.TakenOverUnit;
import io.etcdaws.node.setup.commands.ForeignMember.Way;
import io.etcdaws.released.EachRelease;
import io.etcdaws.released.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;

/** Opens the files of a takeover that a release had brought as far as the start of etcd. */
@ParameterizedClass
@EachRelease(since = "0.5.0")
class ReleasedTakeOverTest {
    private static final String UNFINISHED = "/etc/etcd-aws/take-over.unfinished";

    private final Release release;
    private final Path stored;
    private ForeignMember member;
    private List<String> files;

    ReleasedTakeOverTest(Release release) {
        this.release = release;
        stored = release.files().resolve("node/taking-over");
    }

    @BeforeEach
    void createMember(@TempDir Path directory) throws IOException {
        member = new ForeignMember(directory, "etcd3.service");
        try (Stream<Path> all = Files.walk(stored)) {
            files = all.filter(Files::isRegularFile)
                    .map(file -> "/" + stored.relativize(file))
                    .toList();
        }
        for (String file : files) {
            member.host.write(file, released(file));
        }
        member.host.write("/etc/ssl/key.pem", "a sample of a key\n");
        member.link("/usr/local/bin/etcd", member.host.machine.path("/opt/etcd/etcd"));
        member.enabled.add("etcd.service");
    }

    @Test
    void finishesItWithoutAnotherStopOfEtcd() throws IOException {
        member.boot();

        assertTrue(member.setup.succeeds("--take-over").contains("continuing a takeover"));

        assertFalse(member.has(UNFINISHED));
        assertStaysTakenOver();
    }

    @Test
    void goesBackToTheOldUnitAndLeavesNoFile() throws IOException {
        member.newWayFails = true;
        member.boot();

        member.setup.fails("--take-over", 1, "The old etcd3.service runs with its data");

        assertEquals(Way.OLD, member.way);
        assertEquals(List.of(), files.stream().filter(member::has).toList());
    }

    /** A finished takeover has the same files, apart from its record. */
    @Test
    void aLaterSetupKeepsAFinishedTakeover() throws IOException {
        Files.delete(member.host.machine.path(UNFINISHED));
        member.boot();

        member.setup.succeeds("--again");

        assertStaysTakenOver();
    }

    /** The upgrade notes advise this. */
    @Test
    void aRepeatedTakeoverPrintsTheLineForNewInstancesAndLeavesEtcdRunning() throws IOException {
        Files.delete(member.host.machine.path(UNFINISHED));
        member.boot();

        member.setup.succeeds("--take-over");

        String line = member.setup
                .lines
                .results()
                .lines()
                .filter(it -> it.contains("; etcd-aws setup --"))
                .findFirst()
                .orElseThrow();
        assertTrue(line.contains(" --etcd-set ETCD_SNAPSHOT_COUNT=5"), line);
        assertTrue(line.contains(" --etcd-set ETCD_LISTEN_PEER_URLS=http://self:2380"), line);
        assertEquals(List.of(Way.NEW, 0), List.of(member.way, member.stops));
    }

    private void assertStaysTakenOver() throws IOException {
        assertEquals(List.of(Way.NEW, 0), List.of(member.way, member.stops));
        for (String file : files.stream().filter(it -> !it.equals(UNFINISHED)).toList()) {
            String expected = released(file);
            if (file.equals(TakenOverUnit.SWITCH) && release.version().equals("0.5.0")) {
                expected = expected.replace("RestartSec=3s\n", "RestartSec=3s\nUnsetEnvironment=\n")
                        + "Environment=STATE_DIRECTORY=/var/lib/etcd-aws\n";
            }
            assertEquals(settingsIn(expected), settingsIn(member.host.read(file)), file);
        }
    }

    private String released(String file) throws IOException {
        return Files.readString(Path.of(stored + file));
    }

    private static List<String> settingsIn(String text) {
        return text.lines().filter(line -> !line.startsWith("#")).toList();
    }
}
