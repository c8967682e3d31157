package io.etcdaws.platform.config;

import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.tag.ComparedSettings;
import io.etcdaws.model.tag.TlsStage;
import io.etcdaws.platform.aws.AwsSettings;
import io.etcdaws.platform.aws.AwsSettings.IpFamily;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.config.Settings.ChangesPart;
import io.etcdaws.platform.config.Settings.DataDirectoryPart;
import io.etcdaws.platform.config.Settings.LogFormat;
import io.etcdaws.platform.config.Settings.LogPart;
import io.etcdaws.platform.config.Settings.SnapshotPart;
import io.etcdaws.platform.datadir.EtcdData.Origin;
import io.etcdaws.platform.etcd.EtcdSettings;
import io.etcdaws.platform.etcd.options.InvalidPeersFileValueException;
import io.etcdaws.platform.etcd.options.PeersFileContent;
import io.etcdaws.platform.etcd.options.PeersFileFormat;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.event.Level;

/** Builds the settings and checks them against each other. */
record SettingsLoader(SettingsReader reader, NetworkSettings network, Map<String, String> environment) {
    private static final int MOST_ATTEMPTS = 1000;
    private static final int MISSED_TURNS = 3;
    private static final Duration FIRST_BACK_OFF = Duration.ofMillis(200);
    private static final Duration LONGEST_BACK_OFF = Duration.ofSeconds(5);
    private static final Duration POLL_DELAY = Duration.ofMillis(100);
    private static final Duration POLL_DELAY_MAX = Duration.ofMillis(500);

    /** etcd refuses changes for about 5 s after a member has started. */
    private static final Duration REFUSAL_DELAY = Duration.ofSeconds(2);

    private static final Duration REFUSAL_DELAY_MAX = Duration.ofSeconds(10);

    private enum Scheme {
        HTTP,
        HTTPS
    }

    Settings load(CommandLineOverrides overrides) {
        ReconcileSettings reconcile = reconcile(overrides.mode());
        EtcdSettings etcd = etcd();
        // From outside, the group tells the schemes.
        if (overrides.group().isEmpty()) {
            requireTlsWhereItIsSetUp(etcd);
        }
        DataDirectoryPart dataDirectory = dataDirectory();
        DecisionPolicy policy = policy(etcd, overrides);
        requireShortScanAge(policy);
        return new Settings(
                policy,
                new Settings.LocalPart(
                        peersFile(etcd, dataDirectory, policy),
                        changeCommand(),
                        reader.optionalPath("proxy.haproxy-dir"),
                        dataDirectory,
                        reader.optionalPath("etcd.log-file")),
                etcd,
                aws(),
                reconcile,
                reader.duration("compare.interval-per-gb"),
                new Settings.BackupPart(
                        snapshots(),
                        changes(),
                        recoverAfter(dataDirectory, policy),
                        reader.duration("recovery.max-loss")),
                new Settings.ProcessPart(
                        reader.listenAddress("management.address"),
                        reader.listenAddress("management.metrics-address"),
                        new LogPart(
                                reader.choice("log.level", Level.class), reader.choice("log.format", LogFormat.class)),
                        compared(),
                        reader.libraries()),
                warnings(etcd, policy, reconcile));
    }

    private Map<String, String> compared() {
        Map<String, String> values = new TreeMap<>();
        for (String name : ComparedSettings.OWN) {
            (ComparedSettings.isVariable(name)
                            ? Optional.ofNullable(environment.get(name))
                                    .map(UserTextCleaner::unquote)
                                    .filter(it -> !it.isBlank())
                            : reader.unlessDefault(name))
                    .ifPresent(it -> values.put(name, it));
        }
        return values;
    }

    private DataDirectoryPart dataDirectory() {
        String key = "etcd.data-dir";
        Origin setting = reader.isRelative(key) ? Origin.RELATIVE_SETTING : Origin.SETTING;
        Origin given = reader.comesFrom(key, EnvironmentVariables.ETCD_DATA_DIR) ? Origin.ETCD_VARIABLE : setting;
        return new DataDirectoryPart(
                reader.path(key), reader.isGiven(key) ? given : Origin.DEFAULT, reader.optionalPath("etcd.wal-dir"));
    }

    private ReconcileSettings reconcile(Mode mode) {
        return new ReconcileSettings(
                mode,
                reader.duration("once.timeout"),
                reader.duration("reconcile.interval"),
                reader.duration("aws.scan-max-age"),
                POLL_DELAY,
                POLL_DELAY_MAX,
                REFUSAL_DELAY,
                REFUSAL_DELAY_MAX,
                reader.count("etcd.change-attempts", MOST_ATTEMPTS));
    }

