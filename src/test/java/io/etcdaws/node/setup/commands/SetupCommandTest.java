package io.etcdaws.node.setup.commands;

import static io.etcdaws.node.setup.FakeHost.program;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.etcdaws.membership.peersfile.ActivityLock;
import io.etcdaws.node.ProgramRunner.Result;
import io.etcdaws.node.rules.setup.NodePaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class SetupCommandTest extends FreshMachineTest {
    private static final String BLANK = "\0".repeat(1 << 20);
    private static final String SIGNAL = "--signal etcd/Group --audit-log /log --set AUDIT_LOG_COPY=/copy ";

    private String everything() throws IOException {
        host.write("/dev/b", BLANK);
        return host.release("/etcd.tar.gz", program("amd", "1"))
                + " --data-device /dev/b --tls-authority /ca --tls-client /client"
                + " --session-manager --ec2-clock --metrics " + SIGNAL;
    }

    @Test
    void aDryRunShowsThePlanAndChangesNothing() throws IOException {
        String options = everything() + "--dry-run";
        Map<String, String> before = host.files();

        setup.succeeds(options);
        for (String step : List.of(
                "format /dev/b",
                "install etcd from /etcd.tar.gz",
                "write /etc/etcd-aws/etcd.env",
                "signal etcd/Group")) {
            assertTrue(setup.lines.results().contains("would " + step), setup.lines.results());
        }
        setup.succeeds(options + " --output json");
        JsonObject plan = setup.lines.json().getAsJsonObject();
        assertEquals(
                "{\"device\":\"/dev/b\",\"format\":true}", plan.get("mount").toString());
        assertEquals("none", plan.get("restartEtcd").getAsString());
        setup.assertUnchanged(before);
        setup.refuses(options + " --tls-authority /missing", 1, "cannot read /missing");
    }

    @Test
    void aSecondRunChangesNothingAndRestartsNothing() throws IOException {
        setup.succeeds(everything());
        assertEquals(List.of("mkfs.ext4 -q -m 1 -L etcd-data /dev/b"), host.calls("mkfs"));
        assertEquals(List.of("aws signal etcd Group true"), host.calls("aws"));
        assertEquals(program("amd", "1"), host.read("/usr/local/bin/etcd"));
        assertEquals(
                Path.of("/var/lib/etcd-aws/etcd-peers"),
                Files.readSymbolicLink(host.machine.path("/etc/sysconfig/etcd-peers")));
        host.exits("mountpoint", 0);
        host.exits("systemctl cat", 0);

        assertTrue(setup.succeeds("--again --output json").contains("nothing to change"));
        assertEquals(
                0,
                setup.lines.json().getAsJsonObject().getAsJsonArray("changed").size());
        assertEquals(
                List.of(),
                host.calls.stream()
                        .filter(call -> call.matches("mkfs.*|fetch.*|.*restart.*"))
                        .toList());
    }

    @Test
    void theCommandOfTheManualOpensBothPortsOfTheMetrics() throws IOException {
        String documented = Files.readAllLines(Path.of("docs/operate/monitoring.md")).stream()
                .filter(line -> line.startsWith("etcd-aws setup") && line.contains("METRICS"))
                .findFirst()
                .orElseThrow();
        setup.succeeds("--role member");
        assertFalse(host.read("/etc/etcd-aws/etcd-aws.env").contains("METRICS_ADDRESS"));

        setup.succeeds(documented.replace("etcd-aws setup ", ""));

        String written =
                (host.read("/etc/etcd-aws/etcd-aws.env") + host.read("/etc/etcd-aws/etcd.env")).replaceAll("[\"']", "");
        assertTrue(written.contains("ETCD_AWS_MANAGEMENT_METRICS_ADDRESS=0.0.0.0:2382\n"), written);
        assertTrue(written.contains("ETCD_LISTEN_METRICS_URLS=http://0.0.0.0:2381\n"), written);
    }

    @Test
    void onlyADirectoryForSnapshotsIsMadeWritableForTheService() throws IOException {
        String dropIn = "/etc/systemd/system/etcd-aws.service.d/snapshots.conf";
        setup.succeeds("--set ETCD_AWS_SNAPSHOT_LOCATION=s3://bucket/etcd");
        assertFalse(Files.exists(host.machine.path(dropIn)));

        setup.succeeds("--again --set ETCD_AWS_SNAPSHOT_LOCATION=file:///mnt/backups");

        assertTrue(host.read(dropIn).endsWith("[Service]\nReadWritePaths=\"-/mnt/backups\"\n"), host.read(dropIn));
        assertEquals(1, host.calls("systemctl daemon-reload").size(), host.calls::toString);
    }

    @Test
    void aNodeThatLeavesPeriodicModeLosesTheLockFileOfThatMode() throws IOException {
        String lock = ActivityLock.ofPeriodicMode(Path.of(NodePaths.STATE, "etcd-peers"))
                .path()
                .toString();
        setup.succeeds("--role member");
        host.write(lock, "");
        host.exits("systemctl -q is-enabled etcd-aws.service", 0);

        setup.succeeds("--again --role once");

        assertFalse(Files.exists(host.machine.path(lock)));
    }

    @Test
    void aFailedCheckComesBeforeEveryChange() throws IOException {
        String options = everything().replace(SIGNAL, "").replace("--session-manager", "");
        host.write("/dev/used", "data");

        setup.refuses(options + "--data-device /dev/used", 1, "is not blank, and etcd-aws setup did not format it");
        setup.refuses(options + "--data-device /dev/none", 1, "the device /dev/none does not exist");
        setup.refuses(options + "--tls-authority /missing", 1, "cannot read /missing");
        setup.refuses(options + "--etcd-sha256 " + "0".repeat(64), 1, "nothing of it was installed");
        setup.refuses(
                options + host.release("/arm", program("arm", "")), 1, "does not match this machine's architecture");
        setup.refuses("--again", 1, "has not run on this machine yet");
        for (String refused : List.of("--once", "--config a", "--timeout 5s", "--force-empty-cluster")) {
            setup.refuses(refused, 2, "unknown option '" + refused.split(" ", 2)[0]);
        }
        host.prints("id -u", "1000");
        setup.refuses(options, 1, "run this as root");
    }

    @Test
    void anEtcdWithItsDataElsewhereIsNotTakenOver() throws IOException {
        host.prints("systemctl show --value -p MainPID", "7");
        host.machine.link("/proc/7/fd/3", "/data/etcd/member/snap/db");

        setup.refuses("", 1, "has its data in /data/etcd.");
    }

    @Test
    void autoTakesTheOneBlankDiskOrTheOneThatWasPrepared() throws IOException {
        host.write("/etc/fstab", "# no line break");
        host.write("/dev/a", BLANK + "text");
        host.write("/dev/b", BLANK);
        host.write("/dev/c", BLANK);
        host.prints("lsblk", "/dev/a disk 0   EBS\n/dev/b disk 0   \n/dev/c disk 0   EBS\n");
        setup.refuses("--data-device auto", 1, "but found 2: /dev/b /dev/c.");
        host.exits("blkid -p /dev/c", 0);

        setup.succeeds("--data-device auto");
        assertEquals(List.of("mkfs.ext4 -q -m 1 -L etcd-data /dev/b"), host.calls("mkfs"));

        host.prints("blkid -L etcd-data", "/dev/c\n");
        host.prints("blkid -p -o value -s LABEL /dev/c", "etcd-data\n");
        setup.succeeds("--again");
        assertEquals(List.of(), host.calls("mkfs"));
        assertEquals(List.of("mount /var/lib/etcd"), host.calls("mount "));
        assertTrue(host.read("/etc/fstab").matches("# no line break\nLABEL=etcd-data /var/lib/etcd [^\n]*\n"));
    }

    @Test
    void aDiskThatGetsContentAfterThePlanIsNotFormatted() throws IOException {
        String options = everything();
        host.on(
                "systemctl try-restart",
                _ -> new Result(0, host.write("/dev/b", "data").toString(), ""));

        setup.fails(options, 1, "/dev/b is no longer blank");
        assertEquals(List.of(), host.calls("mkfs"));
    }

    @Test
    void aVersionIsDownloadedForThisProcessorAndCheckedWithThePublishedChecksum() throws IOException {
        String release = "https://github.com/etcd-io/etcd/releases/download/v3.6.17/";
        String name = "etcd-v3.6.17-linux-arm64.tar.gz";
        String checksum = host.release(release + name, program("amd", "")).replaceAll(".* ", "");
        host.downloads.put(
                release + "SHA256SUMS", host.write("/sums", "00  other.tar.gz\n" + checksum + "  " + name + "\n"));
        host.prints("uname -m", "aarch64");

        setup.succeeds("--etcd 3.6.17");

        assertTrue(host.read("/etc/etcd-aws/setup.options").contains("--etcd\n3.6.17\n--etcd-sha256\n" + checksum));
    }

    @Test
    void aNewPermissionForS3IsTriedAgain() throws IOException {
        host.deniedDownloads = 3;

        setup.succeeds(host.release("s3://bucket/etcd", program("amd", "")));

        assertEquals(4, host.calls("fetch").size());
    }

    @Test
    void theSessionManagerAgentIsInstalledAndAFailureDoesNotStopSetup() throws IOException {
        host.prints("dpkg --print-architecture", "arm64\n");
        assertTrue(
                setup.succeeds("--session-manager").contains("you cannot connect to this node with Session Manager"));

        host.downloads.put(
                "https://s3.eu-west-1.amazonaws.com/amazon-ssm-eu-west-1/latest/debian_arm64/amazon-ssm-agent.deb",
                host.write("/agent", ""));
        assertFalse(setup.succeeds("--again").contains("you cannot connect"));
        assertTrue(host.calls("apt-get").getFirst().endsWith("/amazon-ssm-agent.deb"));
    }

    @Test
    void anImageStartsNothingAndGetsItsClassArchive() {
        setup.succeeds("--no-start --no-tls");

        assertEquals(List.of(), host.calls("systemctl --no-block"));
        assertEquals(List.of("/opt/etcd-aws/etcd-aws --launcher-archive"), host.calls("/opt"));
    }

    private void assertReported(String options, int code, String reason) throws IOException {
        host.write("/dev/console", "");
        host.calls.clear();
        assertEquals(
                code, host.clock.run(() -> setup.lines.run("setup " + options)).code());
        String line = host.read("/dev/console").strip();
        assertTrue(line.matches("etcd-aws: setup failed: " + reason), line);
        assertEquals(
                List.of(
                        "aws log /log setup/i-1 " + line,
                        "aws log /copy setup/i-1 " + line,
                        "aws signal etcd Group false"),
                host.calls("aws"));
    }

    @Test
    void eachKindOfFailureIsOneLineOnTheConsoleAndInTheLogsBeforeTheSignal() throws IOException {
        assertReported(SIGNAL + "--role 'a\"b\\ü'", 2, "--role must be member, once or proxy, not a b");
        assertReported("--nonsense " + SIGNAL, 2, "unknown option '--nonsense'.*");
        assertReported(SIGNAL + "--group", 2, "--group requires a value");
        assertReported(SIGNAL + "--again", 1, "etcd-aws setup has not run on this machine yet");
        assertReported(SIGNAL + "--data-device /dev/none", 1, "the device /dev/none does not exist");
        assertReported(SIGNAL + "--tls-authority /missing", 1, "cannot read /missing");
        host.exits("/opt/etcd-aws/etcd-aws snapshot save --if-upgrading", 8);
        assertReported(SIGNAL, 1, "an upgrade needs a snapshot: it said no. The changes stay.*");
        host.exits("curl", 7);
        host.prints("journalctl -q -t etcd-aws ", "waiting for 3 instances\n");
        assertReported("--again", 1, "not ready after 900 s.*waiting for 3 instances / . The changes stay.*");
        host.exits("chown", 1);
        assertReported(SIGNAL, 1, "chown etcd:etcd .* it said no. This node is as it was before.*");
    }

    @Test
    void anOptionOfALaterVersionIsRefused() throws IOException {
        host.write("/etc/etcd-aws/setup.options", "--role\nmember\n--tls-key-type\nrsa\n");

        setup.refuses("--again", 2, "unknown option --tls-key-type, which a later version");
    }

    @Test
    void theAgentComesBeforeTheDownloadsAndChecksAndIsNamedIfTheyFail() throws IOException {
        host.downloads.put(
                "https://s3.eu-west-1.amazonaws.com/amazon-ssm-eu-west-1/latest/debian_/amazon-ssm-agent.deb",
                host.write("/dev/used", "data"));
        setup.refuses("--session-manager --role nonsense", 2, "--role must be");

        setup.fails("--session-manager --etcd 3.6.17", 1, "cannot fetch");
        assertEquals(1, host.calls("apt-get").size());
        setup.lines.environment.put("INSTALLED_FOR_SETUP", "Java");
        setup.fails(
                "--session-manager --data-device /dev/used",
                1,
                "nothing but Java and the Session Manager agent was changed");
    }

    @Test
    void aDiskIsNotMountedOverDataButAfterItWasMovedAway() throws IOException {
        setup.succeeds("");
        host.write("/dev/b", BLANK);
        host.write("/var/lib/etcd/member/snap/db", "data");

        for (String more : List.of("", "--dry-run")) {
            setup.refuses(
                    "--again --data-device /dev/b " + more,
                    1,
                    "would hide the data in /var/lib/etcd. To fix: move the data");
        }
        Files.move(host.machine.path("/var/lib/etcd"), host.machine.path("/var/lib/etcd.old"));
        setup.succeeds("--again --data-device /dev/b --no-start --signal ''");
        assertEquals(List.of("mount /var/lib/etcd"), host.calls("mount "));
    }

    @Test
    void dataThatComesAfterThePlanIsNotHiddenEither() throws IOException {
        host.on(
                "mkfs",
                _ -> new Result(
                        0, host.write("/var/lib/etcd/member/snap/db", "data").toString(), ""));

        setup.fails(everything(), 1, "as it was before, except for the formatting of /dev/b");
        assertEquals(List.of(), host.calls("mount "));
    }

    @Test
    void aMemberWithoutTlsIsToldWhichCommandAddsIt() throws IOException {
        setup.succeeds("--no-tls");
        host.write("/var/lib/etcd/member/snap/db", "data");

        setup.refuses("--again --tls-authority /ca", 1, "To add TLS to a running cluster, use etcd-aws tls enable");
        setup.refuses("--tls-authority /ca", 1, "To add TLS to a running cluster, use etcd-aws tls enable");
        setup.succeeds("--again");
    }

    @Test
    void eachSettingThatGoesIsShownAndAMemberKeepsThoseThatItNeeds() throws IOException {
        String needed = "--tls-authority /ca --cluster-token prod ";
        setup.succeeds(needed + "--metrics --etcd-set ETCD_A=1 --set B=1");
        setup.succeeds("--dry-run");
        assertTrue(setup.lines.results().contains("would remove ETCD_CERT_FILE from /etc/etcd-aws/etcd.env"));
        host.write("/var/lib/etcd/member/snap/db", "data");
        host.write("/etc/etcd-aws/etcd-aws.env", host.read("/etc/etcd-aws/etcd-aws.env") + "BROKEN='\n");

        setup.refuses("--cluster-token prod", 1, "the other nodes could no longer talk to it. Use --again");
        setup.refuses("--tls-authority /ca", 1, "ETCD_AWS_ETCD_CLUSTER_TOKEN");
        String said = setup.succeeds(needed + "--set B=2");
        for (String change : List.of("remove --metrics from", "remove ETCD_A from", "change B from 1 to 2 in")) {
            assertTrue(said.contains(change), said);
        }
    }

    @Test
    void noPasswordIsPrintedOrReported() throws IOException {
        setup.succeeds("");
        String url = "https://me:hunter2@files.invalid/etcd?signature=hunter2";
        String options = SIGNAL + host.release(url, program("amd", ""))
                + " --set HTTPS_PROXY=me:hunter2@proxy --set AWS_SECRET_ACCESS_KEY=hunter2 ";

        for (String more : List.of(
                "--dry-run",
                "--dry-run --output json",
                "--etcd-sha256 " + "0".repeat(64),
                url,
                "--tls-client " + url + " --tls-authority /ca",
                "")) {
            host.clock.run(() -> setup.lines.run("setup " + options + more));
            String said = setup.lines.results() + setup.lines.errors();
            assertTrue(said.contains("https://***@files.invalid/etcd?***"), said);
            assertFalse((said + host.read("/dev/console") + host.calls("aws")).contains("hunter2"), said);
        }
    }
}
