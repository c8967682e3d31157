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
    private static final String LOOPBACK_URL = "(?i)https?://(localhost|127(\\.\\d+){3}|\\[::1]):\\d+";

    /**
     * What is known about the cluster.
     *
     * @param databaseBytes the size that this member's database has, or will have as a copy; 0 if unknown
     * @param quota the one that the cluster works with now; empty if unknown
     * @param ownUrl the peer URL that etcd-aws gives this node; empty if unknown
     * @param forms whether this node's next start forms a new cluster
     * @param defragments whether etcd-aws defragments the release of etcd that the cluster runs
     * @param otherUrls the peer URLs of the other members
     */
    public record Cluster(
            long databaseBytes,
            OptionalLong quota,
            Optional<PeerUrl> ownUrl,
            boolean forms,
            boolean defragments,
            List<PeerUrl> otherUrls) {
        /** For a node that knows nothing but the size of its own database. */
        public static Cluster unseen(long databaseBytes) {
            return new Cluster(databaseBytes, OptionalLong.empty(), Optional.empty(), false, true, List.of());
        }
    }

    public List<HarmfulSetting> all() {
        RefusedOptionRules refused =
                new RefusedOptionRules(start.options(), cluster.ownUrl().filter(_ -> cluster.forms()));
        PeerProxyRules proxy = new PeerProxyRules(start.options().proxyVariables());
        Stream<Optional<HarmfulSetting>> others = Stream.of(
                forcesNewCluster(start),
                hasSmallQuota(),
                hasOtherDirectory(),
                proxy.find(cluster.otherUrls()).or(() -> proxy.findForJsonApi(clientListeners())),
                listensOnLoopback(CheckedOption.LISTEN_PEER_URLS),
                listensOnLoopback(CheckedOption.LISTEN_CLIENT_URLS),
                lacksJsonApi(),
                skipsFlushes());
        return Stream.concat(others.flatMap(Optional::stream), refused.all().stream())
                .toList();
    }

    static Optional<HarmfulSetting> forcesNewCluster(NextEtcdStart start) {
        return CheckedOption.FORCE_NEW_CLUSTER
                .in(start.options())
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
        return start.options()
                .getOrDefault(CheckedOption.QUOTA_BACKEND_BYTES.flag(), "0")
                .flatMap(it -> {
                    long quota = DatabaseQuota.parse(it.value()).bytes();
                    if (quota > cluster.databaseBytes()) {
                        return Optional.empty();
                    }
                    return quota < cluster.quota().orElse(Long.MAX_VALUE)
                            ? Optional.of(stopsWrites(it, quota))
                            : Optional.of(needsDefragmentation(it, quota)).filter(_ -> start.databaseBytes() >= quota);
                });
    }

    private HarmfulSetting stopsWrites(EtcdOption option, long quota) {
        long needed = cluster.quota().orElse(Math.max(DatabaseQuota.DEFAULT.bytes(), 2 * cluster.databaseBytes()));
        String give = "give this etcd "
                + (cluster.quota().isPresent()
                        ? "the quota of the other members, which is " + ObservationText.size(needed)
                        : "a larger quota");
        return harmful(
                option,
                Harm.STOPS_WRITES,
                "the database has " + ObservationText.size(cluster.databaseBytes()) + ", but " + option.origin()
                        + " gives etcd a quota of " + ObservationText.size(quota)
                        + ", so the whole cluster would refuse writes",
                Fix.of(give).then(toSetQuota(option, needed)).then("correct the quota in the launch template, too"));
    }

    /** {@code setup} sets a variable. etcd refuses that beside a flag, and ignores it beside a configuration file. */
    private Fix toSetQuota(EtcdOption option, long bytes) {
        if (option.isFlag()) {
            return RefusedOptionRules.toEdit("set " + option.origin() + " to " + bytes);
        }
        return start.options()
                .file()
                .map(file -> Fix.of("set " + option.name() + " in " + file + " to " + bytes))
                .orElse(Fix.of("if setup has given etcd its settings, run as root", EtcdAwsCommand.setQuota(bytes)));
    }

    /** This member was down while the others made room. It may start only if a defragmentation can end the alarm that it raises. */
    private HarmfulSetting needsDefragmentation(EtcdOption option, long quota) {
        String full = "this member's database of " + ObservationText.size(start.databaseBytes())
                + " has reached its quota of " + ObservationText.size(quota);
        if (!cluster.defragments()) {
            return harmful(
                    option,
                    Harm.STOPS_WRITES,
                    full
                            + ", so the whole cluster would refuse writes, and etcd-aws does not defragment this release of etcd",
                    Fix.of("give this etcd a larger quota than its database needs")
                            .then(toSetQuota(option, 2 * start.databaseBytes())));
        }
        return harmful(
                option,
                Harm.NEEDS_DEFRAGMENTATION,
                full + ", so after its start the cluster may refuse writes until this member is defragmented",
                Fix.of("keep the quota, and let etcd start", ExternalCommand.START_ETCD.here())
                        .then("periodic mode then defragments the member. If it does not, run", EtcdAwsCommand.DEFRAG));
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

    /** Without a known value, etcd must at least listen at this node's address. */
    private List<String> clientListeners() {
        return start.options()
                .getOrDefault(CheckedOption.LISTEN_CLIENT_URLS.flag(), "http://localhost:2379")
                .map(EtcdOption::values)
                .orElse(cluster.ownUrl().stream()
                        .map(url -> "http://" + url.host().inUrl() + ":2379")
                        .toList());
    }

    /** etcd listens on loopback by default. */
    private Optional<HarmfulSetting> listensOnLoopback(CheckedOption option) {
        return start.options()
                .getOrDefault(option.flag(), "http://localhost:0")
                .filter(_ ->
                        cluster.ownUrl().stream().anyMatch(url -> !url.host().isLocal()))
                .filter(it -> it.values().stream().allMatch(url -> url.matches(LOOPBACK_URL)))
                .map(it -> harmful(
                        it,
                        Harm.MAY_ISOLATE,
                        "with " + it.origin()
                                + ", etcd listens only on loopback, where the other nodes cannot reach it",
                        Fix.of("add the address of this instance to that option")));
    }

    /** With a configuration file, etcd 3.4 has no JSON gateway by default. */
    private Optional<HarmfulSetting> lacksJsonApi() {
        EtcdOptions options = start.options();
        boolean byDefault = options.file().isEmpty() || !options.isOlderThan(5);
        boolean hasV2 =
                CheckedOption.ENABLE_V2.in(options).map(EtcdOption::isOn).orElse(options.isOlderThan(4));
        return options.getOrDefault(CheckedOption.ENABLE_GRPC_GATEWAY.flag(), String.valueOf(byDefault))
                .filter(it -> it.isOff() && !hasV2)
                .map(it -> harmful(
                        it,
                        Harm.MAY_ISOLATE,
                        it.origin() + " turns etcd's JSON API off, so etcd-aws cannot promote or watch this member",
                        options.file()
                                .map(file -> Fix.of("set " + it.name() + " in " + file + " to true"))
                                .orElse(toRemove(it))));
    }

    private Optional<HarmfulSetting> skipsFlushes() {
        return CheckedOption.UNSAFE_NO_FSYNC
                .in(start.options())
                .filter(EtcdOption::isOn)
                .map(it -> harmful(
                        it,
                        Harm.SKIPS_FLUSHES,
                        "with " + it.origin() + ", a power failure can lose acknowledged writes",
                        toRemove(it)));
    }

    private static Fix toRemove(EtcdOption option) {
        return RefusedOptionRules.toEdit("remove " + option.origin());
    }

    private static HarmfulSetting harmful(EtcdOption option, Harm harm, String text, Fix fix) {
        return new HarmfulSetting(option.variable(), harm, new Problem(text, fix));
    }
}