    private DecisionPolicy policy(EtcdSettings etcd, CommandLineOverrides overrides) {
        boolean proxy = reader.isSet("proxy.group");
        return new DecisionPolicy(
                proxy ? DecisionPolicy.Role.PROXY : DecisionPolicy.Role.MEMBER,
                new DecisionPolicy.Membership(
                        reader.choice("membership.join-as", DecisionPolicy.JoinAs.class),
                        reader.duration("membership.remove-after"),
                        reader.duration("membership.confirm-after"),
                        reader.flag("membership.rebuild")),
                new DecisionPolicy.Bootstrap(
                        reader.duration("bootstrap.stable-margin"),
                        overrides.givenUp(),
                        overrides.overrulesTag(),
                        reader.text("etcd.cluster-token"),
                        reader.flag("peers-file.unique-token") || reader.flag("peers-file.extended"),
                        restoreFrom(),
                        reader.flag("bootstrap.wait-if-backup-exists")
                                && reader.optionalText("snapshot.location").isPresent()),
                etcd.peerScheme(),
                etcd.peerPort(),
                etcd.tlsStage(),
                overrides.periodicRules() ? Optional.of(periodic()) : Optional.empty());
    }

    /** A cached answer must not count as a second confirmation. */
    private void requireShortScanAge(DecisionPolicy policy) {
        if (reader.duration("aws.scan-max-age").compareTo(policy.membership().confirmAfter()) >= 0) {
            throw reader.invalid("aws.scan-max-age", "shorter than membership.confirm-after");
        }
    }

    /** A node that misses three rounds misses its turn. */
    private DecisionPolicy.Periodic periodic() {
        Duration missedTurns = reader.duration("reconcile.interval").multipliedBy(MISSED_TURNS);
        return new DecisionPolicy.Periodic(
                reader.duration("membership.learner-timeout"),
                reader.duration("membership.replace-timeout"),
                missedTurns);
    }

    private Optional<OnChangeCommand> changeCommand() {
        Duration timeout = reader.duration("peers-file.on-change-timeout");
        return reader.words("peers-file.on-change")
                .map(words -> new OnChangeCommand(words, timeout, reader.path("peers-file.path")));
    }

    private PeersFileSettings peersFile(EtcdSettings etcd, DataDirectoryPart dataDirectory, DecisionPolicy policy) {
        PeersFileSettings settings = new PeersFileSettings(
                reader.path("peers-file.path"),
                reader.choice("peers-file.format", PeersFileFormat.class),
                reader.flag("peers-file.extended"),
                etcd.clientScheme(),
                etcd.tlsStage(),
                etcd.clientPort(),
                dataDirectory.configured() ? Optional.of(dataDirectory.path()) : Optional.empty());
        requireExpressible(settings, policy);
        return settings;
    }

    /** Finds problems before this node is added to the cluster. */
    private static void requireExpressible(PeersFileSettings settings, DecisionPolicy policy) {
        boolean writesToken =
                policy.bootstrap().uniqueToken() || policy.bootstrap().givenUp().isPresent();
        InitialCluster any = new InitialCluster(
                InitialCluster.State.NEW,
                "i-00000000",
                List.of(new InitialCluster.Entry("i-00000000", "http://10.0.0.1:2380")),
                writesToken ? policy.bootstrap().clusterToken() : "",
                false);
        try {
            PeersFileContent.of(any, settings);
        } catch (InvalidPeersFileValueException e) {
            throw new ConfigurationException("etcd-aws.peers-file: " + e.getMessage());
        }
    }

