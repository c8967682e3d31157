package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Whatever another tool leaves on a disk as its backup, a restore either takes it, or says what to name instead. */
@Tag("other-backups")
class OtherToolsIT extends RecordingTest {
    /**
     * Each row has the tool, the commands that leave what it leaves, what the operator names, and what the last restore prints. The test follows the
     * advice of each refusal. The files of real etcd are in {@code $S}: {@code old.db} has revision 2, {@code new.db} has revision 3, and the log of
     * {@code data} has revision 4. The log in {@code foreign} is longer, and from another cluster.
     */
    private static final String BACKUPS = """
            etcdctl             | cp $S/new.db snapshot.db                                              | snapshot.db    | (revision 3,
            etcdctl, killed     | head -c 10000 $S/new.db >s.db.part                                    | s.db.part      | save that snapshot again
            etcdctl, its folder | cp $S/old.db a.db; head -c 10000 $S/new.db >b.db.part                 | .              | (revision 2,
            cp of the database  | cp $S/data/member/snap/db .                                           | db             | (revision 3,
            cp of the directory | cp -r $S/data .                                                       | data           | (revision 4,
            a link into it      | cp -r $S/data .; ln -s data/member/snap/db link.db                    | link.db        | (revision 4,
            its log, cut off    | cp -r $S/data .; truncate -s 100 data/member/wal/*.wal                | data           | is cut off, damaged
            the same, in its last write | cp -r $S/data .; truncate -s $(grep -abo 'only in' data/member/wal/*.wal -m 1 >at; cut -d: -f1 at) data/member/wal/*.wal | data | is cut off, damaged
            its log, zeros in it | cp -r $S/data .; dd if=/dev/zero of=$(ls data/member/wal/*.wal) bs=8 count=1 conv=notrunc status=none | data | is cut off, damaged
            its log, packed     | cp -r $S/data .; gzip -1 data/member/wal/*.wal                        | data           | is cut off, damaged or packed
            its log, a dead link | cp -r $S/data .; rm -r data/member/wal; ln -s /none data/member/wal  | data           | is cut off, damaged
            its database, packed | cp -r $S/data .; gzip data/member/snap/db                            | data           | only applies to a plain file db
            another member's log | mkdir member; cp -r $S/data/member/snap $S/foreign/wal member        | .              | (revision 3,
            the same, its warning | mkdir member; cp -r $S/data/member/snap $S/foreign/wal member       | .              | belongs to no member
            tar of it           | tar -C $S -czf etcd.tgz data                                          | etcd.tgz       | (revision 4,
            zip of it           | $JAR -cMf etcd.zip -C $S data                                         | etcd.zip       | Unpack it with unzip
            zip of two          | $JAR -cMf all.zip -C $S old.db -C $S new.db                           | all.zip        | Unpack it with unzip
            etcdctl backup      | cp -r $S/v2 .                                                         | v2             | no file in it can be restored
            the same, its db    | cp -r $S/v2 .                                                         | v2/member/snap/db | without --with-v3
            the same, with v3   | cp -r $S/v3 .                                                         | v3             | (revision 2,
            Kubespray           | cp $S/new.db snapshot.db; cp -r $S/v2/member .                        | .              | (revision 3,
            k3s                 | mkdir .metadata; echo {} >.metadata/s-1; $JAR -cMf s-1.zip -C $S new.db | .            | (revision 3,
            RKE                 | mkdir backup etc; cp $S/new.db backup/s; echo {} >etc/s.rkestate; $JAR -cMf s.zip etc backup | s.zip | (revision 3,
            kops                | mkdir -p main/1 main/2; gzip <$S/old.db >main/1/etcd.backup.gz; gzip <$S/new.db >main/2/etcd.backup.gz | main | (revision 3,
            kops, its metadata  | echo '{"etcdVersion":"3.5.21"}' >_etcd_backup.meta                    | _etcd_backup.meta | etcd.backup.gz
            etcd-cloud-operator | head -c -32 $S/new.db >i-1_0000000000000003_etcd.backup               | .              | (revision 3,
            OpenShift           | cp $S/new.db snapshot_1.db; mkdir static-pod-resources; tar -czf static_kuberesources_1.tar.gz static-pod-resources | . | (revision 3,
            the same, its tar   | mkdir static-pod-resources; tar -czf static_kuberesources_1.tar.gz static-pod-resources | static_kuberesources_1.tar.gz | begins with snapshot_
            k0s                 | cp $S/new.db etcd-snapshot.db; echo >k0s.yaml; tar -czf k0s_backup.tar.gz k0s.yaml etcd-snapshot.db | k0s_backup.tar.gz | (revision 3,
            Gardener            | mkdir v2; gzip <$S/new.db >v2/Full-00000000-00000003-17.gz; echo '[{"etcdEvent":' >v2/Incr-00000004-00000009-18 | . | later changes, up to revision 9
            talos-backup        | echo age-encryption.org/v1 >c-1.snap.zst.age                          | c-1.snap.zst.age | age --decrypt
            etcd-aws            | mkdir -p mnt/backups; cp -r $S/../store mnt/backups | . | of group
            """;

