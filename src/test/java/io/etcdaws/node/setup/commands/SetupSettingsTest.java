package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.setup.MemberDatabase;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code setup} writes no settings with which etcd would stay down, or would lose its member. */
class SetupSettingsTest extends FreshMachineTest {
    private static final String HTTPS = " --set ETCD_CLIENT_SCHEME=https --set ETCD_PEER_SCHEME=https";
    private static final String HELP = """

              --snapshot-count '100000'
              --heartbeat-interval '100'
              --election-timeout '1000'
              --quota-backend-bytes '0'
            """;

    @BeforeEach
    void writeWrongAuthority() throws IOException {
        host.write("/ca.pem", "no certificate");
    }

    private void hasMemberWithTls() throws IOException {
        MemberDatabase.write(
                host.write("/var/lib/etcd/member/snap/db", ""), "https://10.0.0.1:2380", "https://10.0.0.1:2379");
    }

    @ParameterizedTest
    @CsvSource({
        "--set ETCD_AWS_CHANGES_RETENSION=72h, did you mean ETCD_AWS_CHANGES_RETENTION",
        "--etcd-set ETCD_AWS_CHANGES_RETENSION=72h, did you mean ETCD_AWS_CHANGES_RETENTION",
        "--dry-run --set ETCD_AWS_RECONCILE_INTERVAL=often, reconcile.interval is 'often'",
        "--set ETCD_AWS_LOG_LEVEL=loud, log.level is 'loud'",
        "--no-start --set ETCD_AWS_ETCD_TLS_CA_FILE=/ca.pem, but TLS is off",
        "--tls-authority /ca --set ETCD_AWS_ETCD_USERNAME=root, Set both or neither",
        "--set ETCD_CLIENT_SCHEME=https --set ETCD_AWS_ETCD_TLS_CA_FILE=/ca.pem, /ca.pem",
        "--etcd-set ETCD_CERT_FILE=/absent.pem, cannot read /absent.pem",
        "--dry-run --etcd-set ETCD_QUOTA_BACKEND_BYTE=8589934592, did you mean ETCD_QUOTA_BACKEND_BYTES?",
        "--etcd-set ETCD_SNAPSHOT_CUONT=5, did you mean ETCD_SNAPSHOT_COUNT?",
        "--settings ETCD_QUOTA_BACKEND_BYTE=8GiB, did you mean ETCD_QUOTA_BACKEND_BYTES?",
        "--etcd-set ETCD_SNAPSHOT_COUNT=many, must be a number",
        "--etcd-set ETCD_HEARTBEAT_INTERVAL=500, at least five times"
    })
    void settingsThatCannotStartAreNotWritten(String options, String reason) throws IOException {
        host.write("/usr/bin/etcd", HELP);
        setup.refuses(options, 2, reason);
    }

    @ParameterizedTest
    @CsvSource({
        "--etcd-set ETCD_ENABLE_V2=true, this version of etcd has no setting ETCD_ENABLE_V2",
        "--etcd-set ETCD_CHANGES_RETENTION=72h, did you mean ETCD_AWS_CHANGES_RETENTION?",
        "--set ETCD_QUOTA_BACKEND_BYTE=8GiB, Give a setting of etcd with --etcd-set",
        "--set ETCD_SNAPSHOT_COUNT=5, ETCD_SNAPSHOT_COUNT has no effect",
        "--etcd-set ETCD_QUOTA_BACKEND_BYTES=8GiB --etcd-set GOGC=50 --etcd-set ETCD_UNSUPPORTED_ARCH=arm64, ''",
        "--etcd-set ETCD_QUOTA_BACKEND_BYTE= --set ETCD_SNAPSHOT_COUNT= --set ETCD_SERVER_PORT=2380, ''"
    })
    void aSettingWithoutEffectGetsAWarning(String options, String warning) throws IOException {
        host.write("/usr/bin/etcd", HELP);

        String said = setup.succeeds("--no-tls --dry-run " + options);

        assertTrue(
                warning.isEmpty()
                        ? !said.matches("(?s).*warning: [^\n]*ETCD_.*")
                        : said.matches("(?s).*warning: [^\n]*\\Q" + warning + "\\E.*"),
                said);
    }

    @Test
    void aSettingThatOnlyTheHelpOfAnOldEtcdLacksIsNoTypo() throws IOException {
        String options = "--no-tls --dry-run --etcd-set ETCD_LOG_OUTPUT=stderr";
        host.write("/usr/bin/etcd", HELP + "  --log-outputs 'default'\n");
        setup.refuses(options, 2, "did you mean ETCD_LOG_OUTPUTS?");

        host.write("/usr/bin/etcd", HELP + "  --log-outputs 'default'\n  --log-package-levels ''\n");
        assertFalse(setup.succeeds(options).contains("has no setting"));
    }