    private EtcdSettings etcd() {
        requireBoth("etcd.tls.cert-file", "etcd.tls.key-file");
        requireBoth("etcd.peer-tls.cert-file", "etcd.peer-tls.key-file");
        requireBoth("etcd.username", "etcd.password-file");
        EtcdSettings etcd = new EtcdSettings(
                scheme("etcd.client-scheme"),
                scheme("etcd.peer-scheme"),
                reader.optionalText("etcd.tls-stage")
                        .map(_ ->
                                reader.choice("etcd.tls-stage", TlsStage.class).ofNodes()),
                reader.port("etcd.client-port"),
                reader.optionalText("etcd.client-http-port").map(_ -> reader.port("etcd.client-http-port")),
                reader.port("etcd.peer-port"),
                reader.choice("etcd.api", EtcdSettings.ApiChoice.class),
                new EtcdSettings.Tls(
                        new EtcdSettings.TlsFiles(
                                reader.readableFile("etcd.tls.ca-file"),
                                reader.readableFile("etcd.tls.cert-file"),
                                reader.readableFile("etcd.tls.key-file")),
                        new EtcdSettings.TlsFiles(
                                reader.readableFile("etcd.peer-tls.ca-file"),
                                reader.readableFile("etcd.peer-tls.cert-file"),
                                reader.readableFile("etcd.peer-tls.key-file")),
                        reader.flag("etcd.tls.insecure-skip-verify")),
                new EtcdSettings.Login(
                        reader.optionalText("etcd.username"),
                        reader.readableFile("etcd.password-file"),
                        reader.readableFile("etcd.token-file")),
                new EtcdSettings.Timeouts(
                        reader.duration("etcd.probe-timeout"), reader.duration("etcd.change-timeout")));
        if (etcd.clientPort() == etcd.peerPort()) {
            throw reader.invalid("etcd.peer-port", "another port than etcd.client-port");
        }
        if (etcd.clientHttpPort().equals(Optional.of(etcd.peerPort()))) {
            throw reader.invalid("etcd.client-http-port", "another port than etcd.peer-port");
        }

        return etcd;
    }

    private String scheme(String key) {
        return ObservationText.name(reader.choice(key, Scheme.class));
    }

    private void requireBoth(String one, String other) {
        boolean hasOne = reader.isSet(one);
        if (hasOne != reader.isSet(other)) {
            String set = hasOne ? one : other;
            String missing = hasOne ? other : one;
            throw new ConfigurationException(reader.describeKey(set) + ", but " + SettingsSources.ROOT + "." + missing
                    + " is not set. Set both or neither");
        }
    }

    /** Certificates without TLS are probably a mistake. */
    private void requireTlsWhereItIsSetUp(EtcdSettings etcd) {
        for (String key : List.of("etcd.tls.ca-file", "etcd.tls.cert-file")) {
            if (!etcd.usesTls() && reader.isSet(key)) {
                throw new ConfigurationException(reader.describeKey(key) + ", but TLS is off. Set"
                        + " etcd-aws.etcd.client-scheme or etcd-aws.etcd.peer-scheme to https (ETCD_CLIENT_SCHEME,"
                        + " ETCD_PEER_SCHEME), or remove it");
            }
        }
        for (String key : List.of("etcd.peer-tls.ca-file", "etcd.peer-tls.cert-file")) {
            if (etcd.peerScheme().equals("http") && reader.isSet(key)) {
                throw new ConfigurationException(reader.describeKey(key) + ", but the peer port uses no TLS. Set"
                        + " etcd-aws.etcd.peer-scheme to https (ETCD_PEER_SCHEME), or remove it");
            }
        }
    }

    private SnapshotPart snapshots() {
        Duration interval = reader.duration("snapshot.interval");
        if (interval.toSeconds() == 0) {
            throw reader.invalid("snapshot.interval", "a second or more");
        }
        return new SnapshotPart(
                reader.optionalText("snapshot.location").map(this::location),
                interval,
                reader.httpUrl("snapshot.endpoint"),
                reader.optionalText("snapshot.profile"),
                reader.optionalText("snapshot.encryption").map(this::encryption));
    }

    private S3Encryption encryption(String text) {
        return S3Encryption.parse(text).orElseThrow(() -> reader.invalid("snapshot.encryption", S3Encryption.ALLOWED));
    }

    private Optional<DecisionPolicy.RestoreFrom> restoreFrom() {
        String key = "bootstrap.restore-from";
        boolean acceptsLoss = reader.flag("bootstrap.accept-data-loss");
        Optional<URI> url = reader.optionalText(key)
                .map(text -> SnapshotLocations.parse(text)
                        .orElseThrow(() -> reader.invalid(key, SnapshotLocations.ALLOWED)));
        if (url.isPresent() && reader.optionalText("snapshot.location").isEmpty()) {
            throw reader.invalid(key, "empty unless snapshot.location is set, which records that it was used");
        }
        return url.map(it -> new DecisionPolicy.RestoreFrom(it.toString(), acceptsLoss));
    }

    private URI location(String text) {
        String key = "snapshot.location";
        URI location =
                SnapshotLocations.parseSetting(text).orElseThrow(() -> reader.invalid(key, SnapshotLocations.ALLOWED));
        if (SnapshotLocations.parse(text).isEmpty()) {
            reader.warn(
                    key,
                    "but the backup is in " + location + ", because the path of a URL ends at ? or #. Remove the rest");
        }
        return location;
    }

