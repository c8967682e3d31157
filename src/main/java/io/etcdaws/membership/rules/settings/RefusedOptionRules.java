package io.etcdaws.membership.rules.settings;

import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.EtcdOption;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.GoInteger;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the options with which etcd exits at once.
 *
 * @param formingUrl the peer URL with which this node will form a new cluster; empty if it joins one, or has data
 */
public record RefusedOptionRules(EtcdOptions options, Optional<PeerUrl> formingUrl) {
    private static final long LONGEST_ELECTION_MILLIS = 50_000;
    private static final String TOKEN = "initial-cluster-token";
    private static final String RELOAD = ". After a change of etcd's unit, run";

    List<HarmfulSetting> all() {
        return Stream.of(
                        EtcdOption.flagsIn(options.proven().arguments()).stream()
                                .flatMap(flag -> isGivenTwice(flag).stream()),
                        Stream.of(CheckedOption.values())
                                .flatMap(it -> isWrongFlag(it).or(() -> hasInvalidValue(it)).stream()),
                        usesDiscovery(),
                        hasWrongFormat().stream(),
                        hasInvalidTimeouts().stream(),
                        formingUrl.flatMap(this::advertisesOtherUrl).stream())
                .flatMap(found -> found)
                .toList();
    }

    /** Before 3.4, the flag wins. A configuration file overrides both. Only the peers file of a new cluster is certain to have a token. */
    private Optional<HarmfulSetting> isGivenTwice(String flag) {
        String variable = EtcdOption.variableOf(flag);
        String both = "etcd exits if it gets both the flag --" + flag + " and the variable " + variable;
        if (!options.isAtLeast(4) || options.file().isPresent()) {
            return Optional.empty();
        }
        if (options.ofPeersFile().contains(flag) && (!flag.equals(TOKEN) || formingUrl.isPresent())) {
            return Optional.of(
                    exits(variable, both + ", which the peers file sets", toEdit("remove the flag --" + flag)));
        }
        return options.proven().variables().contains(variable)
                ? Optional.of(exits(
                        variable,
                        both + ", even if the variable is empty",
                        toEdit("remove the flag --" + flag + ", or else the variable")))
                : Optional.empty();
    }

    private Optional<HarmfulSetting> hasWrongFormat() {
        return options.proven().wrongFormat()
                ? Optional.of(exits(
                        "ETCD_INITIAL_CLUSTER",
                        "etcd exits, because its unit gives the peers file to docker --env-file, which keeps the quotes in the values",
                        Fix.of("set peers-file.format to docker")))
                : Optional.empty();
    }

    private Optional<HarmfulSetting> isWrongFlag(CheckedOption checked) {
        List<String> arguments = options.proven().arguments();
        String flag = "--" + checked.flag();
        if (checked.isMissingIn(options) && EtcdOption.flagsIn(arguments).contains(checked.flag())) {
            return Optional.of(exits(
                    checked.variable(),
                    "etcd " + options.version().orElseThrow() + " exits, because it has no flag " + flag,
                    toEdit("remove the flag " + flag)));
        }
        return checked.isSwitch() && EtcdOption.hasSeparateValue(checked.flag(), arguments)
                ? Optional.of(exits(
                        checked.variable(),
                        "etcd exits, because the flag " + flag + " takes no separate value",
                        toEdit("remove the flag " + flag + ", or join it to its value with =")))
                : Optional.empty();
    }

    /** A flag may have its value from a shell, or from a variable that cannot be read. */
    private Optional<HarmfulSetting> hasInvalidValue(CheckedOption checked) {
        boolean inFile = options.file().isPresent();
        // An empty variable counts as not set, but an empty flag is no number.
        Optional<EtcdOption> empty = Optional.of(EtcdOption.ofFlag(checked.flag(), ""))
                .filter(it -> !inFile
                        && checked.forbidsQuotes()
                        && EtcdOption.flagsIn(options.proven().arguments()).contains(it.name()));
        return checked.in(options)
                .or(() -> empty)
                .filter(it -> options.complete() || !it.isFlag())
                .filter(_ -> checked != CheckedOption.ENABLE_V2 || options.isOlderThan(6))
                .flatMap(it -> checked.requirementUnmetBy(it, inFile)
                        .map(requirement -> exits(
                                it.variable(),
                                "etcd exits, because " + it.origin() + " must be " + requirement
                                        + (inFile && checked.forbidsQuotes() ? ", and have no quotes" : ""),
                                toEdit("correct " + it.origin()))));
    }