    @Test
    void aFileThatOnlyRootCanReadIsRefusedUnlessThisIsAnImage() throws IOException {
        host.prints("id --user etcd", "4711");
        host.exits("setpriv", 1);
        String options = "--set ETCD_AWS_ETCD_USERNAME=root --set ETCD_AWS_ETCD_PASSWORD_FILE=/ca.pem";
        setup.refuses(options, 2, "etcd's user cannot read /ca.pem");
        assertTrue(
                setup.succeeds(options + " --no-start --no-tls").contains("warning: etcd's user cannot read /ca.pem"));
    }

    @Test
    void theFirstRunKeepsTheSchemesAndPortsOfTheMembers() throws IOException {
        hasMemberWithTls();
        setup.refuses("--no-start", 1, "ETCD_AWS_ETCD_PEER_SCHEME=https");
        setup.refuses("--no-start --set ETCD_SERVER_PORT=7001" + HTTPS, 1, "ETCD_AWS_ETCD_PEER_PORT=2380");
        setup.succeeds("--no-start" + HTTPS);
    }

    @Test
    void settingsThatHaveNeverWorkedCanBeCorrected() throws IOException {
        setup.succeeds("--no-start --no-tls");
        hasMemberWithTls();
        setup.succeeds("--again" + HTTPS);
        setup.refuses("--again --set ETCD_PEER_SCHEME=", 1, "the other nodes could no longer talk to it");
    }

    @Test
    void aMemberLosesItsBackupOnlyOnPurpose() throws IOException {
        String backup = "--set ETCD_AWS_SNAPSHOT_LOCATION=s3://bucket/etcd";
        setup.succeeds(backup + HTTPS);
        hasMemberWithTls();

        setup.refuses("--metrics" + HTTPS, 1, "or lose older files. To keep them, add " + backup + ".");
        setup.succeeds(backup + " --metrics" + HTTPS);
        setup.succeeds("--again");
        assertTrue(host.read(NodePaths.SETTINGS).contains("s3://bucket/etcd"));

        setup.succeeds("--again --set ETCD_AWS_SNAPSHOT_LOCATION=");
        assertFalse(host.read(NodePaths.SETTINGS).contains("SNAPSHOT_LOCATION"));
        setup.succeeds(HTTPS.strip());
    }

    @Test
    void aMemberShortensItsRetentionOnlyOnPurpose() throws IOException {
        String backup = "--set ETCD_AWS_SNAPSHOT_LOCATION=s3://bucket/etcd";
        String retention = " --set ETCD_AWS_CHANGES_RETENTION=";
        setup.succeeds(backup + retention + "72h --set ETCD_AWS_COMPARE_INTERVAL_PER_GB=1h" + HTTPS);
        hasMemberWithTls();

        setup.refuses(backup + HTTPS, 1, "add" + retention + "72h. To remove them, add" + retention);
        setup.succeeds(backup + retention + "72h" + HTTPS);
        setup.succeeds(backup + retention + HTTPS);
        assertFalse(host.read(NodePaths.SETTINGS).contains("RETENTION"));

        setup.succeeds("--again" + retention + "72h");
        setup.succeeds("--set ETCD_AWS_SNAPSHOT_LOCATION=" + HTTPS);
    }

    @Test
    void aStoppedEtcdOfDebiansPackageKeepsItsData() throws IOException {
        host.write("/var/lib/etcd/default/member/snap/db", "data");
        setup.refuses("", 1, "has its data in /var/lib/etcd/default");
        setup.succeeds("--set ETCD_AWS_ETCD_DATA_DIR=/var/lib/etcd/default");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Environment=A=b ETCD_DATA_DIR=/data/etcd",
                "ExecStart={ argv[]=/bin/etcd --data-dir /data/etcd ; }",
                "EnvironmentFiles=/etc/etcd.env (ignore_errors=no)",
                "ExecStart={ argv[]=/bin/etcd --config-file=/etc/etcd.yml ; }"
            })
    void aStoppedEtcdKeepsTheDataThatItsUnitNames(String unit) throws IOException {
        host.prints("systemctl show -p ExecStart,Environment,EnvironmentFiles", unit);
        host.write("/etc/etcd.env", "ETCD_DATA_DIR=\"/data/etcd\"\n");
        host.write("/etc/etcd.yml", "data-dir: '/data/etcd'\n");
        host.write("/data/etcd/member/snap/db", "data");
        setup.refuses("", 1, "has its data in /data/etcd");
    }

    @Test
    void anotherDataDirectoryIsCreatedAndWritableForBothUnits() throws IOException {
        setup.succeeds("--set ETCD_AWS_ETCD_DATA_DIR=/data/etcd");
        assertEquals(1, host.calls("chown etcd:etcd /data/etcd").size());
        for (String unit : List.of("etcd", "etcd-aws")) {
            String text = host.read("/etc/systemd/system/" + unit + ".service.d/etcd-aws-directories.conf");
            assertTrue(
                    text.contains("ReadWritePaths=\"-/data/etcd\"")
                            && text.contains("RequiresMountsFor=\"/data/etcd\""),
                    text);
        }
    }
}
