package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.UnitOverride;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Any run of setup overrides or refuses an {@code etcd.service} that would ignore the peers file. */
@Tag("thorough")
class SetupUnitTest extends FreshMachineTest {
    private static final String UNIT = "/usr/lib/systemd/system/etcd.service";
    private static final String DROP_INS = NodePaths.UNITS + "/etcd.service.d/";
    private static final String WITH_FILE = "ExecStart=/usr/bin/etcd --config-file /etc/etcd.yml";

    @BeforeEach
    void installEtcdPackage() throws IOException {
        host.write(NodePaths.PACKAGED_ETCD, "");
    }

    private boolean isOverridden() {
        return Files.exists(host.machine.path(UnitOverride.FILE));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ExecStart=/bin/bash -c "GOMAXPROCS=2 /usr/bin/etcd --config-file /other" | '' | the configuration file /other
            ExecStart=/usr/bin/etcd \\\\n  -initial-cluster=a=http://b:1 | '' | the flag -initial-cluster
            ExecStart=/usr/bin/etcd --name a | '' | the flag --name
            ExecStart=/bin/sh /other | exec etcd --name=a | the flag --name
            Environment="ETCD_CONFIG_FILE=/other" | '' | the configuration file /other
            EnvironmentFile=-/other | DAEMON_ARGS="--data-dir /srv" | the flag --data-dir
            EnvironmentFile=/other | ETCD_DISCOVERY_SRV=example.com | sets ETCD_DISCOVERY_SRV
            EnvironmentFile=/other | ETCD_FORCE_NEW_CLUSTER="true" | sets ETCD_FORCE_NEW_CLUSTER
            UnsetEnvironment=A ETCD_INITIAL_CLUSTER | '' | unsets ETCD_INITIAL_CLUSTER
            EnvironmentFile=-/oth*r | ETCD_CONFIG_FILE=/a.yml | the configuration file /a.yml
            EnvironmentFile=-/o[st]he? | ETCD_CONFIG_FILE=/a.yml | the configuration file /a.yml
            EnvironmentFile=-/%H | ETCD_CONFIG_FILE=/a.yml | the configuration file /a.yml
            ExecStart=/bin/sh /other | exec etcd --config-file=/a.yml | the configuration file /a.yml
            """)
    void aNodeWithoutDataOverridesIt(String line, String other, String cause) throws IOException {
        host.write(UNIT, line.replace("\\n", "\n"));
        host.write("/other", other);

        assertTrue(setup.succeeds("").contains(cause), setup.lines.errors());

        assertTrue(host.read(UnitOverride.FILE).contains("\nExecStart=etcd\n"));
        assertTrue(setup.succeeds("--again").contains("nothing to change"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ExecStart=/usr/bin/etcd $DAEMON_ARGS | DAEMON_ARGS="--max-txn-ops 500" | ''
            ExecStart=/usr/bin/etcd | ETCD_NAME=default\\n#ETCD_CONFIG_FILE=/a\\nETCD_DISCOVERY=\\nETCD_FORCE_NEW_CLUSTER=false | ''
            ExecStart=/usr/bin/docker run --name etcd image | '' | ''
            ExecStart=/usr/bin/etcd --quota-backend-bytes=9 | '' | --etcd-set ETCD_SNAPSHOT_COUNT=5
            ExecStart=/usr/bin/etcd --config-file /a\\nExecStart=\\nExecStart=/usr/bin/etcd | '' | ''
            ExecStart=/usr/bin/etcd --listen-client-urls http://0.0.0.0:2379 | '' | --set ETCD_AWS_PEERS_FILE_EXTENDED=false
            ExecStart=/usr/bin/etcd --config-file /etc/sysconfig/etcd-peers | '' | --set ETCD_AWS_PEERS_FILE_FORMAT=etcd-yaml
            """)
    void aUnitThatFollowsThePeersFileKeepsItsSettings(String lines, String variables, String options)
            throws IOException {
        host.write(UNIT, "EnvironmentFile=-/etc/default/etcd\n" + lines.replace("\\n", "\n"));
        host.write("/etc/default/etcd", variables.replace("\\n", "\n"));

        setup.succeeds(options);

        assertFalse(isOverridden(), setup.lines.errors());
    }