    private static final Pattern ADVISED_SOURCE = Pattern.compile("(?m)^ +etcd-aws snapshot restore (\\S+)");

    private Path samples() {
        return directory.resolve("samples");
    }

    private void saveSamples() throws IOException {
        LabNode node = backedUp(groupOf(1).serving().node(0));
        KeyClient etcd = new KeyClient(node);
        Path copy = Files.createDirectories(samples().resolve("data/member"));
        for (String name : List.of("old", "new")) {
            etcd.write("key", name);
            etcdctl(node, "snapshot save " + samples().resolve(name + ".db"));
        }
        node.run("snapshot", "save").succeeded();
        Processes.run("cp -r " + node.dataDirectory() + "/member/snap " + copy);
        etcd.write("key", "only in the log");
        node.terminate();
        Processes.run("cp -r " + node.dataDirectory() + "/member/wal " + copy);
        node.wipeData();
    }

    private void saveForeignLog() throws IOException {
        LabNode node = groupOf(1).serving().node(0);
        KeyClient etcd = new KeyClient(node);
        IntStream.range(0, 40).forEach(_ -> etcd.write("key", "foreign"));
        node.terminate();
        Path copy = Files.createDirectories(samples().resolve("foreign"));
        Processes.run("cp -r " + node.dataDirectory() + "/member/wal " + copy);
        node.wipeData();
    }

    /** Later releases of etcdctl no longer have the command {@code backup}. */
    private void saveWithEtcdctlBackup() {
        LabNode node = groupOf(1, Etcd.V3_5).serving().node(0);
        new KeyClient(node).write("key", "old");
        // etcd commits its database for a snapshot.
        etcdctl(node, "snapshot save " + directory.resolve("unused.db"));
        node.terminate();
        String backup = "ETCDCTL_API=2 " + Etcd.V3_5.binary("etcdctl") + " backup --data-dir " + node.dataDirectory()
                + " --backup-dir " + samples();
        Processes.run(backup + "/v2; " + backup + "/v3 --with-v3");
        node.wipeData();
    }

    @TestFactory
    Stream<DynamicTest> eachBackupIsRestoredOrTheRefusalSaysWhatToName() throws IOException {
        saveSamples();
        saveForeignLog();
        saveWithEtcdctlBackup();
        LabNode node = groupOf(1).serving().node(0).knowingItsData();
        return BACKUPS.lines()
                .map(line -> Stream.of(line.split("\\|", -1)).map(String::strip).toList())
                .map(row ->
                        DynamicTest.dynamicTest(row.getFirst(), () -> check(node, row.get(1), row.get(2), row.get(3))));
    }

    private void check(LabNode node, String commands, String named, String expected) throws IOException {
        Path backup = Files.createTempDirectory(directory, "backup");
        Processes.run("cd " + backup + "; S=" + samples() + "; JAR=" + System.getProperty("java.home") + "/bin/jar; "
                + commands);

        Processes.Result last = followAdvice(node, backup.resolve(named).toString());

        assertSays(last.toString(), expected);
        assertEquals(
                commands.contains("/wal") || commands.contains("gzip data"),
                last.toString().contains("last writes may be missing"),
                last::toString);
        assertEquals(
                last.stdout().contains("The test restore has passed") ? 0 : ExitCode.CONFIGURATION.code(),
                last.exitCode(),
                last::toString);
    }

    private Processes.Result followAdvice(LabNode node, String source) throws IOException {
        Processes.Result result = restore(node, source + " --replace");
        if (result.stderr().contains("Unpack it with tar -xf FILE, and name the directory")) {
            Path unpacked = Files.createTempDirectory(directory, "unpacked");
            Processes.run("cd " + unpacked + "; tar -xf " + source);
            return followAdvice(node, unpacked.toString());
        }
        Matcher advice = ADVISED_SOURCE.matcher(result.stderr());
        return result.exitCode() != 0 && advice.find() && !advice.group(1).equals(source)
                ? followAdvice(node, advice.group(1))
                : result;
    }
}