    private ChangesPart changes() {
        String key = "changes.interval";
        String text = reader.optionalText(key).orElse("");
        boolean off = text.equalsIgnoreCase("off");
        if (!off && Durations.parse(text).filter(it -> it.toSeconds() > 0).isEmpty()) {
            throw reader.invalid(key, "a second or more, such as 5s, or off");
        }
        return new ChangesPart(off ? Optional.empty() : Optional.of(reader.duration(key)), retention());
    }

    /** A mistake here is a warning, because it must not keep etcd from starting. */
    private Optional<Duration> recoverAfter(DataDirectoryPart dataDirectory, DecisionPolicy policy) {
        String key = "recovery.automatic";
        Duration after = reader.duration("recovery.after");
        if (!reader.flag(key)) {
            return Optional.empty();
        }
        if (policy.role() == DecisionPolicy.Role.MEMBER && !dataDirectory.configured()) {
            reader.warn(key, "but no restore can run until etcd.data-dir is set");
        }
        return Optional.of(after);
    }

    private Optional<Duration> retention() {
        String key = "changes.retention";
        if (reader.mayMeanMonths(key)) {
            reader.warn(key, "and " + ChangesPart.NO_PRUNING);
            return Optional.empty();
        }
        return Optional.of(reader.duration(key));
    }

    private AwsSettings aws() {
        if (reader.isSet("group.name") && reader.isSet("proxy.group")) {
            throw new ConfigurationException(reader.describeKey("group.name") + ", and "
                    + reader.describeKey("proxy.group") + ". Set the first for a member, or the second for a proxy");
        }
        return new AwsSettings(
                new AwsSettings.Metadata(
                        metadataEndpoint(),
                        reader.flag("metadata.imds-v1-allowed"),
                        reader.duration("metadata.timeout"),
                        reader.duration("metadata.watch-interval")),
                reader.optionalText("aws.region"),
                new AwsSettings.Group(
                        reader.optionalText("group.name"),
                        reader.optionalText("proxy.group"),
                        reader.flag("proxy.by-tag"),
                        reader.choice("group.ip-family", IpFamily.class),
                        reader.text("group.cluster-tag"),
                        reader.optionalText("group.launch-hook"),
                        reader.optionalText("group.terminate-hook")),
                new AwsSettings.Calls(
                        reader.duration("aws.call-timeout"),
                        reader.count("aws.max-attempts", MOST_ATTEMPTS),
                        FIRST_BACK_OFF,
                        LONGEST_BACK_OFF,
                        reader.duration("aws.scan-max-age")),
                network.load(reader.certificates("aws.ca-bundle")),
                Optional.empty());
    }

    private URI metadataEndpoint() {
        boolean ipv6 = reader.choice("metadata.endpoint-mode", IpFamily.class) == IpFamily.IPV6;
        return reader.httpUrl("metadata.endpoint")
                .orElse(ipv6 ? AwsSettings.METADATA_OVER_IPV6 : AwsSettings.METADATA_OVER_IPV4);
    }

    private List<String> warnings(EtcdSettings etcd, DecisionPolicy policy, ReconcileSettings reconcile) {
        List<String> warnings = new ArrayList<>(reader.warnings());
        for (String key : List.of("etcd.data-dir", "etcd.wal-dir")) {
            if (reader.isRelative(key)) {
                warnings.add(reader.describeKey(key) + ", which means " + reader.path(key)
                        + " here. Use an absolute path without quotes");
            }
        }
        for (String key : List.of("etcd.cluster-token", "group.cluster-tag")) {
            if (reader.hasQuotes(key)) {
                warnings.add(reader.describeKey(key)
                        + ", and its quotes count as part of it. It must be the same on all nodes");
            }
        }
        if (etcd.tls().insecureSkipVerify()) {
            warnings.add(reader.describeKey("etcd.tls.insecure-skip-verify")
                    + ": an attacker who answers in place of a peer can make etcd-aws remove members");
        }
        if (etcd.login().username().isPresent() && etcd.clientScheme().equals("http")) {
            warnings.add(reader.describeKey("etcd.username") + ", but the client port uses no TLS, so the password is"
                    + " visible on the network");
        }
        if (policy.bootstrap().overrulesTag()) {
            warnings.add("--force-empty-cluster names no cluster, so this node ignores the group's tag and may form an"
                    + " empty cluster. Use it on every node, and remove it afterwards. With the id of the lost cluster,"
                    + " one node is enough");
        }
        if (reconcile.mode() != Mode.PLAN
                && reconcile.timeout().compareTo(policy.bootstrap().stableMargin()) <= 0) {
            warnings.add(reader.describeKey("once.timeout")
                    + ", which is not longer than bootstrap.stable-margin, so no new cluster can form");
        }
        return warnings;
    }
}
