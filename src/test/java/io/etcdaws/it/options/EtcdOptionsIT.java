package io.etcdaws.it.options;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.Tools;
import io.etcdaws.it.options.EtcdBench.Moment;
import io.etcdaws.it.options.EtcdBench.Outcome;
import io.etcdaws.membership.local.UnitOptions;
import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.settings.CheckedOption;
import io.etcdaws.membership.rules.settings.HarmfulSetting;
import io.etcdaws.membership.rules.settings.HarmfulSetting.Harm;
import io.etcdaws.membership.rules.settings.HarmfulStartRules;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.DatabaseQuota;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.EtcdOption;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.etcd.options.EtcdYaml;
import io.etcdaws.platform.etcd.options.PeersFileContent;
import io.etcdaws.platform.etcd.options.PeersFileFormat;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Starts each release of etcd with each line of {@code etcd-options.txt}, and compares what happens with what the rules predict. */
@Tag("etcd-options")
class EtcdOptionsIT {
    private static final Map<Tools.Etcd, String> VERSIONS =
            Map.of(Tools.Etcd.V3_4, "3.4", Tools.Etcd.V3_5, "3.5", Tools.Etcd.V3_6, "3.6", Tools.Etcd.CURRENT, "3.7");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory = Path.of("unset");

    @Test
    void eachOptionOfTheRulesAndOfTheManualIsTriedInAllForms() throws IOException {
        String manual =
                Files.readString(Path.of("docs/operate/configuration.md")).split("## etcd's own settings", 2)[1];
        Set<String> untried = manual.lines()
                .filter(line -> line.startsWith("|"))
                .flatMap(line -> Pattern.compile("`(?:--([a-z0-9-]+)|(\\w+_PROXY))")
                        .matcher(line)
                        .results())
                .map(it -> it.group(1) == null ? it.group(2) : it.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
        Stream.of(CheckedOption.values()).forEach(it -> untried.add(it.flag()));

        GivenOptions.all()
                .forEach(given -> given.values().keySet().stream()
                        .filter(name -> name.endsWith("_PROXY")
                                || (given.form() == GivenOptions.Form.FLAG_AND_VARIABLE
                                        && given.line().startsWith(name + "=")))
                        .forEach(untried::remove));

        assertEquals(Set.of(), untried);
    }

    /** The releases run side by side, because a start mostly waits. */
    @ParameterizedTest
    @EnumSource(Moment.class)
    void theRulesPredictWhatEtcdDoes(Moment moment) {
        List<CompletableFuture<List<String>>> runs = VERSIONS.keySet().stream()
                .map(version -> CompletableFuture.supplyAsync(
                        () -> assertDoesNotThrow(() -> findErrors(version, moment)), task -> new Thread(task).start()))
                .toList();

        CompletableFuture.allOf(runs.toArray(CompletableFuture<?>[]::new)).join();

        assertEquals(
                "", runs.stream().flatMap(it -> it.join().stream()).sorted().collect(Collectors.joining("\n")));
    }

    private List<String> findErrors(Tools.Etcd etcd, Moment moment) throws IOException {
        String version = VERSIONS.getOrDefault(etcd, "");
        List<String> errors = new ArrayList<>();
        try (EtcdBench bench = new EtcdBench(etcd, moment, directory.resolve(version))) {
            for (GivenOptions given : GivenOptions.all()) {
                findError(given, version, moment, bench)
                        .ifPresent(it ->
                                errors.add(given.line() + " as " + given.form() + ", etcd " + version + ": " + it));
            }
        }
        return errors;
    }

    private Optional<String> findError(GivenOptions given, String version, Moment moment, EtcdBench bench)
            throws IOException {
        DatabaseStatus database = bench.prepare();
        Map<String, String> ofPeersFile = EtcdYaml.parse(
                PeersFileContent.of(initialCluster(given, moment), peersFile(given, bench, PeersFileFormat.ETCD_YAML)));
        GivenOptions.Unit unit = given.toUnit(
                usualOptions(moment, bench), ofPeersFile, directory.resolve(version + ".yaml"), bench.otherData());
        EtcdOptions options = UnitOptions.of(
                "/usr/bin/etcd " + String.join(" ", unit.flags()),
                unit.variables(),
                "",
                peersFile(given, bench, PeersFileFormat.SYSTEMD),
                version);
        Map<String, String> variables = new HashMap<>(unit.variables());
        ofPeersFile.forEach((name, value) -> variables.put(EtcdOption.variableOf(name), value));

        Outcome outcome = bench.run(unit.flags(), variables);

        Scene scene = sceneOf(moment).with(nextStart(options, moment == Moment.RESTART ? database.size() : 0, bench));
        Observation seen = withDatabase(scene.observation(), database);
        return compare(
                        outcome,
                        new HarmfulStartRules(seen, scene.policy()).find(),
                        Decider.decide(seen, scene.policy()),
                        moment)
                .or(() -> compareQuota(outcome, options));
    }

    private static Optional<String> compare(
            Outcome outcome, List<HarmfulSetting> found, Decision decision, Moment moment) {
        Set<Harm> real = outcome.harms();
        // etcd ignores --force-new-cluster without data. The rules report it for the next start.
        Set<Harm> predicted = found.stream()
                .map(HarmfulSetting::harm)
                .filter(it -> it != Harm.EVICTS_MEMBERS || moment == Moment.RESTART)
                .collect(Collectors.toSet());
        boolean exits = real.contains(Harm.ETCD_EXITS);
        if (exits ? !predicted.contains(Harm.ETCD_EXITS) : !predicted.equals(real)) {
            String log = outcome.log()
                    .replaceAll("\"stacktrace\".*|(?s:\nUsage.*)", "")
                    .replace('\n', ' ');
            return Optional.of("the rules predict " + predicted + ", but etcd shows " + real
                    + (exits ? ": " + log.substring(Math.max(0, log.length() - 300)) : ""));
        }
        boolean refused = decision.reason().rule() == Rule.REFUSE_HARMFUL_SETTING;
        boolean harmsOthers = exits
                ? moment == Moment.JOIN
                : !Collections.disjoint(real, Set.of(Harm.EVICTS_MEMBERS, Harm.STOPS_WRITES));
        if (harmsOthers && !refused) {
            return Optional.of("the start is not refused, although etcd shows " + real + ": " + decision.summary());
        }
        return refused && !harmsOthers && !(exits && moment == Moment.RESTART)
                ? Optional.of("a harmless start is refused")
                : Optional.empty();
    }

    private static Optional<String> compareQuota(Outcome outcome, EtcdOptions options) {
        long read = DatabaseQuota.parse(options.get(CheckedOption.QUOTA_BACKEND_BYTES.flag())
                        .map(EtcdOption::value)
                        .orElse("0"))
                .bytes();
        return outcome.quota().stream()
                .filter(real -> read != (real < 0 ? Long.MAX_VALUE : real))
                .mapToObj(real -> "the rules read the quota as " + read + ", but etcd as " + real)
                .findFirst();
    }

    private static Map<String, String> usualOptions(Moment moment, EtcdBench bench) {
        String own = "http://" + EtcdBench.OWN;
        return Map.of(
                "data-dir",
                bench.data().toString(),
                "listen-peer-urls",
                own + ":2380",
                "initial-advertise-peer-urls",
                own + ":2380",
                "listen-client-urls",
                own + ":2379",
                "advertise-client-urls",
                own + ":2379",
                "listen-metrics-urls",
                "http://127.0.0.1:2381",
                "enable-grpc-gateway",
                "true",
                "heartbeat-interval",
                moment == Moment.FIRST_START ? "4" : "100",
                "election-timeout",
                moment == Moment.FIRST_START ? "20" : "2000");
    }

    private PeersFileSettings peersFile(GivenOptions given, EtcdBench bench, PeersFileFormat format) {
        return new PeersFileSettings(
                directory.resolve("etcd-peers"),
                format,
                given.hasExtendedPeersFile(),
                "http",
                Optional.empty(),
                2379,
                Optional.of(bench.data()));
    }

    private static InitialCluster initialCluster(GivenOptions given, Moment moment) {
        List<InitialCluster.Entry> entries = moment.members().stream()
                .map(it -> it.split("=", 2))
                .map(it -> new InitialCluster.Entry(it[0], it[1]))
                .toList();
        return moment == Moment.FIRST_START
                ? new InitialCluster(
                        InitialCluster.State.NEW, "m3", entries, given.hasExtendedPeersFile() ? "unique" : "", false)
                : new InitialCluster(InitialCluster.State.EXISTING, "m3", entries, "", false);
    }

    private static NextEtcdStart nextStart(EtcdOptions options, long databaseBytes, EtcdBench bench) {
        Optional<EtcdOption> other = options.get(CheckedOption.DATA_DIR.flag())
                .filter(it -> !it.value().equals(bench.data().toString()));
        return Defaults.of(NextEtcdStart.of(options, databaseBytes))
                .with("otherDirectory", other)
                .build();
    }

    private static Scene sceneOf(Moment moment) {
        return switch (moment) {
            case FIRST_START -> Scene.of("c").nodes("c not-serving");
            case JOIN -> Scene.of("c").tag("c1").nodes("a leader", "c not-serving");
            case RESTART ->
                Scene.of("c")
                        .tag("c1")
                        .nodes("a leader", "b voter", "c voter not-serving")
                        .data("member 3 of c1");
        };
    }

    private static Observation withDatabase(Observation seen, DatabaseStatus database) {
        Map<HostAddress, PeerState> peers = new HashMap<>(seen.peers());
        peers.replaceAll((_, state) ->
                state instanceof PeerState.Serving it ? it.at(it.position().index(), database) : state);
        return seen.with(peers);
    }
}