    @ParameterizedTest
    @ValueSource(strings = {WITH_FILE, "EnvironmentFile=", "EnvironmentFile=/other"})
    void aDropInIsOverriddenUnlessItComesLast(String line) throws IOException {
        host.write(UNIT, "ExecStart=/usr/bin/etcd");
        host.write("/other", "ETCD_INITIAL_CLUSTER_STATE=new");
        Path last = host.write(DROP_INS + "zz-mine.conf", line);
        setup.refuses("", 1, "remove that from the drop-in");

        Files.move(last, last.resolveSibling("override.conf"));
        setup.succeeds("");

        assertTrue(isOverridden());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /opt/etcd/etcd --config-file /other | name: default | 0 | true
            /bin/bash -c "/usr/bin/etcd --listen-client-urls=http://a:4001,http://[::1]:2379" | '' | 0 | true
            /opt/etcd/etcd | '' | 1 | false
            /usr/bin/etcd --config-file /other | listen-client-urls: http://:4002 | 0 | false
            /usr/bin/etcd grpc-proxy start | '' | 0 | false
            /usr/bin/env GOGC=50 etcd | '' | 0 | true
            /bin/sh -c "ulimit -n 9000; exec /opt/etcd/etcd" | '' | 0 | true
            "/opt/etcd/etcd" "--name" "a" | '' | 0 | true
            /other | exec etcd | 0 | true
            /bin/sh /other | /opt/etcd/etcd $FLAGS | 0 | true
            /other | cp etcd /usr/local/bin/etcd | 0 | false
            /other | /usr/bin/etcd --version | 0 | false
            /usr/bin/env DATA=/var/lib/etcd backup | '' | 0 | false
            "/usr/bin/etcd" "gateway" "start" | '' | 0 | false
            /usr/bin/du /var/lib/etcd | '' | 0 | false
            """)
    void anEnabledUnitOfAnotherEtcdIsRefusedIfItHasTheSamePorts(
            String command, String other, int codeOfIsEnabled, boolean isRefused) throws IOException {
        host.write(NodePaths.UNITS + "/etcd3.service", "ExecStart=" + command);
        host.write("/other", other);
        host.exits("systemctl -q is-enabled etcd3", codeOfIsEnabled);

        if (isRefused) {
            setup.refuses("", 1, "systemctl disable --now etcd3.service");
        } else {
            setup.succeeds("");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/etc/systemd/system/multi-user.target.wants, /etc/systemd/system/db-etcd@.service",
        "/etc/systemd/system/multi-user.target.wants, /etc/systemd/system/db-etcd@main.service.d/a.conf",
        "/etc/systemd/system/default.target.wants, /etc/systemd/system/db-etcd@.service.d/a.conf",
        "/etc/systemd/system/kubelet.service.requires, /run/systemd/system/db-.service.d/a.conf",
        "/run/systemd/system/multi-user.target.wants, /etc/systemd/system.control/db-etcd@main.service"
    })
    void anInstanceOfATemplateIsRefusedWhereverItsCommandIs(String links, String file) throws IOException {
        Path template = host.write("/usr/lib/systemd/system/db-etcd@.service", "ExecStart=/bin/true");
        host.machine.link(links + "/db-etcd@main.service", template.toString());
        host.write(file, "ExecStart=\nExecStart=/usr/bin/etcd");
        host.exits("systemctl -q is-enabled db-etcd@", 0);

        setup.refuses("", 1, "db-etcd@main.service runs another etcd");
    }

    @Test
    void aRunningInstanceIsJudgedByItsOwnPorts() throws IOException {
        host.write(NodePaths.UNITS + "/etcd@.service", "EnvironmentFile=/etc/etcd/%i.env\nExecStart=/usr/bin/etcd");
        host.write("/etc/etcd/main.env", "ETCD_LISTEN_CLIENT_URLS=http://a:2379");
        host.write(
                "/etc/etcd/events.env", "ETCD_LISTEN_CLIENT_URLS=http://a:4002\nETCD_LISTEN_PEER_URLS=http://a:7002");
        host.prints("systemctl show --value -p Id", "etcd@events.service\n\netcd@main.service");
        host.prints("systemctl show --value -p ActiveState etcd@", "active");
        setup.refuses("", 1, "etcd@main.service runs another etcd");

        host.prints("systemctl show --value -p ActiveState etcd@main", "inactive");

        setup.succeeds("");
    }

    @Test
    void theLastDropInDecidesWhetherAnotherUnitRunsEtcd() throws IOException {
        host.write(NodePaths.UNITS + "/db.service", "ExecStart=/bin/true");
        host.write(NodePaths.UNITS + "/db.service.d/a.conf", "ExecStart=\nExecStart=/usr/bin/etcd");
        host.exits("systemctl -q is-enabled db", 0);
        setup.refuses("", 1, "db.service runs another etcd");

        host.write(NodePaths.UNITS + "/db.service.d/b.conf", "ExecStart=\nExecStart=/usr/bin/etcd gateway start");

        setup.succeeds("");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd2.service.d", "service.d"})
    void theDropInsOfAnAliasAndOfAllServicesCount(String directory) throws IOException {
        host.machine.link(
                NodePaths.UNITS + "/etcd2.service",
                host.write(UNIT, "ExecStart=/usr/bin/etcd").toString());
        host.write(NodePaths.UNITS + "/" + directory + "/a.conf", "Environment=ETCD_CONFIG_FILE=/a.yml");

        assertTrue(setup.succeeds("").contains("the configuration file /a.yml"), setup.lines.errors());
    }

    /** Debian's package has the first of these. */
    @ParameterizedTest
    @CsvSource({"/etc/default/%p, /etc/default/etcd", "%E/%N/env, /etc/etcd/env", "/etc/*/%n, /etc/a/etcd.service"})
    void aSpecifierNamesAFileOfVariables(String named, String file) throws IOException {
        host.write(UNIT, "ExecStart=/usr/bin/etcd $DAEMON_ARGS\nEnvironmentFile=-" + named);
        host.write("/etc/default/another", "ETCD_CONFIG_FILE=/another.yml");
        host.write(file, "DAEMON_ARGS='--config-file /a.yml'");

        assertTrue(setup.succeeds("").contains("the configuration file /a.yml"), setup.lines.errors());
        assertTrue(isOverridden());
    }

    @Test
    void aScriptIsReadWhateverItsSizeAndPayload() throws IOException {
        host.write(UNIT, "ExecStart=/start");
        host.write("/start", "# A comment.\n".repeat(100_000) + "exec etcd --config-file /a.yml\n\0payload");

        assertTrue(setup.succeeds("").contains("the configuration file /a.yml"), setup.lines.errors());
    }

    @Test
    void aMemberWithAUnitOfAnotherNameGetsNoSecondUnitUnlessItIsSwitchedByHand() throws IOException {
        host.write(NodePaths.UNITS + "/etcd3.service", "ExecStart=/usr/bin/etcd");
        host.exits("systemctl -q is-enabled etcd3", 0);
        host.write(NodePaths.DATA + "/member/snap/db", "");

        setup.refuses("", 1, "etcd-aws setup --take-over");

        assertTrue(host.write(NodePaths.ETCD, "").toFile().setExecutable(true));
        setup.succeeds("--no-start --no-tls");
        assertFalse(isOverridden(), "the operator's drop-ins must count");
    }

    @Test
    void anOverrideNeedsTheProgramInAKnownPlace() throws IOException {
        Files.delete(host.machine.path(NodePaths.PACKAGED_ETCD));
        host.write(UNIT, "ExecStart=/opt/etcd --config-file /a.yml");

        setup.refuses("", 1, "there is no etcd in /usr/local/bin or /usr/bin");
    }

    @Test
    void anAliasOfTheUnitIsNoOtherUnit() throws IOException {
        host.machine.link(
                NodePaths.UNITS + "/etcd2.service",
                host.write(UNIT, "ExecStart=/usr/bin/etcd").toString());
        host.exits("systemctl -q is-enabled etcd2", 0);

        assertFalse(setup.succeeds("").contains("etcd2"));
    }

    @Test
    void etcdDoesNotLoseItsCertificateSilently() throws IOException {
        host.write(UNIT, WITH_FILE);
        host.write("/etc/etcd.yml", "client-transport-security:\n  cert-file: /c.pem\n");

        setup.refuses("", 1, "etcd would have no certificate");
    }

    @Test
    void aMemberMustBeTakenOverUnlessAnEarlierSetupHasAcceptedItsUnit() throws IOException {
        host.write(UNIT, WITH_FILE);
        host.write(NodePaths.DATA + "/member/snap/db", "");
        setup.refuses("", 1, "etcd-aws setup --take-over");

        host.write(StoredSetupOptions.FILE, "");

        assertTrue(setup.succeeds("--again").contains("warning: etcd would not follow the peers file"));
        assertFalse(isOverridden());
    }

    @Test
    void theDropInOfAnImageDoesNotRunTwice() throws IOException {
        host.write(UNIT, "ExecStart=/usr/bin/etcd");
        setup.succeeds("--no-start --no-tls");
        host.write(UNIT, WITH_FILE);

        setup.succeeds("");

        assertFalse(host.read(DROP_INS + "etcd-aws.conf").contains("ExecStartPre"));
    }

    @ParameterizedTest
    @CsvSource({
        "--etcd-set ETCD_CONFIG_FILE=/a, would ignore the peers file",
        "--metrics --etcd-set ETCD_LISTEN_METRICS_URLS=https://0.0.0.0:2381, requires an http:// URL"
    })
    void aSettingThatCannotWorkIsRefused(String options, String reason) throws IOException {
        setup.refuses(options, 2, reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--quota-backend-bytes 9", "$DAEMON_ARGS"})
    void noVariableIsSetBesideItsFlag(String arguments) throws IOException {
        host.write(UNIT, "EnvironmentFile=/other\nExecStart=/usr/bin/etcd " + arguments);
        host.write("/other", "DAEMON_ARGS=-quota-backend-bytes=9");
        setup.succeeds("");
        host.write(NodePaths.DATA + "/member/snap/db", "");

        setup.refuses("--again --etcd-set ETCD_QUOTA_BACKEND_BYTES=4GiB", 1, "gives it the flag --quota-backend-bytes");

        host.write(UNIT, "ExecStart=/usr/bin/etcd");
        setup.succeeds("--again --etcd-set ETCD_QUOTA_BACKEND_BYTES=4GiB");
    }
}
