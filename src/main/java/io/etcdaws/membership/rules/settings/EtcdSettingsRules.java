package io.etcdaws.membership.rules.settings;

import io.etcdaws.membership.rules.settings.HarmfulSetting.Harm;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.DatabaseQuota;
import io.etcdaws.model.etcd.EtcdOption;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Says whether etcd's settings fit its cluster. {@code setup}, one-shot mode, periodic mode and {@code doctor} all ask this class. A
 * setting that is unknown is never harmful.
 *
 * <p>Other rules cover the options that replace the peers file, and the cluster token. Most other wrong values make etcd exit with an
 * error that names them.
 */
public record EtcdSettingsRules(NextEtcdStart start, Cluster cluster) {
    private static final String LOOPBACK_URL = "https?://(localhost|127\\.0\\.0\\.1|\\[::1]):\\d+";
    private static final long LONGEST_ELECTION_MILLIS = 50_000;

    /**
     * What is known about the cluster.
     *
     * @param databaseBytes the size that this member's database has, or will have as a copy; 0 if unknown
     * @param quota the smallest one that the cluster works with now; empty if unknown
     * @param ownUrl the peer URL with which this node will join; empty if it has data, and so keeps its URL
     * @param otherUrls the peer URLs of the other members
     */
    public record Cluster(long databaseBytes, OptionalLong quota, Optional<PeerUrl> ownUrl, List<PeerUrl> otherUrls) {
        /** For a node that knows nothing but the size of its own database. */
        public static Cluster unseen(long databaseBytes) {
            return new Cluster(databaseBytes, OptionalLong.empty(), Optional.empty(), List.of());
        }
    }