    /** Beside a configuration file, only that file can give etcd an initial cluster. */
    private boolean hasInitialCluster() {
        return options.file().isEmpty()
                || options.get("initial-cluster").isPresent()
                || options.ofPeersFile().contains("initial-cluster");
    }

    private Stream<HarmfulSetting> usesDiscovery() {
        return Stream.of(CheckedOption.DISCOVERY, CheckedOption.DISCOVERY_SRV, CheckedOption.DISCOVERY_ENDPOINTS)
                .filter(it ->
                        it == CheckedOption.DISCOVERY_SRV || options.version().isPresent())
                .flatMap(it -> it.in(options).stream())
                .filter(_ -> hasInitialCluster())
                .map(it -> exits(
                        it.variable(),
                        "etcd exits if it gets both " + it.origin() + " and the initial cluster of the peers file",
                        toEdit("remove " + it.origin())));
    }

    /** This needs no cluster, so {@code setup} also asks it for a new node. */
    public Optional<HarmfulSetting> hasInvalidTimeouts() {
        Optional<Long> heartbeat = millisOf(CheckedOption.HEARTBEAT_INTERVAL, "100");
        long election = millisOf(CheckedOption.ELECTION_TIMEOUT, "1000").orElse(LONGEST_ELECTION_MILLIS);
        boolean invalid =
                heartbeat.orElse(1L) == 0 || heartbeat.orElse(1L) > election / 5 || election > LONGEST_ELECTION_MILLIS;
        return invalid
                ? Optional.of(exits(
                        CheckedOption.ELECTION_TIMEOUT.variable(),
                        "ETCD_ELECTION_TIMEOUT must be at least five times ETCD_HEARTBEAT_INTERVAL, and at most "
                                + LONGEST_ELECTION_MILLIS,
                        Fix.of("give etcd the same two values as the other members have")))
                : Optional.empty();
    }

    private Optional<Long> millisOf(CheckedOption option, String byDefault) {
        return options.getOrDefault(option.flag(), byDefault).stream()
                .flatMap(it -> GoInteger.parse(it.value()).stream().boxed())
                .filter(it -> it >= 0)
                .findFirst();
    }

    /** etcd compares this option with the initial cluster only when it forms a cluster. */
    private Optional<HarmfulSetting> advertisesOtherUrl(PeerUrl own) {
        String name = CheckedOption.INITIAL_ADVERTISE_PEER_URLS.flag();
        // If etcd listens at all addresses, the default is one of the machine's own.
        boolean mayGuess = CheckedOption.LISTEN_PEER_URLS.in(options).stream()
                .anyMatch(it -> it.value().contains("//0.0.0.0:"));
        boolean formsWithOwnUrl = hasInitialCluster()
                && options.get("initial-cluster").stream()
                        .allMatch(it -> it.value().contains("=" + own))
                && options.get("initial-cluster-state").stream()
                        .allMatch(it -> it.value().equals("new"));
        return (mayGuess ? options.get(name) : options.getOrDefault(name, "http://localhost:2380"))
                .filter(it -> formsWithOwnUrl && it.values().stream().anyMatch(url -> differs(url, own)))
                .map(it -> exits(
                        it.variable(),
                        "etcd exits when it forms a cluster, because " + it.origin()
                                + " differs from this node's peer URL " + own,
                        Fix.of("give that option this URL, or else correct etcd.peer-scheme and etcd.peer-port")));
    }

    /** etcd resolves names before it compares the URLs, so a name proves a difference only if it leads to loopback. */
    private static boolean differs(String text, PeerUrl own) {
        try {
            PeerUrl url = PeerUrl.parse(text);
            boolean isOtherHost = url.host().isName()
                    ? url.host().isLocal() && !own.host().host().equals("127.0.0.1")
                    : !url.host().equals(own.host());
            return !url.differsOnlyInHost(own) || (isOtherHost && !own.host().isName());
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /** Returns the fix for an option that the operator must change wherever it is given. */
    static Fix toEdit(String change) {
        return Fix.of(change + RELOAD, ExternalCommand.RELOAD_UNITS);
    }

    private static HarmfulSetting exits(String variable, String text, Fix fix) {
        return new HarmfulSetting(variable, HarmfulSetting.Harm.ETCD_EXITS, new Problem(text, fix));
    }
}
