package io.etcdaws.platform.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.config.Settings.DataDirectoryPart;
import io.etcdaws.platform.datadir.EtcdData.Origin;
import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.os.ShellWordSplitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SettingsTest {
    /**
     * Every key, a value for it, the setting that it determines, and that setting by default and with all these values. A row
     * without a key has no key of its own. PEM stands for a file that exists. group.name cannot be set together with proxy.group.
     */
    private static final String KEYS = """
            peers-file.path               | /run/peers            | local.peersFile.path                     | /etc/sysconfig/etcd-peers -> /run/peers
            peers-file.format             | etcd-yaml             | local.peersFile.format                   | systemd -> etcd-yaml
            peers-file.extended           | true                  | local.peersFile.extended                 | false -> true
            peers-file.unique-token       | true                  | policy.bootstrap.uniqueToken             | false -> true
            peers-file.on-change          | reload 'the proxy'    | local.changeCommand.argv                 | none -> [reload, the proxy]
            peers-file.on-change-timeout  | 8s                    | local.changeCommand.deadline             | none -> PT8S
                                          |                       | local.changeCommand.peersFile            | none -> /run/peers
            etcd.data-dir                 | /mnt/etcd             | local.dataDirectory.path                 | /var/lib/etcd -> /mnt/etcd
                                          |                       | local.dataDirectory.origin               | DEFAULT -> SETTING
                                          |                       | local.peersFile.dataDirectory            | none -> /mnt/etcd
            etcd.log-file                 | /var/log/etcd.log     | local.etcdLog                            | none -> /var/log/etcd.log
            membership.rebuild            | false                 | policy.membership.rebuilds               | true -> false
            etcd.wal-dir                  | /mnt/wal              | local.dataDirectory.log                  | none -> /mnt/wal
            etcd.client-scheme            | https                 | etcd.clientScheme                        | http -> https
                                          |                       | local.peersFile.clientScheme             | http -> https
            etcd.peer-scheme              | https                 | etcd.peerScheme                          | http -> https
                                          |                       | policy.peerScheme                        | http -> https
            etcd.tls-stage                | peers                 | etcd.tlsStage                            | none -> peers
            etcd.client-port              | 4001                  | etcd.clientPort                          | 2379 -> 4001
                                          |                       | local.peersFile.clientPort               | 2379 -> 4001
            etcd.client-http-port         | 4002                  | etcd.clientHttpPort                      | none -> 4002
            etcd.peer-port                | 7001                  | etcd.peerPort                            | 2380 -> 7001
                                          |                       | policy.peerPort                          | 2380 -> 7001
            etcd.api                      | v2                    | etcd.api                                 | AUTO -> V2
            etcd.cluster-token            | blue                  | policy.bootstrap.clusterToken            | etcd-cluster -> blue
            etcd.tls.ca-file              | PEM                   | etcd.tls.client.caFile                   | none -> PEM
            etcd.tls.cert-file            | PEM                   | etcd.tls.client.certFile                 | none -> PEM
            etcd.tls.key-file             | PEM                   | etcd.tls.client.keyFile                  | none -> PEM
            etcd.tls.insecure-skip-verify | true                  | etcd.tls.insecureSkipVerify              | false -> true
            etcd.peer-tls.ca-file         | PEM                   | etcd.tls.peer.caFile                     | none -> PEM
            etcd.peer-tls.cert-file       | PEM                   | etcd.tls.peer.certFile                   | none -> PEM
            etcd.peer-tls.key-file        | PEM                   | etcd.tls.peer.keyFile                    | none -> PEM
            etcd.username                 | root                  | etcd.login.username                      | none -> root
            etcd.password-file            | PEM                   | etcd.login.passwordFile                  | none -> PEM
            etcd.token-file               | PEM                   | etcd.login.tokenFile                     | none -> PEM
            etcd.probe-timeout            | 700ms                 | etcd.timeouts.probe                      | PT2S -> PT0.7S
            etcd.change-timeout           | PT9S                  | etcd.timeouts.change                     | PT5S -> PT9S
            etcd.change-attempts          | 2                     | reconcile.refusals                       | 30 -> 2
            group.name                    |                       | aws.group.name                           | none -> none
            group.ip-family               | ipv6                  | aws.group.ipFamily                       | AUTO -> IPV6
            group.cluster-tag             | etcd:blue             | aws.group.clusterTagKey                  | etcd-aws:cluster-id -> etcd:blue
            group.launch-hook             | launching             | aws.group.launchHook                     | etcd-aws-launch -> launching
            group.terminate-hook          | terminating           | aws.group.terminateHook                  | etcd-aws-terminate -> terminating
            proxy.group                   | masters               | aws.group.proxyGroup                     | none -> masters
                                          |                       | policy.role                              | MEMBER -> PROXY
            proxy.haproxy-dir             | /haproxy              | local.haproxyDirectory                   | none -> /haproxy
            proxy.by-tag                  | true                  | aws.group.byTag                          | false -> true
            metadata.endpoint             | http://127.0.0.1:1338 | aws.metadata.endpoint                    | http://169.254.169.254 -> http://127.0.0.1:1338
            metadata.endpoint-mode        | ipv6                  | aws.metadata.endpoint                    | http://169.254.169.254 -> http://127.0.0.1:1338
            metadata.imds-v1-allowed      | true                  | aws.metadata.v1Allowed                   | false -> true
            metadata.timeout              | 1s                    | aws.metadata.timeout                     | PT3S -> PT1S
            metadata.watch-interval       | 7s                    | aws.metadata.watchInterval               | PT5S -> PT7S
            aws.region                    | eu-central-1          | aws.region                               | none -> eu-central-1
            aws.ca-bundle                 |                       | aws.network.authorities                  | [] -> []
            aws.call-timeout              | 20s                   | aws.calls.timeout                        | PT10S -> PT20S
            aws.max-attempts              | 7                     | aws.calls.maxAttempts                    | 6 -> 7
                                          |                       | aws.calls.backoffBase                    | PT0.2S -> PT0.2S
                                          |                       | aws.calls.backoffMax                     | PT5S -> PT5S
            aws.scan-max-age              | 4s                    | aws.calls.scanMaxAge                     | PT2S -> PT4S
            once.timeout                  | 10 minutes            | reconcile.timeout                        | PT5M -> PT10M
            bootstrap.stable-margin       | 6s                    | policy.bootstrap.stableMargin            | PT5S -> PT6S
            bootstrap.restore-from        | s3://old/etcd         | policy.bootstrap.restoreFrom.url         | none -> s3://old/etcd
            bootstrap.accept-data-loss    | true                  | policy.bootstrap.restoreFrom.acceptsLoss | none -> true
            bootstrap.wait-if-backup-exists | true                | policy.bootstrap.waitsIfBackupExists     | false -> true
                                          |                       | policy.bootstrap.givenUp                 | none -> none
                                          |                       | policy.bootstrap.overrulesTag            | false -> false
            membership.join-as            | learner               | policy.membership.joinAs                 | AUTO -> LEARNER
            membership.remove-after       | 2m                    | policy.membership.removeAfter            | PT1M -> PT2M
            membership.confirm-after      | 11s                   | policy.membership.confirmAfter           | PT10S -> PT11S
            membership.learner-timeout    | 4m                    | policy.periodic.learnerTimeout           | PT5M -> PT4M
            membership.replace-timeout    | 9m                    | policy.periodic.replaceTimeout           | PT30M -> PT9M
            reconcile.interval            | 1h                    | reconcile.interval                       | PT30S -> PT1H
                                          |                       | policy.periodic.takeOverAfter            | PT1M30S -> PT3H
            compare.interval-per-gb       | 4h                    | compareIntervalPerGigabyte               | PT30M -> PT4H
            snapshot.location             | s3://backups/etcd     | backup.snapshots.location                | none -> s3://backups/etcd
            snapshot.interval             | 2h                    | backup.snapshots.interval                | PT30M -> PT2H
            changes.interval              | 1s                    | backup.changes.interval                  | PT5S -> PT1S
            changes.retention             | 7d                    | backup.changes.retention                 | PT24H -> PT168H
            recovery.automatic            | on                    | backup.recoverAfter                      | none -> PT5M
            recovery.after                | 5m                    | backup.recoverAfter                      | none -> PT5M
            recovery.max-loss             | 30m                   | backup.maxLoss                           | PT1M -> PT30M
            snapshot.endpoint             | http://127.0.0.1:8333 | backup.snapshots.endpoint                | none -> http://127.0.0.1:8333
            snapshot.profile              | store                 | backup.snapshots.profile                 | none -> store
            snapshot.encryption           | aes256                | backup.snapshots.encryption              | none -> AES256
            management.address            | off                   | process.managementAddress                | 127.0.0.1/<unresolved>:2378 -> none
            management.metrics-address    | 0.0.0.0:2382          | process.metricsAddress                   | none -> 0.0.0.0/<unresolved>:2382
            log.level                     | debug                 | process.log.level                        | INFO -> DEBUG
            log.format                    | json                  | process.log.format                       | TEXT -> JSON
            """;

    @TempDir
    Path directory;

    private Path pem;

    @BeforeEach
    void createAFile() throws IOException {
        pem = Files.createFile(directory.resolve("some.pem"));
    }

    @Test
    void hasThePromisedDefaultsAndTakesEveryKeyFromTheFileOrTheEnvironment() throws Exception {
        List<String[]> rows = KEYS.replace("PEM", pem.toString())
                .lines()
                .map(row -> row.split(" *(\\||->) *"))
                .toList();
        Map<String, String> values =
                rows.stream().filter(row -> !row[0].isEmpty()).collect(Collectors.toMap(row -> row[0], row -> row[1]));
        Map<String, String> environment =
                values.keySet().stream().collect(Collectors.toMap(SettingsTest::promisedVariable, values::get));
        Path file = file("etcd-aws " + ConfigFactory.parseMap(values).root().render());

        Settings defaults = load(Map.of());
        Settings fromFile = load(file);
        Settings fromEnvironment = load(environment);

        assertEquals(new SettingsSources().keys(), values.keySet());
        assertEquals(List.of(), defaults.warnings());
        for (String[] row : rows) {
            assertEquals(row[3], setting(defaults, row[2]), row[2]);
            assertEquals(row[4], setting(fromFile, row[2]), row[2]);
            assertEquals(row[4], setting(fromEnvironment, row[2]), row[2]);
        }
    }

    @ParameterizedTest
    @CsvSource("RESTORE_FROM, s3://old/etcd")
    void aNewGroupCanOnlyKnowItsPastWithAStore(String name, String value) {
        String message = String.valueOf(assertThrows(
                        ConfigurationException.class, () -> load(Map.of("ETCD_AWS_BOOTSTRAP_" + name, value)))
                .getMessage());

        assertTrue(message.contains("unless snapshot.location is set"), message);
    }

    @Test
    void documentsEveryKey() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("application.conf"));

        String key = "[a-z0-9.-]+ = .*";
        String before = "";
        for (String line : lines) {
            // A key may share the comment of the key before it, or of its section.
            boolean explained = before.startsWith("#") || before.matches(key) || before.endsWith("{");
            assertTrue(explained || !line.strip().matches(key), line);
            before = line.strip();
        }
    }

    @Test
    void tunesOnlyWhatPekkoKnows() {
        var reference = ConfigFactory.defaultReference();

        ConfigFactory.parseResources("application.conf")
                .withOnlyPath("pekko")
                .entrySet()
                .forEach(entry -> assertTrue(reference.hasPathOrNull(entry.getKey()), entry.getKey()));
    }

    @Test
    void prefersTheCommandLineToTheEnvironmentToTheFileToTheDefaults() throws IOException {
        Path file = file("etcd-aws { once.timeout = 1m, log.level = warn, group.name = filed }");
        Map<String, String> environment = Map.of("ETCD_AWS_ONCE_TIMEOUT", "2m", "ETCD_AWS_LOG_LEVEL", "error");
        CommandLineOverrides overrides = new CommandLineOverrides(
                ReconcileSettings.Mode.ONCE,
                false,
                Optional.of(file),
                Optional.of(Duration.ofMinutes(3)),
                Optional.of("c1"),
                false,
                Optional.empty());

        Settings settings = Settings.load(overrides, environment);

        assertEquals(Duration.ofMinutes(3), settings.reconcile().timeout());
        assertEquals(org.slf4j.event.Level.ERROR, settings.process().log().level());
        assertEquals(Optional.of("filed"), settings.aws().group().name());
        assertEquals(Optional.of("c1"), settings.policy().bootstrap().givenUp());
    }

    @Test
    void quotesATimeoutOfTheCommandLineAsItWasTyped() {
        CommandLineOverrides overrides = new CommandLineOverrides(
                ReconcileSettings.Mode.ONCE,
                false,
                Optional.empty(),
                Optional.of(Duration.ofSeconds(5)),
                Optional.empty(),
                false,
                Optional.empty());

        String warnings = Settings.load(overrides, Map.of()).warnings().toString();

        assertTrue(warnings.contains("is '5s' (option --timeout)"), warnings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "No", "off", "0", "", "  "})
    void acceptsAPlainNoForTheTag(String value) {
        assertFalse(load(Map.of("PROXY_ASG", "masters", "ASG_BY_TAG", value))
                .aws()
                .group()
                .byTag());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The variables of the script that it replaces.
            ETCD_CLIENT_PORT=4001 | etcd.clientPort | 4001
            ETCD_SERVER_PORT=7001 | etcd.peerPort | 7001
            ETCD_CLIENT_SCHEME=https | etcd.clientScheme | https
            ETCD_PEER_SCHEME=https | etcd.peerScheme | https
            RETRY_TIMES=3 | reconcile.refusals | 3
            PROXY_ASG=etcd-masters | aws.group.proxyGroup | etcd-masters
            PROXY_ASG=etcd-masters ASG_BY_TAG="yes, please" | aws.group.byTag | true
            ETCD_CLIENT_SCHEME=https ETCD_CURLOPTS="--cacert PEM" | etcd.tls.client.caFile | PEM
            ETCD_CLIENT_SCHEME=https ETCD_CURLOPTS="--cert='PEM' --key PEM" | etcd.tls.client.keyFile | PEM
            ETCD_CLIENT_SCHEME=https ETCD_CURLOPTS=-k | etcd.tls.insecureSkipVerify | true
            ETCD_CLIENT_SCHEME=https ETCD_CURLOPTS="--cacert PEM" PROXY_ASG=a ASG_BY_TAG=1 RETRY_TIMES=3 | warnings | []
            # Its own variables override those of the script.
            ETCD_CLIENT_PORT=4001 ETCD_AWS_ETCD_CLIENT_PORT=4002 | etcd.clientPort | 4002
            # The variables that AWS tools share.
            AWS_DEFAULT_REGION=us-east-1 AWS_REGION=eu-west-1 | aws.region | eu-west-1
            AWS_DEFAULT_REGION=us-east-1 | aws.region | us-east-1
            AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE=IPv6 | aws.metadata.endpoint | http://[fd00:ec2::254]
            AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE=IPv6 AWS_EC2_METADATA_SERVICE_ENDPOINT=http://a:1/ | aws.metadata.endpoint | http://a:1/
            # Each of these alone gives a unique token. A token that stays out of the peers file may be any text.
            ETCD_AWS_PEERS_FILE_EXTENDED=true | policy.bootstrap.uniqueToken | true
            ETCD_AWS_PEERS_FILE_UNIQUE_TOKEN=true | policy.bootstrap.uniqueToken | true
            ETCD_AWS_ETCD_CLUSTER_TOKEN="two words" | policy.bootstrap.clusterToken | two words
            # etcd's own variable is not a statement about what etcd-aws can see.
            ETCD_DATA_DIR=/mnt/etcd | local.dataDirectory.origin | ETCD_VARIABLE
            ETCD_DATA_DIR=/mnt/etcd | local.dataDirectory.path | /mnt/etcd
            ETCD_DATA_DIR=/mnt/etcd ETCD_AWS_ETCD_DATA_DIR=/mnt/etcd | local.dataDirectory.origin | SETTING
            # An empty variable is not set.
            ETCD_AWS_ETCD_DATA_DIR= | local.dataDirectory.origin | DEFAULT
            ETCD_AWS_ETCD_API=" " ETCD_CURLOPTS= | etcd.api | AUTO
            # Without files, https trusts the certificates of the runtime.
            ETCD_CLIENT_SCHEME=https | etcd.tls.client.caFile | none
            """)
    void readsVariables(String variables, String setting, String value) throws Exception {
        assertEquals(value.replace("PEM", pem.toString()), setting(load(environment(variables)), setting));
    }

    @Test
    void knowsWhetherTheDataDirectoryWasNamedEvenIfItIsTheDefault() throws IOException {
        Settings fromFile = load(file("etcd-aws.etcd.data-dir = /var/lib/etcd"));
        Settings fromEnvironment = load(Map.of("ETCD_AWS_ETCD_DATA_DIR", "/var/lib/etcd"));

        assertTrue(fromFile.local().dataDirectory().configured());
        assertTrue(fromEnvironment.local().dataDirectory().configured());
    }

    @Test
    void etcdsOwnVariablesOverrideTheFileOnlyWithDirectoriesThatExistHere() throws IOException {
        Path file = file("etcd-aws.etcd { data-dir = /mounted/data, wal-dir = /mounted/wal }");
        CommandLineOverrides overrides = Defaults.withFile(Optional.of(file));
        String unseen = directory.resolve("unseen").toString();
        String seen = directory.toString();

        assertEquals(
                new DataDirectoryPart(Path.of("/mounted/data"), Origin.SETTING, Optional.of(Path.of("/mounted/wal"))),
                Settings.load(overrides, Map.of("ETCD_DATA_DIR", unseen, "ETCD_WAL_DIR", unseen))
                        .local()
                        .dataDirectory());
        assertEquals(
                new DataDirectoryPart(directory, Origin.ETCD_VARIABLE, Optional.of(directory)),
                Settings.load(overrides, Map.of("ETCD_DATA_DIR", seen, "ETCD_WAL_DIR", seen))
                        .local()
                        .dataDirectory());
    }

    @Test
    void handsPekkosSectionOnToTheActorSystem() throws IOException {
        Path file = file("pekko.scheduler.tick-duration = 33ms");

        ActorSystem<Void> system = load(file).start(Behaviors.empty());
        try {
            assertEquals(
                    Duration.ofMillis(33), system.settings().config().getDuration("pekko.scheduler.tick-duration"));
            assertEquals("OFF", system.settings().config().getString("pekko.stdout-loglevel"));
        } finally {
            system.terminate();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ETCD_AWS_ETCD_CLIENT_PORT, 0, etcd-aws.etcd.client-port, 65535",
        "ETCD_AWS_ETCD_PEER_PORT, 65536, etcd-aws.etcd.peer-port, 65535",
        "ETCD_AWS_ETCD_PEER_PORT, 2379, etcd-aws.etcd.peer-port, another port",
        "ETCD_SERVER_PORT, 23x80, etcd-aws.etcd.peer-port, 65535",
        "ETCD_PEER_SCHEME, ftp, etcd-aws.etcd.peer-scheme, 'http, https'",
        "ETCD_AWS_ETCD_API, v4, etcd-aws.etcd.api, 'auto, v3, v2'",
        "ETCD_AWS_ONCE_TIMEOUT, 30, etcd-aws.once.timeout, unit",
        "ETCD_AWS_ONCE_TIMEOUT, 0s, etcd-aws.once.timeout, more than zero",
        "ETCD_AWS_RECONCILE_INTERVAL, -5s, etcd-aws.reconcile.interval, more than zero",
        "ETCD_AWS_SNAPSHOT_LOCATION, backups, etcd-aws.snapshot.location, file:///directory",
        "ETCD_AWS_CHANGES_INTERVAL, 500ms, etcd-aws.changes.interval, a second or more",
        "ETCD_AWS_SNAPSHOT_INTERVAL, 5ms, etcd-aws.snapshot.interval, a second or more",
        "ETCD_AWS_AWS_CALL_TIMEOUT, 31d, etcd-aws.aws.call-timeout, 30 days",
        "ETCD_AWS_PEERS_FILE_FORMAT, ini, etcd-aws.peers-file.format, etcd-yaml",
        "ETCD_AWS_PEERS_FILE_EXTENDED, maybe, etcd-aws.peers-file.extended, true or false",
        "ETCD_AWS_ETCD_TLS_CA_FILE, /no/such.pem, etcd-aws.etcd.tls.ca-file, readable file",
        "ETCD_AWS_MANAGEMENT_ADDRESS, 2378, etcd-aws.management.address, host:port",
        "ETCD_AWS_MANAGEMENT_ADDRESS, '::1:2378', etcd-aws.management.address, '[::1]:2378'",
        "ETCD_AWS_METADATA_ENDPOINT, 169.254.169.254, etcd-aws.metadata.endpoint, http://",
        "ETCD_AWS_METADATA_ENDPOINT, 'ftp://169.254.169.254', etcd-aws.metadata.endpoint, http://",
        "ETCD_AWS_METADATA_ENDPOINT, 'http:///x', etcd-aws.metadata.endpoint, http://",
        "ETCD_AWS_METADATA_ENDPOINT, 'http://127.0.0.1:99999', etcd-aws.metadata.endpoint, from 1 to 65535",
        "ETCD_AWS_METADATA_ENDPOINT, 'http://127.0.0.1:0', etcd-aws.metadata.endpoint, from 1 to 65535",
        "ETCD_AWS_METADATA_ENDPOINT, 'http://[fe80::1%25eth0]', etcd-aws.metadata.endpoint, http://",
        "ETCD_AWS_PEERS_FILE_ON_CHANGE, reload 'the proxy, etcd-aws.peers-file.on-change, every quote closed",
        "RETRY_TIMES, 0, etcd-aws.etcd.change-attempts, from 1",
        "ETCD_AWS_LOG_LEVEL, loud, etcd-aws.log.level, debug",
    })
    void namesKeyAndVariableAndValueAndWhatIsAllowed(String variable, String value, String key, String allowed) {
        String message = refusal(Map.of(variable, value));

        assertTrue(message.contains(key + " is '" + value + "' (environment variable " + variable + ")"), message);
        assertTrue(message.contains(allowed), message);
    }

    @Test
    void namesFileAndLine() throws IOException {
        Path file = file("etcd-aws {\n  etcd {\n    client-port = many\n  }\n}\n");

        String message = refusal(file);

        assertTrue(message.contains("etcd-aws.etcd.client-port is 'many' (" + file + ", line 3)"), message);
    }

    @ParameterizedTest
    @CsvSource({
        "etcd-aws.etcd.client-prot = 1, etcd-aws.etcd.client-prot, did you mean etcd-aws.etcd.client-port?",
        "etcd-aws.peer-file.path = x, etcd-aws.peer-file, did you mean etcd-aws.peers-file?",
        "peers-file.path = x, peers-file, did you mean etcd-aws.peers-file?",
        "etcdaws.peers-file.path = x, etcdaws, did you mean etcd-aws?",
        "etcd-aws.etcd = x, etcd-aws.etcd, must be a section",
        "etcd-aws = x, etcd-aws, must be a section",
        "etcd-aws.etcd.api.x = y, etcd-aws.etcd.api, single value",
        "etcd-aws.etcd.api = [v2], etcd-aws.etcd.api, single value",
        "etcd-aws.etcd.api = null, etcd-aws.etcd.api, single value",
        "etcd-aws.\"peers-file.path\" = x, peers-file.path, is unknown",
    })
    void refusesKeysThatItDoesNotKnow(String content, String key, String words) throws IOException {
        String message = refusal(file(content));

        assertTrue(message.contains(key), message);
        assertTrue(message.contains(words), message);
        assertTrue(message.contains("line 1"), message);
    }

    @Test
    void refusesFilesThatCannotBeRead() throws IOException {
        assertTrue(refusal(directory.resolve("none.conf")).contains("none.conf"));
        assertTrue(refusal(directory).contains("not a readable file"));
        assertTrue(refusal(file("etcd-aws {")).contains("some.conf"));
        assertTrue(refusal(file("etcd-aws.group.name = ${nowhere}")).contains("nowhere"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # Unknown variables.
            ETCD_AWS_GROUPNAME=x | ^unknown environment variable ETCD_AWS_GROUPNAME; did you mean ETCD_AWS_GROUP_NAME[?]$
            ETCD_AWS_FAVOURITE_COLOUR=blue | ^unknown environment variable ETCD_AWS_FAVOURITE_COLOUR$
            # Half of a pair.
            ETCD_AWS_ETCD_PEER_TLS_KEY_FILE=PEM ETCD_PEER_SCHEME=https | etcd-aws.etcd.peer-tls.cert-file is not set
            ETCD_AWS_ETCD_TLS_CERT_FILE=PEM ETCD_CLIENT_SCHEME=https | etcd-aws.etcd.tls.key-file is not set
            ETCD_AWS_ETCD_USERNAME=root | etcd-aws.etcd.password-file is not set
            ETCD_AWS_ETCD_PASSWORD_FILE=PEM | etcd-aws.etcd.username is not set
            # Certificates, although nothing is encrypted.
            ETCD_AWS_ETCD_PEER_TLS_CA_FILE=PEM ETCD_CLIENT_SCHEME=https | the peer port uses no TLS
            ETCD_CURLOPTS="--cacert PEM" | environment variable ETCD_CURLOPTS, --cacert.*https
            # Member and proxy at once.
            PROXY_ASG=a ETCD_AWS_GROUP_NAME=a | environment variable ETCD_AWS_GROUP_NAME.*environment variable PROXY_ASG
            # The peers file could not be written, which must be found before any change.
            ETCD_AWS_ETCD_CLUSTER_TOKEN="two words" ETCD_AWS_PEERS_FILE_EXTENDED=true | ETCD_INITIAL_CLUSTER_TOKEN
            ETCD_AWS_ETCD_CLUSTER_TOKEN="two words" ETCD_AWS_PEERS_FILE_UNIQUE_TOKEN=true | ETCD_INITIAL_CLUSTER_TOKEN
            # An answer would confirm itself.
            ETCD_AWS_AWS_SCAN_MAX_AGE=10s | etcd-aws.aws.scan-max-age
            """)
    void refusesVariablesThatAreUnknownOrDoNotFitTogether(String variables, String pattern) {
        String message = refusal(environment(variables));

        assertTrue(Pattern.compile(pattern).matcher(message).find(), message);
    }

    @Test
    void reachesEtcdAtBothPortsOfAnAddressWithTlsIfEitherRequiresIt() {
        HostAddress address = HostAddress.parse("::1");
        EtcdSettings etcd = load(Map.of("ETCD_PEER_SCHEME", "https")).etcd();

        assertEquals(
                new EtcdEndpoint(address, "http://[0:0:0:0:0:0:0:1]:2379", "https://[0:0:0:0:0:0:0:1]:2380"),
                etcd.endpoint(address));
        assertTrue(etcd.usesTls());
        assertTrue(load(Map.of("ETCD_CLIENT_SCHEME", "https")).etcd().usesTls());
        assertFalse(load(Map.of()).etcd().usesTls());
    }

    @Test
    void warnsAboutSuspiciousSettings() throws IOException {
        Path file = file("etcd-aws { etcd { username = root, password-file = \"" + pem
                + "\", tls.insecure-skip-verify = yes }, once.timeout = 5s }");

        List<String> warnings = load(file).warnings();

        assertEquals(3, warnings.size());
        Stream.of("insecure-skip-verify", "password is visible", "no new cluster can form")
                .forEach(words -> assertTrue(
                        warnings.stream().anyMatch(warning -> warning.contains(words)), warnings.toString()));
    }

    /** The names are an interface, so the test does not take them from the program. */
    private static String promisedVariable(String key) {
        return "ETCD_AWS_" + key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
    }

    /** The value at a path such as {@code etcd.clientPort}. */
    private static String setting(Settings settings, String path) throws ReflectiveOperationException {
        Object value = settings;
        for (String name : path.split("\\.", -1)) {
            value = value.getClass().getMethod(name).invoke(value);
            if (value instanceof Optional<?> optional) {
                if (optional.isEmpty()) {
                    return "none";
                }
                value = optional.get();
            }
        }
        return value.toString();
    }

    private Map<String, String> environment(String assignments) {
        return ShellWordSplitter.split(assignments.replace("PEM", pem.toString())).stream()
                .map(word -> word.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private Path file(String content) throws IOException {
        return Files.writeString(directory.resolve("some.conf"), content);
    }

    private static Settings load(Map<String, String> environment) {
        return Settings.load(Defaults.PERIODIC_MODE, environment);
    }

    private static Settings load(Path file) {
        return Settings.load(Defaults.withFile(Optional.of(file)), Map.of());
    }

    private static String refusal(Map<String, String> environment) {
        return refusal(() -> load(environment));
    }

    private static String refusal(Path file) {
        return refusal(() -> load(file));
    }

    private static String refusal(org.junit.jupiter.api.function.Executable loading) {
        return String.valueOf(
                assertThrows(ConfigurationException.class, loading).getMessage());
    }
}
