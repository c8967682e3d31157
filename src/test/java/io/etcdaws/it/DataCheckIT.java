package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.datadir.DataCheck;
import io.etcdaws.datadir.EtcdData;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.model.Examination.Flaw;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The check of the data agrees with each version of etcd about what is damage, and what a crash may leave. */
class DataCheckIT extends WholeProgramTest {
    private static final String OK = "no damage";

    @ParameterizedTest
    @EnumSource
    void findsDamageAndNothingElse(Etcd version) throws IOException {
        LabNode node = groupOf(1, version, "--snapshot-count=10").serving().node(0);
        for (int key = 0; key < 40; key++) {
            assertTrue(EtcdGateway.put(
                    node,
                    "key-" + key,
                    "x".repeat(key * 3_000).getBytes(StandardCharsets.UTF_8),
                    Duration.ofSeconds(30)));
        }
        // Also commits the database.
        node.etcdctl("defrag").succeeded();
        node.killEtcd();
        Path database = Spoiling.database(node);
        Path log = Spoiling.log(node);
        int end = Spoiling.writtenBytes(log);

        assertFinds(OK, node, database, () -> {});
        assertFinds("both meta pages", node, database, () -> Spoiling.overwrite(database, 0, new byte[8192]));
        assertFinds("has a wrong header", node, database, () -> Spoiling.damageDatabase(node));
        assertFinds("of the database is", node, database, () -> cut(database, 16384));
        assertFinds("but the database has entry 0", node, database, () -> cut(database, 0));
        assertFinds("wrong checksum", node, log, () -> Spoiling.replace(log, "key-7", "key-8"));
        assertFinds(
                "a hole, and is damaged (the write-ahead log ends at entry", node, log, () -> Spoiling.tearLog(node));
        assertFinds("log ends at entry", node, log, () -> cut(log, end / 2));
        // A crash in the middle of a write: a record of 1024 bytes has only its length and its type.
        byte[] begun = {0, 4, 0, 0, 0, 0, 0, 0, 8, 2, 16, 1, 26, 100};
        assertFinds(OK, node, log, () -> Spoiling.overwrite(log, (end + 7L) / 8 * 8, begun));
    }

    private static void cut(Path file, long size) {
        Processes.run("truncate -s " + size + " " + file);
    }

    /** Puts the file back afterwards. */
    private static void assertFinds(String expected, LabNode node, Path file, Runnable spoil) throws IOException {
        byte[] before = Files.readAllBytes(file);
        spoil.run();
        DataCheck check = new EtcdData(node.dataDirectory(), EtcdData.Origin.SETTING, Optional.empty()).newCheck();
        Optional<Flaw> flaw = check.findDamage();
        assertEquals(expected.startsWith("a hole"), check.logHasHole());
        String found = flaw.map(it -> (it.kind() == Flaw.Kind.LOG_WITH_HOLE ? "a hole, and " : "") + it)
                .orElse(OK);
        assertTrue(found.contains(expected), found);
        Files.write(file, before);
    }
}
