package io.etcdaws.backup.restore.ports;

import com.google.gson.JsonParseException;
import io.etcdaws.backup.restore.rules.NodeLogin;
import io.etcdaws.backup.snapshot.SnapshotConfirmer;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.membership.compare.MemberHashComparer;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.DatabaseQuota;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.EnvironmentFile;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.Credentials;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries the real members of etcd for a restore. */
record EtcdRestorePeers(ClusterAccess cluster, HttpEtcdClient client) implements RestorePorts.Peers {
    private static final Path SETTINGS_OF_ETCD = Path.of("/etc/etcd-aws/etcd.env");
    private static final Path TOKEN_OF_GENERATED_CA = Path.of("etcd-aws/pki/token");
    private static final Logger log = LoggerFactory.getLogger(EtcdRestorePeers.class);
    private static final Duration PROBE = Duration.ofSeconds(2);

    @Override
    public boolean logsIn() {
        return client.logsIn();
    }

    @Override
    public Optional<NodeLogin> login() {
        Credentials credentials = client.credentials();
        boolean restrictsClients = cluster.settings()
                .etcd()
                .login()
                .tokenFile()
                .filter(it -> it.endsWith(TOKEN_OF_GENERATED_CA))
                .isPresent();
        return credentials.tokens().stream()
                .findFirst()
                .map(token -> new NodeLogin(userOf(token), Optional.empty(), restrictsClients))
                .or(() ->
                        credentials.login().map(it -> new NodeLogin(it.username(), Optional.of(it.password()), false)));
    }

    private static String userOf(String token) {
        try {
            String claims = new String(
                    Base64.getUrlDecoder().decode(token.replaceFirst(".*[.](.*)[.].*", "$1")), StandardCharsets.UTF_8);
            record Claims(@Nullable String username) {}
            return Objects.requireNonNullElse(Json.read(claims, Claims.class).username(), "root");
        } catch (IllegalArgumentException | JsonParseException _) {
            return "root"; // etcd refuses such a token for any user.
        }
    }

    /** Probes all addresses at the same time, because most may be gone. */
    @Override
    public Map<HostAddress, PeerState> probe(Set<HostAddress> addresses) {
        Map<HostAddress, CompletionStage<PeerState>> asked = new HashMap<>();
        addresses.forEach(address -> asked.put(address, client.probe(cluster.endpoint(address), PROBE)));
        return addresses.stream()
                .collect(Collectors.toMap(
                        Function.identity(), it -> EtcdException.await(Objects.requireNonNull(asked.get(it)))));
    }

    @Override
    public OptionalLong revision(HostAddress address) {
        try {
            return EtcdException.await(client.revision(cluster.endpoint(address)));
        } catch (EtcdException e) {
            log.debug("{} does not report its revision", address, e);
            return OptionalLong.empty();
        }
    }

    @Override
    public OptionalLong usersVersion(HostAddress member) {
        try {
            return OptionalLong.of(client.changesOf(cluster.endpoint(member)).usersVersion(OptionalLong.empty()));
        } catch (EtcdException e) {
            log.debug("{} does not report the version of its users", member, e);
            return OptionalLong.empty();
        }
    }

    @Override
    public Optional<ChangeSource.Confirmed> confirmed(Observation seen) {
        try {
            return seen.clusters()
                    .serving()
                    .flatMap(seen::healthyVoter)
                    .map(voter -> client.changesOf(cluster.endpoint(voter)).confirmed());
        } catch (EtcdException e) {
            log.debug("the cluster does not confirm its revision", e);
            return Optional.empty();
        }
    }

    @Override
    public MemberSnapshot snapshotOf(HostAddress member) {
        return EtcdException.await(client.snapshot(cluster.endpoint(member)));
    }

    @Override
    public SnapshotConfirmer confirmer(Observation seen) {
        return SnapshotConfirmer.asking(new MemberHashComparer(client, cluster::endpoint), seen);
    }

    @Override
    public Optional<DatabaseQuota> quota() {
        return configuredQuota().or(() -> cluster.lastSeen().flatMap(this::reportedQuota));
    }

    private static Optional<DatabaseQuota> configuredQuota() {
        try {
            return EnvironmentFile.read(SETTINGS_OF_ETCD).assignments().stream()
                    .filter(it -> it.name().equals(DatabaseQuota.VARIABLE))
                    .map(it -> DatabaseQuota.parse(it.value()))
                    .reduce((_, last) -> last);
        } catch (ConfigurationException e) {
            log.debug("the settings of etcd do not show its quota: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns the smallest quota that a serving member reports, because the member with that quota stops all writes. */
    private Optional<DatabaseQuota> reportedQuota(Observation seen) {
        return seen.peers().entrySet().stream()
                .filter(peer -> peer.getValue() instanceof PeerState.Serving)
                .flatMapToLong(peer -> EtcdException.await(client.quota(cluster.endpoint(peer.getKey()))).stream())
                .boxed()
                .min(Long::compare)
                .map(DatabaseQuota::new);
    }

    @Override
    public void endOldAlarms(Observation seen) {
        try {
            MemberId own = seen.identity().orElseThrow().member();
            EtcdException.await(
                    client.endAlarmsOfOthers(cluster.endpoint(seen.self().address()), own));
        } catch (EtcdException e) {
            log.warn(
                    "{}",
                    new Problem(
                            "cannot clear the alarms that came with the snapshot: " + e.getMessage(),
                            Fix.of("clear them by hand", ExternalCommand.DISARM_ALARMS)));
        }
    }
}
