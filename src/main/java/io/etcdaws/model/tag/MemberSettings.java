package io.etcdaws.model.tag;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdOption;
import io.etcdaws.model.etcd.NextEtcdStart;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a {@link MemberMark} says about the settings of its node. The words are {@code set=DIGEST [etcd=DIGEST@SECONDS [restart]] [https] [peer-https] [store]}.
 *
 * @param own a digest of {@link ComparedSettings#OWN}
 * @param traits what a machine outside the group must know to reach the members and their backup
 */
public record MemberSettings(SettingsDigest own, Optional<OfEtcd> etcd, Set<Trait> traits) {
    public enum Trait {
        HTTPS,
        PEER_HTTPS,
        /** The backup is not in AWS's S3, or needs credentials of its own. */
        STORE;

        private String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * The options in etcd's unit.
     *
     * @param next a digest of {@link ComparedSettings#FLAGS}
     * @param seenAt when the node first saw the running etcd. After a later start, all this is outdated
     * @param awaitsRestart whether that etcd has other options
     */
    public record OfEtcd(SettingsDigest next, Instant seenAt, boolean awaitsRestart) {}

    private static final String RESTART = "restart";

    static Optional<MemberSettings> in(List<String> words) {
        Optional<OfEtcd> etcd = valueOf("etcd=", words)
                .filter(it -> it.matches(".*@\\d{1,12}"))
                .map(it -> it.split("@", 2))
                .flatMap(it -> SettingsDigest.parse(it[0])
                        .filter(_ -> it[1].matches("\\d+"))
                        .map(next -> new OfEtcd(
                                next, Instant.ofEpochSecond(Long.parseLong(it[1])), words.contains(RESTART))));
        Set<Trait> traits = Stream.of(Trait.values())
                .filter(it -> words.contains(it.word()))
                .collect(Collectors.toSet());
        return valueOf("set=", words).flatMap(SettingsDigest::parse).map(own -> new MemberSettings(own, etcd, traits));
    }

    private static Optional<String> valueOf(String prefix, List<String> words) {
        return words.stream()
                .filter(it -> it.startsWith(prefix))
                .map(it -> it.substring(prefix.length()))
                .findFirst();
    }

    @Override
    public String toString() {
        return "set=" + own
                + etcd.map(it -> " etcd=" + it.next() + "@" + it.seenAt().getEpochSecond()
                                + (it.awaitsRestart() ? " " + RESTART : ""))
                        .orElse("")
                + traits.stream().sorted().map(it -> " " + it.word()).collect(Collectors.joining());
    }

    /** Returns the variables of the options that only a restart gives to the running etcd. */
    public static List<String> awaitingRestart(NextEtcdStart start) {
        return start.running().map(etcd -> valuesOf(etcd.options())).stream()
                .flatMap(running -> ComparedSettings.FLAGS.stream()
                        .filter(it -> !Objects.equals(
                                running.get(it),
                                valuesOf(start.options().given()).get(it))))
                .map(EtcdOption::variableOf)
                .toList();
    }

    public static MemberSettings of(
            Map<String, String> own, NextEtcdStart start, Set<Trait> traits, ClusterId cluster) {
        Optional<OfEtcd> etcd = start.running()
                .map(it -> new OfEtcd(
                        SettingsDigest.of(
                                ComparedSettings.FLAGS, valuesOf(start.options().given()), cluster),
                        it.seenAt().truncatedTo(ChronoUnit.SECONDS),
                        !awaitingRestart(start).isEmpty()));
        return new MemberSettings(SettingsDigest.of(ComparedSettings.OWN, own, cluster), etcd, traits);
    }

    private static Map<String, String> valuesOf(Map<String, EtcdOption> given) {
        return given.values().stream().collect(Collectors.toMap(EtcdOption::name, EtcdOption::value));
    }
}