    public List<HarmfulSetting> all() {
        return Stream.of(
                        forcesNewCluster(),
                        hasSmallQuota(),
                        hasOtherDirectory(),
                        usesDiscovery(),
                        hasInvalidTimeouts(start.options()),
                        advertisesOtherUrl(),
                        new PeerProxyRules(start.options().proxyVariables()).find(cluster.otherUrls()),
                        listensOnLoopback("listen-peer-urls"),
                        listensOnLoopback("listen-client-urls"),
                        lacksJsonApi(),
                        skipsFlushes())
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<HarmfulSetting> forcesNewCluster() {
        return start.options()
                .get("force-new-cluster")
                .filter(EtcdOption::isOn)
                .map(it -> harmful(
                        it,
                        Harm.EVICTS_MEMBERS,
                        "with " + it.origin()
                                + ", each start of etcd removes all other members, and loses the writes that only they have",
                        toRemove(it)));
    }

    /** A member raises the alarm NOSPACE for all members, even as a learner. */
    private Optional<HarmfulSetting> hasSmallQuota() {
        Optional<EtcdOption> option = start.options().getOrDefault("quota-backend-bytes", "0");
        long quota = option.map(it -> DatabaseQuota.parse(it.value()).bytes()).orElse(Long.MAX_VALUE);
        if (quota > cluster.databaseBytes() || quota >= cluster.quota().orElse(Long.MAX_VALUE)) {
            return Optional.empty();
        }
        long needed = cluster.quota().orElse(Math.max(DatabaseQuota.DEFAULT.bytes(), 2 * cluster.databaseBytes()));
        return option.map(it -> harmful(
                it,
                Harm.STOPS_WRITES,
                "the database has " + ObservationText.megabytes(cluster.databaseBytes()) + ", but " + it.origin()
                        + " gives etcd a quota of " + ObservationText.megabytes(quota)
                        + ", so the whole cluster would refuse writes",
                Fix.of(
                                "give this etcd "
                                        + cluster.quota().stream()
                                                .mapToObj(bytes -> "the quota of the other members, which is "
                                                        + ObservationText.megabytes(bytes))
                                                .findFirst()
                                                .orElse("the quota of the other members")
                                        + ". If setup has given etcd its settings, run as root",
                                EtcdAwsCommand.setQuota(needed))
                        .then("correct the quota in the launch template, too")));
    }

    private Optional<HarmfulSetting> hasOtherDirectory() {
        return start.otherDirectory()
                .map(it -> harmful(
                        it,
                        Harm.HIDES_DATA,
                        it.origin() + " gives etcd the directory " + it.value()
                                + ", but etcd-aws looks for the data in another one",
                        Fix.of("make etcd.data-dir and that option name the directory that has the member's data")));
    }

    /** {@code --discovery} proves nothing, because etcd 3.7 ignores its variable. */
    private Optional<HarmfulSetting> usesDiscovery() {
        return start.options()
                .get("discovery-srv")
                .map(it -> harmful(
                        it,
                        Harm.ETCD_EXITS,
                        "etcd exits if it gets both " + it.origin() + " and the initial cluster of the peers file",
                        toRemove(it)));
    }

    /** This needs no cluster, so {@code setup} also asks it for a new node. */
    public static Optional<HarmfulSetting> hasInvalidTimeouts(EtcdOptions options) {
        Optional<Long> heartbeat =
                options.getOrDefault("heartbeat-interval", "100").flatMap(EtcdSettingsRules::numberIn);
        Optional<Long> election =
                options.getOrDefault("election-timeout", "1000").flatMap(EtcdSettingsRules::numberIn);
        boolean invalid = heartbeat
                        .filter(it -> it == 0 || 5 * it > election.orElse(LONGEST_ELECTION_MILLIS))
                        .isPresent()
                || election.filter(it -> it > LONGEST_ELECTION_MILLIS).isPresent();
        Problem problem = new Problem(
                "ETCD_ELECTION_TIMEOUT must be at least five times ETCD_HEARTBEAT_INTERVAL, and at most "
                        + LONGEST_ELECTION_MILLIS,
                Fix.of("give etcd the same two values as the other members have"));
        return invalid
                ? Optional.of(new HarmfulSetting("ETCD_ELECTION_TIMEOUT", Harm.ETCD_EXITS, problem))
                : Optional.empty();
    }

    private static Optional<Long> numberIn(EtcdOption option) {
        return Optional.of(option.value())
                .filter(it -> it.matches("0|[1-9]\\d{0,8}"))
                .map(Long::valueOf);
    }

    /** etcd resolves names before it compares the URLs, so only the scheme and the port prove a difference. */
    private Optional<HarmfulSetting> advertisesOtherUrl() {
        return cluster.ownUrl()
                .flatMap(own -> start.options()
                        .get("initial-advertise-peer-urls")
                        .filter(it -> it.values().stream().allMatch(url -> differs(url, own)))
                        .map(it -> harmful(
                                it,
                                Harm.ETCD_EXITS,
                                "etcd exits, because " + it.origin()
                                        + " has another scheme or port than this node's peer URL " + own,
                                Fix.of("correct that option, or else etcd.peer-scheme and etcd.peer-port"))));
    }

    private static boolean differs(String url, PeerUrl own) {
        try {
            return !PeerUrl.parse(url).differsOnlyInHost(own);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private Optional<HarmfulSetting> listensOnLoopback(String name) {
        return start.options()
                .get(name)
                .filter(it ->
                        cluster.otherUrls().stream().anyMatch(url -> !url.host().isLocal()))
                .filter(it -> it.values().stream().allMatch(url -> url.matches(LOOPBACK_URL)))
                .map(it -> harmful(
                        it,
                        Harm.MAY_ISOLATE,
                        "with " + it.origin()
                                + ", etcd listens only on loopback, where the other nodes cannot reach it",
                        Fix.of("add the address of this instance to that option")));
    }

    private Optional<HarmfulSetting> lacksJsonApi() {
        return start.options()
                .get("enable-grpc-gateway")
                .filter(it -> it.value().matches("(?i)0|f|false"))
                .filter(it -> start.options()
                        .get("enable-v2")
                        .filter(EtcdOption::isOn)
                        .isEmpty())
                .map(it -> harmful(
                        it,
                        Harm.MAY_ISOLATE,
                        it.origin() + " turns etcd's JSON API off, so etcd-aws cannot promote or watch this member",
                        toRemove(it)));
    }

    private Optional<HarmfulSetting> skipsFlushes() {
        return start.options()
                .get("unsafe-no-fsync")
                .filter(EtcdOption::isOn)
                .map(it -> harmful(
                        it,
                        Harm.SKIPS_FLUSHES,
                        "with " + it.origin() + ", a power failure can lose acknowledged writes",
                        toRemove(it)));
    }

    private static Fix toRemove(EtcdOption option) {
        return Fix.of(
                "remove " + option.origin() + ". After a change of etcd's unit, run", ExternalCommand.RELOAD_UNITS);
    }

    private static HarmfulSetting harmful(EtcdOption option, Harm harm, String text, Fix fix) {
        return new HarmfulSetting(option.variable(), harm, new Problem(text, fix));
    }
}
