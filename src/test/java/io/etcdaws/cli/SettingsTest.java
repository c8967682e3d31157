package io.etcdaws.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import io.etcdaws.cli.Settings.DataDirectoryPart;
import io.etcdaws.cli.Settings.LogPart;
import io.etcdaws.cli.Settings.SnapshotPart;
import io.etcdaws.etcd.EtcdSettings;
import io.etcdaws.etcd.EtcdSettings.ApiChoice;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.Endpoint;
import io.etcdaws.membership.Policy;
import io.etcdaws.peersfile.ChangeCommand;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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
    private static final Set<String> PROMISED_VARIABLES = Set.of(
            "ETCD_AWS_PEERS_FILE_PATH",
            "ETCD_AWS_ETCD_DATA_DIR",
            "ETCD_AWS_ETCD_API",
            "ETCD_AWS_ETCD_TLS_CA_FILE",
            "ETCD_AWS_ETCD_TLS_CERT_FILE",
            "ETCD_AWS_ETCD_TLS_KEY_FILE",
            "ETCD_AWS_ETCD_USERNAME",
            "ETCD_AWS_ETCD_PASSWORD_FILE",
            "ETCD_AWS_ETCD_PROBE_TIMEOUT",
            "ETCD_AWS_GROUP_NAME",
            "ETCD_AWS_RECONCILE_INTERVAL",
            "ETCD_AWS_ONCE_TIMEOUT",
            "ETCD_AWS_BOOTSTRAP_STABLE_MARGIN",
            "ETCD_AWS_MEMBERSHIP_JOIN_AS",
            "ETCD_AWS_MEMBERSHIP_REMOVE_AFTER",
            "ETCD_AWS_MANAGEMENT_ADDRESS");

    @TempDir
    Path directory;

    private Path pem;

    @BeforeEach
    void createAFile() throws IOException {
        pem = Files.createFile(directory.resolve("some.pem"));
    }

    @Test
    void hasThesePromisedAndSafeDefaults() {
        Settings settings = load(Map.of());

        assertEquals("""
                Policy[role=MEMBER, joinAs=AUTO, stableMargin=PT5S, removeAfter=PT1M, confirmAfter=PT10S, \
                peerScheme=http, peerPort=2380, givenUp=Optional.empty, clusterToken=etcd-cluster, periodic=Optional.empty]
                PeersFileSettings[path=/etc/sysconfig/etcd-peers, format=systemd, extended=false, \
                clientScheme=http, clientPort=2379, dataDirectory=Optional.empty]
                EtcdSettings[clientScheme=http, peerScheme=http, clientPort=2379, peerPort=2380, api=AUTO, \
                caFile=Optional.empty, certFile=Optional.empty, keyFile=Optional.empty, insecureSkipVerify=false, \
                username=Optional.empty, passwordFile=Optional.empty, tokenFile=Optional.empty, \
                probeTimeout=PT2S, changeTimeout=PT5S]
                AwsSettings[metadataEndpoint=http://169.254.169.254, metadataV1Allowed=false, metadataTimeout=PT3S, \
                region=Optional.empty, groupName=Optional.empty, proxyGroup=Optional.empty, byTag=false, ipFamily=AUTO, \
                clusterMarkTag=etcd-aws:cluster-id, launchHook=Optional[etcd-aws-launch], \
                terminateHook=Optional[etcd-aws-terminate], callTimeout=PT10S, maxAttempts=6, backoffBase=PT0.2S, \
                backoffMax=PT5S, scanMaxAge=PT2S]""", parts(settings));
        assertEquals(Optional.empty(), settings.changeCommand());
        assertEquals(
                new DataDirectoryPart(Path.of("/var/lib/etcd"), false, Optional.empty()), settings.dataDirectory());
        assertEquals(30, settings.reconcile().refusals());
        assertEquals(Duration.ofSeconds(5), settings.watchInterval());
        assertEquals(Duration.ofMinutes(5), settings.reconcile().timeout());
        assertEquals(Duration.ofSeconds(30), settings.reconcile().interval());
        assertEquals(
                new SnapshotPart(Optional.empty(), Duration.ofMinutes(30), Optional.empty()), settings.snapshots());
        assertEquals(Optional.of(InetSocketAddress.createUnresolved("127.0.0.1", 2378)), settings.managementAddress());
        assertEquals(new LogPart(org.slf4j.event.Level.INFO, OutputFormat.TEXT), settings.log());
        assertEquals(List.of(), settings.warnings());
    }

    @Test
    void thePeriodicModeGivesAnotherNodeThreeTurns() {
        Settings settings = Settings.load(MainTest.invocation(""), Map.of("ETCD_AWS_RECONCILE_INTERVAL", "20s"));

        assertEquals(
                Optional.of(new Policy.Periodic(Duration.ofMinutes(5), Duration.ofMinutes(30), Duration.ofMinutes(1))),
                settings.policy().periodic());
    }

    @Test
    void aCommandThatCannotBeSplitIsRefused() {
        assertTrue(refusal(Map.of("ETCD_AWS_PEERS_FILE_ON_CHANGE", "reload 'the proxy"))
                .contains("etcd-aws.peers-file.on-change"));
    }

    @Test
    void anAnswerMustNotConfirmItself() {
        assertTrue(refusal(Map.of("ETCD_AWS_AWS_SCAN_MAX_AGE", "10s")).contains("etcd-aws.aws.scan-max-age"));
    }

    @Test
    void settingsThatAreReadTwiceAreEqual() {
        assertEquals(load(Map.of()), load(Map.of()));
    }

    @Test
    void takesEveryKeyFromTheFile() throws IOException {
        assertEquals(new SettingsSources().keys(), everyKeyChanged().keySet());

        assertEveryKeyChanged(load(
                file(everyKeyChanged().entrySet().stream()
                        .map(entry -> "etcd-aws." + entry.getKey() + " = \"" + entry.getValue() + "\"")
                        .collect(Collectors.joining("\n"))),
                Map.of()));
    }

    @Test
    void takesEveryKeyFromTheEnvironment() {
        Map<String, String> environment = new TreeMap<>();
        everyKeyChanged().forEach((key, value) -> environment.put(EnvironmentVariables.nameOf(key), value));

        assertEveryKeyChanged(load(environment));
    }

    @Test
    void hasThePromisedVariablesAndOneOfItsOwnForEachKey() {
        Set<String> variables = new SettingsSources()
                .keys().stream().map(EnvironmentVariables::nameOf).collect(Collectors.toCollection(TreeSet::new));

        assertEquals(new SettingsSources().keys().size(), variables.size());
        Set<String> missing = new TreeSet<>(PROMISED_VARIABLES);
        missing.removeAll(variables);
        assertEquals(Set.of(), missing);
    }

    @Test
    void documentsEveryKey() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("application.conf"));

        for (int i = 0; i < lines.size(); i++) {
            boolean key = lines.get(i).strip().matches("[a-z0-9.-]+ = .*");
            boolean ofAPair = key && lines.get(i - 1).strip().matches("[a-z0-9.-]+ = .*");
            boolean inCommentedSection =
                    lines.get(i - 1 < 0 ? 0 : i - 1).strip().endsWith("{");
            assertTrue(
                    !key
                            || ofAPair
                            || inCommentedSection
                            || lines.get(i - 1).strip().startsWith("#"),
                    lines.get(i));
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
        Invocation invocation = MainTest.invocation("--once --timeout 3m --force-new-cluster c1 --config " + file);

        Settings settings = Settings.load(invocation, environment);

        assertEquals(Duration.ofMinutes(3), settings.reconcile().timeout());
        assertEquals(org.slf4j.event.Level.ERROR, settings.log().level());
        assertEquals(Optional.of("filed"), settings.aws().groupName());
        assertEquals(Optional.of("c1"), settings.policy().givenUp());
    }

    @Test
    void takesTheVariablesOfTheScriptThatItReplaces() {
        Settings settings = load(Map.of(
                "ETCD_CLIENT_PORT", "4001",
                "ETCD_SERVER_PORT", "7001",
                "ETCD_CLIENT_SCHEME", "https",
                "ETCD_PEER_SCHEME", "https",
                "PROXY_ASG", "etcd-masters",
                "ASG_BY_TAG", "yes, please",
                "RETRY_TIMES", "3",
                "ETCD_CURLOPTS", "--cacert " + pem + " --cert='" + pem + "' --key \"" + pem + "\" -k"));

        EtcdSettings etcd = settings.etcd();
        assertEquals(
                List.of(4001, 7001, 3),
                List.of(etcd.clientPort(), etcd.peerPort(), settings.reconcile().refusals()));
        assertEquals(List.of("https", "https"), List.of(etcd.clientScheme(), etcd.peerScheme()));
        Optional<Path> file = Optional.of(pem);
        assertEquals(List.of(file, file, file), List.of(etcd.caFile(), etcd.certFile(), etcd.keyFile()));
        assertTrue(etcd.insecureSkipVerify());
        assertEquals(Policy.Role.PROXY, settings.policy().role());
        assertEquals(Optional.of("etcd-masters"), settings.aws().proxyGroup());
        assertTrue(settings.aws().byTag());
        assertEquals(7001, settings.policy().peerPort());
        assertEquals(1, settings.warnings().size());
    }

    @Test
    void prefersItsOwnVariablesToThoseOfTheScript() {
        assertEquals(
                4002,
                load(Map.of("ETCD_CLIENT_PORT", "4001", "ETCD_AWS_ETCD_CLIENT_PORT", "4002"))
                        .etcd()
                        .clientPort());
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "No", "off", "0", "", "  "})
    void acceptsAPlainNoForTheTag(String value) {
        assertFalse(
                load(Map.of("PROXY_ASG", "masters", "ASG_BY_TAG", value)).aws().byTag());
    }

    @Test
    void takesTheVariablesThatAwsToolsShare() {
        assertEquals(
                Optional.of("eu-west-1"),
                load(Map.of("AWS_DEFAULT_REGION", "us-east-1", "AWS_REGION", "eu-west-1"))
                        .aws()
                        .region());
        assertEquals(
                Optional.of("us-east-1"),
                load(Map.of("AWS_DEFAULT_REGION", "us-east-1")).aws().region());
        assertEquals(
                URI.create("http://[fd00:ec2::254]"),
                load(Map.of("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", "IPv6"))
                        .aws()
                        .metadataEndpoint());
        assertEquals(
                URI.create("http://127.0.0.1:1338/"),
                load(Map.of(
                                "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", "IPv6",
                                "AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1338/"))
                        .aws()
                        .metadataEndpoint());
    }

    @Test
    void treatsAnEmptyVariableAsUnset() {
        Settings settings = load(Map.of("ETCD_AWS_ETCD_DATA_DIR", "", "ETCD_AWS_ETCD_API", " ", "ETCD_CURLOPTS", ""));

        assertFalse(settings.dataDirectory().configured());
        assertEquals(ApiChoice.AUTO, settings.etcd().api());
    }

    @Test
    void knowsWhetherTheDataDirectoryWasNamedEvenIfItIsTheDefault() throws IOException {
        Path file = file("etcd-aws.etcd.data-dir = /var/lib/etcd");

        assertTrue(load(file, Map.of()).dataDirectory().configured());
        assertTrue(load(Map.of("ETCD_AWS_ETCD_DATA_DIR", "/var/lib/etcd"))
                .dataDirectory()
                .configured());
    }

    @Test
    void handsPekkosSectionOnToTheActorSystem() throws IOException {
        Path file = file("pekko.scheduler.tick-duration = 33ms");

        ActorSystem<Void> system = load(file, Map.of()).start(Behaviors.empty());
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
        "ETCD_AWS_SNAPSHOT_LOCATION, /backups, etcd-aws.snapshot.location, file:///directory",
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

        String message = refusal(file, Map.of());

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
        String message = refusal(file(content), Map.of());

        assertTrue(message.contains(key), message);
        assertTrue(message.contains(words), message);
        assertTrue(message.contains("line 1"), message);
    }

    @Test
    void refusesVariablesThatItDoesNotKnow() {
        assertEquals(
                "unknown environment variable ETCD_AWS_GROUPNAME; did you mean ETCD_AWS_GROUP_NAME?",
                refusal(Map.of("ETCD_AWS_GROUPNAME", "x")));
        assertEquals(
                "unknown environment variable ETCD_AWS_FAVOURITE_COLOUR",
                refusal(Map.of("ETCD_AWS_FAVOURITE_COLOUR", "blue")));
    }

    @Test
    void refusesFilesThatCannotBeRead() throws IOException {
        assertTrue(refusal(directory.resolve("none.conf"), Map.of()).contains("none.conf"));
        assertTrue(refusal(directory, Map.of()).contains("not a readable file"));
        assertTrue(refusal(file("etcd-aws {"), Map.of()).contains("some.conf"));
        assertTrue(refusal(file("etcd-aws.group.name = ${nowhere}"), Map.of()).contains("nowhere"));
    }

    @Test
    void refusesHalfOfAPair() {
        String certificate =
                refusal(Map.of("ETCD_AWS_ETCD_TLS_CERT_FILE", pem.toString(), "ETCD_CLIENT_SCHEME", "https"));
        String user = refusal(Map.of("ETCD_AWS_ETCD_USERNAME", "root"));
        String password = refusal(Map.of("ETCD_AWS_ETCD_PASSWORD_FILE", pem.toString()));

        assertTrue(certificate.contains("etcd-aws.etcd.tls.key-file is not set"), certificate);
        assertTrue(user.contains("etcd-aws.etcd.password-file is not set"), user);
        assertTrue(password.contains("etcd-aws.etcd.username is not set"), password);
    }

    @Test
    void refusesCertificatesIfNothingIsEncrypted() {
        String message = refusal(Map.of("ETCD_CURLOPTS", "--cacert " + pem));

        assertTrue(message.contains("environment variable ETCD_CURLOPTS, --cacert"), message);
        assertTrue(message.contains("https"), message);
    }

    @Test
    void trustsTheRuntimesCertificatesForHttpsWithoutFiles() {
        assertEquals(
                Optional.empty(),
                load(Map.of("ETCD_CLIENT_SCHEME", "https")).etcd().caFile());
    }

    @Test
    void reachesEtcdAtBothPortsOfAnAddressWithTlsIfEitherRequiresIt() {
        Address address = Address.parse("::1");
        EtcdSettings etcd = load(Map.of("ETCD_PEER_SCHEME", "https")).etcd();

        assertEquals(
                new Endpoint(address, "http://[0:0:0:0:0:0:0:1]:2379", "https://[0:0:0:0:0:0:0:1]:2380"),
                etcd.endpoint(address));
        assertTrue(etcd.usesTls());
        assertTrue(load(Map.of("ETCD_CLIENT_SCHEME", "https")).etcd().usesTls());
        assertFalse(load(Map.of()).etcd().usesTls());
    }

    @Test
    void refusesToBeMemberAndProxyAtOnce() {
        String message = refusal(Map.of("PROXY_ASG", "masters", "ETCD_AWS_GROUP_NAME", "masters"));

        assertTrue(message.contains("environment variable PROXY_ASG"), message);
        assertTrue(message.contains("environment variable ETCD_AWS_GROUP_NAME"), message);
    }

    @Test
    void findsBeforeAnyChangeThatTheFileCouldNotBeWritten() {
        assertTrue(refusal(Map.of("ETCD_AWS_ETCD_CLUSTER_TOKEN", "two words")).contains("ETCD_INITIAL_CLUSTER_TOKEN"));
    }

    @Test
    void warnsAboutSuspiciousSettings() throws IOException {
        Path file = file("etcd-aws { etcd { username = root, password-file = \"" + pem
                + "\", tls.insecure-skip-verify = yes }, once.timeout = 5s }");

        List<String> warnings = load(file, Map.of()).warnings();

        assertEquals(3, warnings.size());
        Stream.of("insecure-skip-verify", "password is visible", "no new cluster can form")
                .forEach(words -> assertTrue(
                        warnings.stream().anyMatch(warning -> warning.contains(words)), warnings.toString()));
    }

    /** Every key with a value other than its default; proxy.group is left to a test of its own. */
    private Map<String, String> everyKeyChanged() {
        return new TreeMap<>(Map.ofEntries(
                Map.entry("peers-file.path", "/run/peers"),
                Map.entry("peers-file.format", "etcd-yaml"),
                Map.entry("peers-file.extended", "true"),
                Map.entry("peers-file.on-change", "reload 'the proxy'"),
                Map.entry("peers-file.on-change-timeout", "8s"),
                Map.entry("etcd.data-dir", "/mnt/etcd"),
                Map.entry("etcd.wal-dir", "/mnt/wal"),
                Map.entry("etcd.client-scheme", "https"),
                Map.entry("etcd.peer-scheme", "https"),
                Map.entry("etcd.client-port", "4001"),
                Map.entry("etcd.peer-port", "7001"),
                Map.entry("etcd.api", "v2"),
                Map.entry("etcd.cluster-token", "blue"),
                Map.entry("etcd.tls.ca-file", pem.toString()),
                Map.entry("etcd.tls.cert-file", pem.toString()),
                Map.entry("etcd.tls.key-file", pem.toString()),
                Map.entry("etcd.tls.insecure-skip-verify", "true"),
                Map.entry("etcd.username", "root"),
                Map.entry("etcd.password-file", pem.toString()),
                Map.entry("etcd.token-file", pem.toString()),
                Map.entry("etcd.probe-timeout", "700ms"),
                Map.entry("etcd.change-timeout", "PT9S"),
                Map.entry("etcd.change-attempts", "2"),
                Map.entry("group.name", ""),
                Map.entry("group.ip-family", "ipv6"),
                Map.entry("group.cluster-tag", "etcd:blue"),
                Map.entry("group.launch-hook", "launching"),
                Map.entry("group.terminate-hook", "terminating"),
                Map.entry("proxy.group", "masters"),
                Map.entry("proxy.by-tag", "true"),
                Map.entry("metadata.endpoint", "http://127.0.0.1:1338"),
                Map.entry("metadata.endpoint-mode", "ipv6"),
                Map.entry("metadata.imds-v1-allowed", "true"),
                Map.entry("metadata.timeout", "1s"),
                Map.entry("metadata.watch-interval", "7s"),
                Map.entry("aws.region", "eu-central-1"),
                Map.entry("aws.call-timeout", "20s"),
                Map.entry("aws.max-attempts", "7"),
                Map.entry("aws.scan-max-age", "4s"),
                Map.entry("once.timeout", "10 minutes"),
                Map.entry("bootstrap.stable-margin", "6s"),
                Map.entry("membership.join-as", "learner"),
                Map.entry("membership.remove-after", "2m"),
                Map.entry("membership.confirm-after", "11s"),
                Map.entry("membership.learner-timeout", "4m"),
                Map.entry("membership.replace-timeout", "9m"),
                Map.entry("reconcile.interval", "1h"),
                Map.entry("snapshot.location", "s3://backups/etcd"),
                Map.entry("snapshot.interval", "2h"),
                Map.entry("snapshot.endpoint", "http://127.0.0.1:8333"),
                Map.entry("management.address", "off"),
                Map.entry("log.level", "debug"),
                Map.entry("log.format", "json")));
    }

    private void assertEveryKeyChanged(Settings settings) {
        assertEquals("""
                Policy[role=PROXY, joinAs=LEARNER, stableMargin=PT6S, removeAfter=PT2M, confirmAfter=PT11S, \
                peerScheme=https, peerPort=7001, givenUp=Optional.empty, clusterToken=blue, periodic=Optional.empty]
                PeersFileSettings[path=/run/peers, format=etcd-yaml, extended=true, \
                clientScheme=https, clientPort=4001, dataDirectory=Optional[/mnt/etcd]]
                EtcdSettings[clientScheme=https, peerScheme=https, clientPort=4001, peerPort=7001, api=V2, \
                caFile=Optional[PEM], certFile=Optional[PEM], keyFile=Optional[PEM], insecureSkipVerify=true, \
                username=Optional[root], passwordFile=Optional[PEM], tokenFile=Optional[PEM], \
                probeTimeout=PT0.7S, changeTimeout=PT9S]
                AwsSettings[metadataEndpoint=http://127.0.0.1:1338, metadataV1Allowed=true, metadataTimeout=PT1S, \
                region=Optional[eu-central-1], groupName=Optional.empty, proxyGroup=Optional[masters], byTag=true, \
                ipFamily=IPV6, clusterMarkTag=etcd:blue, launchHook=Optional[launching], \
                terminateHook=Optional[terminating], callTimeout=PT20S, maxAttempts=7, backoffBase=PT0.2S, \
                backoffMax=PT5S, scanMaxAge=PT4S]""", parts(settings).replace(pem.toString(), "PEM"));
        assertEquals(
                Optional.of(new ChangeCommand(
                        List.of("reload", "the proxy"), Duration.ofSeconds(8), Path.of("/run/peers"))),
                settings.changeCommand());
        assertEquals(
                new DataDirectoryPart(Path.of("/mnt/etcd"), true, Optional.of(Path.of("/mnt/wal"))),
                settings.dataDirectory());
        assertEquals(2, settings.reconcile().refusals());
        assertEquals(Duration.ofSeconds(7), settings.watchInterval());
        assertEquals(Duration.ofMinutes(10), settings.reconcile().timeout());
        assertEquals(Duration.ofHours(1), settings.reconcile().interval());
        assertEquals(
                new SnapshotPart(
                        Optional.of(URI.create("s3://backups/etcd")),
                        Duration.ofHours(2),
                        Optional.of(URI.create("http://127.0.0.1:8333"))),
                settings.snapshots());
        assertEquals(Optional.empty(), settings.managementAddress());
        assertEquals(new LogPart(org.slf4j.event.Level.DEBUG, OutputFormat.JSON), settings.log());
    }

    /** The larger parts, with the names of their values. */
    private static String parts(Settings settings) {
        return Stream.of(settings.policy(), settings.peersFile(), settings.etcd(), settings.aws())
                .map(Object::toString)
                .collect(Collectors.joining("\n"));
    }

    private Path file(String content) throws IOException {
        return Files.writeString(directory.resolve("some.conf"), content);
    }

    private static Settings load(Map<String, String> environment) {
        return Settings.load(MainTest.invocation("--once"), environment);
    }

    private static Settings load(Path file, Map<String, String> environment) {
        return Settings.load(MainTest.invocation("--once --config " + file), environment);
    }

    private static String refusal(Map<String, String> environment) {
        return refusal(() -> load(environment));
    }

    private static String refusal(Path file, Map<String, String> environment) {
        return refusal(() -> load(file, environment));
    }

    private static String refusal(org.junit.jupiter.api.function.Executable loading) {
        return String.valueOf(
                assertThrows(ConfigurationException.class, loading).getMessage());
    }
}
