package io.etcdaws.membership.rules.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.local.UnitOptions;
import io.etcdaws.membership.rules.Gates;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.platform.config.Defaults;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HarmfulStartRulesTest {
    private static final String FORCE = "ETCD_FORCE_NEW_CLUSTER=true";
    private static final String SMALL_QUOTA = "ETCD_QUOTA_BACKEND_BYTES=8388608";

    /** Words with a dash are flags. The word "complete" says that etcd gets no other options than these and an extended peers file. */
    static NextEtcdStart start(String line, long databaseBytes) {
        List<String> words = List.of(line.split(" ", -1));
        Map<String, String> variables = words.stream()
                .filter(it -> it.matches("\\w+=.*"))
                .map(it -> it.split("=", 2))
                .collect(Collectors.toMap(it -> it[0], it -> it[1]));
        List<String> flags = words.stream().filter(it -> it.startsWith("-")).toList();
        boolean complete = words.contains("complete");
        EtcdOptions options = EtcdOptions.of(flags, variables, complete);
        return NextEtcdStart.of(options.besidePeersFile(EtcdOptions.namesInPeersFile(complete)), databaseBytes);
    }

    private static Scene member(String others, String options, long databaseBytes) {
        return Scene.of("c")
                .tag("c1")
                .nodes(others.split("; "))
                .nodes("c voter not-serving")
                .data("member 3 of c1")
                .with(start(options, databaseBytes));
    }

    private static Scene newNode(String database, String options) {
        return Scene.of("c")
                .tag("c1")
                .nodes("a leader " + database, "b voter " + database, "c not-serving")
                .with(start(options, 0));
    }

    private static boolean isRefused(Scene scene) {
        Decision decision = scene.decide();
        return decision instanceof Decision.Refuse && decision.reason().rule() == Rule.REFUSE_HARMFUL_SETTING;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a leader; b voter                           | true
            a voter no-quorum; b voter not-serving      | true
            a voter holds-data; b voter silent          | true
            a voter unreadable; b voter unreadable      | true
            a voter not-serving; b voter not-serving    | false
            a voter silent; b voter hangs               | false
            a learner holds-data                        | false
            """)
    void forceNewClusterIsRefusedOnlyWhileAnotherVoterRuns(String others, boolean refused) {
        assertEquals(refused, isRefused(member(others, FORCE, 0)));
    }

    @ParameterizedTest
    @CsvSource({
        "ETCD_FORCE_NEW_CLUSTER=1, the variable ETCD_FORCE_NEW_CLUSTER",
        "--force-new-cluster, the flag --force-new-cluster",
        "-force-new-cluster=True, the flag --force-new-cluster"
    })
    void theRefusalNamesWhereTheOptionIsGiven(String option, String origin) {
        Problem problem = member("a leader; b voter", option, 0).decide().problem();

        assertTrue(
                problem.text().contains(origin) && problem.text().endsWith("run at 10.0.0.1, 10.0.0.2"),
                problem.text());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ETCD_FORCE_NEW_CLUSTER=false", "ETCD_FORCE_NEW_CLUSTER=", "--force-new-cluster=0", "complete"})
    void anOptionThatIsOffChangesNothing(String option) {
        Scene scene = member("a leader; b voter", option, 0);

        assertFalse(isRefused(scene));
        assertEquals(List.of(), new HarmfulStartRules(scene.observation(), scene.policy()).find());
    }

    @Test
    void forceNewClusterStopsNeitherAFirstStartNorPeriodicModeNorARunBesideEtcd() {
        assertInstanceOf(Decision.ChangeMembership.class, newNode("", FORCE).decide());
        assertFalse(isRefused(member("a leader; b voter", FORCE, 0).periodic()));
        assertFalse(isRefused(member("a leader; b voter", FORCE, 0).peer("c", "serving")));
    }

    @Test
    void forceNewClusterIsAlsoRefusedIfTheDataIsNotVisible() {
        assertTrue(isRefused(member("a leader; b voter", FORCE, 0).data("unknown")));
    }

    @Test
    void aForgottenForceNewClusterIsAConditionOfAHealthyMember() {
        Scene scene = Scene.running("a", "a leader").with(start(FORCE, 0));

        List<Finding> found = new HarmfulStartRules(scene.observation(), scene.policy()).conditions();

        assertEquals(1, found.size());
        assertTrue(found.getFirst().message().contains("ETCD_FORCE_NEW_CLUSTER"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            database 10/10 quota 2000        | ETCD_QUOTA_BACKEND_BYTES=8388608  | true
            database 10/1                    | --quota-backend-bytes=8388608     | true
            database 3000/3000 quota 8000    | complete                          | true
            database 3000/3000 quota 8000    | ETCD_NAME=flags-are-unknown       | false
            database 10/10 quota 2000        | ETCD_QUOTA_BACKEND_BYTES=11000000 | false
            database 10/10 quota 2000        | ETCD_QUOTA_BACKEND_BYTES=-1       | false
            database 10/10 quota 2000        | ETCD_QUOTA_BACKEND_BYTES=0x100000 | true
            database 10/10 quota 2000        | ETCD_QUOTA_BACKEND_BYTES=1_000_000 | true
            database 10/10 quota 2000        | ETCD_QUOTA_BACKEND_BYTES=011000000 | true
            database 10/10 quota 2000        | ETCD_QUOTA_BACKEND_BYTES=0x1000000 | false
            database 10/10 quota 8           | ETCD_QUOTA_BACKEND_BYTES=8000000  | false
            database 10/10 no-space          | ETCD_QUOTA_BACKEND_BYTES=8388608  | false
            """)
    void aNodeDoesNotJoinWithAQuotaThatWouldStopAllWrites(String database, String options, boolean refused) {
        assertEquals(refused, isRefused(newNode(database, options)));
        assertEquals(refused, isRefused(newNode(database, options).periodic()));
    }

    @Test
    void theRefusalOfAQuotaHasAllFiguresAndAdvisesTheQuotaOfTheOthers() {
        String said = newNode("database 10/10 quota 2000", SMALL_QUOTA)
                .decide()
                .problem()
                .toString();

        Stream.of("has 10 MB", "quota of 8.3 MB", "ETCD_QUOTA_BACKEND_BYTES=2000000000")
                .forEach(it -> assertTrue(said.contains(it), said));
    }

    @Test
    void aMemberWithALoweredQuotaStartsOnlyIfTheQuorumNeedsItOrItsDatabaseFits() {
        assertTrue(isRefused(member("a leader; b voter", SMALL_QUOTA, 10_000_000)));
        assertFalse(isRefused(member("a voter no-quorum; b voter not-serving", SMALL_QUOTA, 10_000_000)));
        assertFalse(isRefused(member("a leader database 10/1; b voter", SMALL_QUOTA, 1_000_000)));
    }

    /** One-shot mode asks no peer here, so a refusal by the same rules in {@code status} would be false. */
    @Test
    void aMemberThatIsBehindDoesNotStartIfTheLeadersKeysExceedItsQuota() {
        assertTrue(isRefused(member("a leader database 13/13; b voter", SMALL_QUOTA, 1_000_000)));
    }

    /** Otherwise each restart would wait for AWS. */
    @Test
    void withTheDefaultQuotaSuchAMemberAsksNoPeerAndIsOnlyReported() {
        Scene scene = member("a leader database 3000/3000; b voter", "complete", 1_000_000);

        assertFalse(asksPeers(start("complete", 1_000_000)));
        assertFalse(isRefused(scene));
        assertTrue(conditionsOf(scene).contains("the database has 3000 MB"), conditionsOf(scene));
    }

    private static String conditionsOf(Scene scene) {
        return new HarmfulStartRules(scene.observation(), scene.policy())
                .conditions().stream().map(it -> it.problem().toString()).collect(Collectors.joining("\n"));
    }

    @Test
    void aMemberThatHasMissedTheDefragmentationStartsAndIsNotToldToChangeItsQuota() {
        Scene scene = member(
                "a leader version 3.6.18 database 1/1 quota 8; b voter version 3.6.18",
                "ETCD_QUOTA_BACKEND_BYTES=8000000",
                9_000_000);

        assertFalse(isRefused(scene));
        assertTrue(conditionsOf(scene).endsWith("etcd-aws defrag"), conditionsOf(scene));
        assertEquals("", conditionsOf(scene.peer("c", "serving version 3.6.18")));
    }

    @Test
    void suchAMemberNeedsALargerQuotaIfItsReleaseIsNotDefragmented() {
        Scene scene = member(
                "a leader version 3.5.16 database 1/1 quota 8; b voter", "ETCD_QUOTA_BACKEND_BYTES=8000000", 9_000_000);

        assertTrue(isRefused(scene));
        assertTrue(conditionsOf(scene).endsWith("ETCD_QUOTA_BACKEND_BYTES=18000000"), conditionsOf(scene));
    }

    @Test
    void theQuotaOfTheOthersIsOnlyAdvisedIfItIsKnown() {
        String said = member("a leader; b voter", SMALL_QUOTA, 10_000_000)
                .decide()
                .problem()
                .toString();

        assertTrue(said.contains("a larger quota") && !said.contains("other members"), said);
    }

    @Test
    void aQuotaIsCorrectedWhereItIsGiven() {
        EtcdOptions inFile =
                EtcdOptions.UNKNOWN.inFile("/etc/etcd.yaml", Optional.of(Map.of("quota-backend-bytes", "9")));
        String database = "database 10/10 quota 2000";

        String ofFlag = conditionsOf(newNode(database, "--quota-backend-bytes=9"));
        String ofFile = conditionsOf(newNode(database, "complete").with(NextEtcdStart.of(inFile, 0)));

        assertTrue(ofFlag.contains("the flag --quota-backend-bytes to 2000000000"), ofFlag);
        assertTrue(ofFile.contains("in /etc/etcd.yaml to 2000000000"), ofFile);
        assertFalse((ofFlag + ofFile).contains("--etcd-set"));
    }

    @Test
    void onlyASettingThatCanHarmOthersMakesANodeWithDataAskItsPeers() {
        assertTrue(asksPeers(start(FORCE, 0)));
        assertTrue(asksPeers(start(SMALL_QUOTA, 10_000_000)));
        assertFalse(asksPeers(start("complete --unsafe-no-fsync HTTP_PROXY=p", 1_000_000)));
    }

    @ParameterizedTest
    @CsvSource({
        "ETCD_DISCOVERY_SRV=example.com, true",
        "ETCD_DISCOVERY=http://discovery.example/token, false",
        "--election-timeout=60000, true",
        "ETCD_HEARTBEAT_INTERVAL=500 complete, true",
        "ETCD_HEARTBEAT_INTERVAL=500, false",
        "ETCD_HEARTBEAT_INTERVAL=500 ETCD_ELECTION_TIMEOUT=2500, false",
        "ETCD_QUOTA_BACKEND_BYTES=8MiB, true",
        "--quota-backend-bytes=$(quota), false",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS=http://10.0.0.3:7001, false",
        "HTTP_PROXY=http://proxy:3128, false",
        "--unsafe-no-fsync, false"
    })
    void noMemberIsAddedForAnEtcdThatIsCertainToExit(String options, boolean refused) {
        assertEquals(refused, isRefused(newNode("", options)));
        assertFalse(isRefused(member("a leader; b voter", options, 0)));
    }

    @ParameterizedTest
    @CsvSource({
        "ETCD_INITIAL_ADVERTISE_PEER_URLS=https://10.0.0.3:2380, true",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS=http://10.0.0.3:7001, true",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS=http://10.0.0.3:2380, false",
        "ETCD_INITIAL_ADVERTISE_PEER_URLS=http://node.example:2380, false",
        "--initial-advertise-peer-urls=http://$(hostname):2380, false"
    })
    void anotherPeerUrlIsReportedOnlyOnANodeThatFormsAClusterAndStopsNone(String options, boolean reported) {
        Scene first = Scene.of("c").nodes("c not-serving").with(start(options, 0));

        assertFalse(isRefused(first));
        assertEquals(reported, conditionsOf(first).contains("exits when it forms a cluster"));
        assertFalse(isRefused(newNode("", options)));
        assertFalse(isRefused(first.data("unknown").set("peers-file", "true")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /usr/bin/etcd --name a                                    | ''        | 3.5 | true
            /usr/bin/etcd --snapshot-count=5                          | ''        | 3.5 | true
            /bin/bash -c "GOMAXPROCS=2 /usr/bin/etcd --name=a"        | ''        | 3.5 | true
            /bin/bash -c "GOMAXPROCS=$(nproc) etcd --name=${ETCD_NAME}" | ''      | 3.3 | false
            /bin/bash -c "etcd --enable-grpc-gateway $(cat flags)"    | ''        | 3.5 | false
            /bin/bash -c "etcd --election-timeout=`cat x` --data-dir $(a --name b)" | '' | 3.5 | false
            /bin/bash -c "etcd --name $(hostname)"                    | ''        | 3.5 | true
            /usr/bin/etcd --name a                                    | ETCD_NAME | 3.5 | false
            /usr/bin/etcd --name a                                    | ''        | 3.3 | false
            /usr/bin/etcd --max-txn-ops 5 --discovery-srv ${NOTHING}  | ''        | 3.5 | false
            /usr/bin/docker run --name etcd image                     | ''        | 3.5 | false
            /bin/sh -c "unset ETCD_NAME; exec /usr/bin/etcd --name a" | ''        | 3.5 | false
            """)
    void aFlagBesideItsVariableStopsAJoinOnlyIfEtcdIsCertainToGetBoth(
            String command, String unset, String version, boolean refused) {
        EtcdOptions options =
                UnitOptions.of(command, Map.of("ETCD_SNAPSHOT_COUNT", ""), unset, Defaults.PEERS_FILE.build(), version);

        assertEquals(refused, isRefused(newNode("", "complete").with(NextEtcdStart.of(options, 0))));
    }

    @Test
    void aConfigurationFileCannotConflictWithThePeersFile() {
        EtcdOptions options =
                EtcdOptions.UNKNOWN.inFile("/etc/etcd.yaml", Optional.of(Map.of("discovery-srv", "example.com")));

        assertFalse(isRefused(newNode("", "complete").with(NextEtcdStart.of(options, 0))));
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP_PROXY=http://proxy:3128, HTTP_PROXY",
        "HTTPS_PROXY=http://proxy:3128, NO_PROXY lacks 10.0.0.3",
        "ETCD_LISTEN_PEER_URLS=http://localhost:2380, ETCD_LISTEN_PEER_URLS",
        "--listen-client-urls=http://127.0.0.1:2379, --listen-client-urls",
        "ETCD_ENABLE_GRPC_GATEWAY=false, ETCD_ENABLE_GRPC_GATEWAY"
    })
    void aSettingThatMayIsolateEtcdIsAConditionOnlyWhileEtcdIsNotHealthy(String option, String named) {
        Scene down = member("a leader; b voter", option, 0);
        List<Finding> found = new HarmfulStartRules(down.observation(), down.policy()).conditions();
        Scene up = down.peer("c", "serving");

        assertTrue(found.getFirst().message().contains(named), found.toString());
        assertEquals(List.of(), new HarmfulStartRules(up.observation(), up.policy()).conditions());
    }

    @ParameterizedTest
    @CsvSource({
        "10/10 quota 8, 10/10 quota 2000, true",
        "1/1 quota 8, 1/1 quota 2000, false",
        "10/10 quota 8, 10/10 quota 11, false"
    })
    void aSmallerQuotaExplainsAShortageOnlyIfTheLargerOneWouldEndIt(String ofB, String ofA, boolean explains) {
        SmallerQuota smaller = SmallerQuota.in(Scene.running("a", "a leader database " + ofA, "b voter database " + ofB)
                        .view())
                .orElseThrow();

        assertEquals(explains, smaller.explainsShortage());
        assertTrue(smaller.problem().text().startsWith("i-0000000b has a quota of 8 MB"));
    }

    @Test
    void aQuotaThatIsUnknownIsNotSmaller() {
        assertEquals(
                Optional.empty(),
                SmallerQuota.in(
                        Scene.running("a", "a leader quota 2000", "b voter").view()));
    }

    private static boolean asksPeers(NextEtcdStart start) {
        return Gates.asksPeers(Scene.of("a")
                .nodes("a not-serving")
                .data("member 1 of c1 written-on a")
                .with(start));
    }
}
