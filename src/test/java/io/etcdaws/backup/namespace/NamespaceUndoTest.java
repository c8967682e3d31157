package io.etcdaws.backup.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.namespace.GarbageCollectorState;
import io.etcdaws.backup.rules.namespace.NamespaceObjectSelection;
import io.etcdaws.backup.rules.namespace.ObjectSkipReason;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import io.etcdaws.backup.undo.FakeKeys;
import io.etcdaws.backup.undo.KeysAtRevision;
import io.etcdaws.backup.undo.UndoScratchSpace;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.os.FakeClock;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The objects are JSON here. {@code NamespaceIT} has the real formats and controllers. */
@Tag("thorough")
class NamespaceUndoTest {
    private static final NamespaceKeys SHOP = new NamespaceKeys("shop");
    private static final String OWN = "namespaces/shop";
    private static final String OWNED = "configmaps/shop/owned";
    private static final String LEASE = "leases/kube-system/apiserver";
    private static final String MARK = ",'deletionTimestamp':'now'";
    private static final String NEW_OBJECT = "{\"metadata\":{\"uid\":\"new\"}}";

    private final FakeKeys etcd = new FakeKeys();
    private final UndoScratchSpace scratch;

    NamespaceUndoTest(@TempDir Path directory) throws IOException {
        scratch = new UndoScratchSpace(directory);
        put(LEASE, "", "");
        put(OWN, "", "");
    }

    @AfterEach
    void close() throws IOException {
        scratch.close();
    }

    /** The UID of an object is its name. */
    private void put(String key, String metadata, String spec) {
        etcd.put(
                "/registry/" + key,
                "{'metadata':{'uid':'%s'%s},'spec':{%s}}"
                        .formatted(key.replaceAll(".*/", ""), metadata, spec)
                        .replace('\'', '"'));
    }

    private void putOwned(String key, String kind, String owner) {
        put(
                key,
                ",'ownerReferences':[{'kind':'%s','name':'%s','uid':'%s','controller':true}]"
                        .formatted(kind, owner, owner),
                "");
    }

    private void deleteNamespace() {
        put(OWN, MARK, "");
        etcd.values().keySet().stream().filter(it -> it.contains("/shop/")).forEach(etcd::delete);
        etcd.delete("/registry/" + OWN);
    }

    private NamespaceDifference find() throws IOException, CommandFailedException {
        return find(Optional.empty());
    }

    private NamespaceDifference find(Optional<Long> revision) throws IOException, CommandFailedException {
        return NamespaceDifference.find(
                SHOP, revision, new KeysAtRevision.Reader(etcd, Optional.empty(), SHOP, scratch, _ -> {}));
    }

    /** The garbage collector deletes the probes whose role begins like this. */
    private void answer(String role) {
        etcd.values().keySet().stream()
                .filter(it -> it.contains("/etcd-aws-" + role))
                .forEach(etcd::delete);
    }

    /** Returns the objects that did not stay, each with its cause. */
    private List<String> undo(Runnable controllers) throws IOException, CommandFailedException {
        return undoWhile(() -> {
                    answer("");
                    controllers.run();
                })
                .lost()
                .entrySet()
                .stream()
                .flatMap(lost -> lost.getValue().stream().map(it -> it.key() + " " + lost.getKey()))
                .toList();
    }

    @Test
    void writesOwnersFirstAndTheNamespaceAsLateAsPossible() throws Exception {
        putOwned("configmaps/shop/a", "Namespace", "shop");
        putOwned("configmaps/shop/b", "Secret", "c");
        etcd.put("/registry/secrets/shop/c", "k8s:enc:aesgcm:v1:key:...");
        putOwned("configmaps/shop/d", "ConfigMap", "e");
        put("configmaps/shop/e", "", "");
        put("serviceaccounts/shop/f", "", "");
        deleteNamespace();
        int before = etcd.changes.size();

        assertEquals(List.of(), undo(() -> {}));

        assertEquals(
                "f e d c b shop a",
                etcd.changes.stream()
                        .skip(before)
                        .map(it -> it.key().utf8String().replaceAll(".*/", ""))
                        .filter(it -> !it.startsWith("etcd-aws-"))
                        .distinct()
                        .collect(Collectors.joining(" ")));
    }

    @Test
    void saysWhatStaysAwayAndWhy() throws Exception {
        put("replicasets/shop/set", "", "");
        putOwned("pods/shop/made", "ReplicaSet", "set");
        put("pods/shop/bare", "", "");
        putOwned("configmaps/shop/of-pod", "Pod", "made");
        putOwned("configmaps/shop/orphan", "Node", "gone");
        put("minions/node", "", "");
        putOwned("configmaps/shop/of-node", "Node", "node");
        put("configmaps/shop/leaving", MARK, "");
        put("example.com/widgets/shop/widget", "", "");
        put("services/specs/shop/web", "", "'clusterIPs':['10.0.0.1','fd00::1']");
        put("services/specs/shop/headless", "", "'clusterIP':'None'");
        put("persistentvolumeclaims/shop/data", "", "'volumeName':'disk'");
        deleteNamespace();
        put("services/specs/other/thief", "", "'clusterIP':'fd00::1'");
        put("services/specs/other/plain", "", "'clusterIP':'None'");

        NamespaceObjectSelection plan = find().plan();

        assertEquals(
                Map.of(
                        "made",
                        ObjectSkipReason.REPLACED_BY_CONTROLLER,
                        "of-pod",
                        ObjectSkipReason.OWNER_STAYS_AWAY,
                        "orphan",
                        ObjectSkipReason.OWNER_GONE,
                        "leaving",
                        ObjectSkipReason.WAS_TERMINATING,
                        "widget",
                        ObjectSkipReason.DEFINITION_GONE,
                        "web",
                        ObjectSkipReason.ADDRESS_TAKEN),
                plan.omissions().stream()
                        .collect(Collectors.toMap(it -> it.key().name(), NamespaceObjectSelection.Omission::obstacle)));
        assertTrue(plan.warnings().getFirst().contains("its volume disk was deleted"));
        put("persistentvolumes/disk", "", "'claimRef':{'uid':'new'}");
        assertTrue(find().plan().warnings().getFirst().contains("belongs to another claim"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 6, 7})
    void theSameCommandFinishesAfterAnInterruption(int transactions) throws Exception {
        put("configmaps/shop/root", "", "");
        IntStream.range(0, 200).forEach(it -> putOwned("configmaps/shop/" + it, "ConfigMap", "root"));
        Map<String, String> expected = etcd.values();
        deleteNamespace();
        etcd.transactionsUntilFailure = transactions;

        assertThrows(EtcdException.class, () -> undo(() -> {}));

        assertEquals(List.of(), undo(() -> {}));
        assertEquals(expected, etcd.values());
    }

    @ParameterizedTest
    @CsvSource({"2, []", "100, [configmaps/a DELETED]"})
    void writesAnObjectAgainAndNamesItIfItNeverStays(int deletions, String lost) throws Exception {
        put("configmaps/shop/a", "", "");
        deleteNamespace();
        AtomicInteger left = new AtomicInteger(deletions);
        String key = "/registry/configmaps/shop/a";

        assertEquals(
                lost,
                undo(() -> {
                            if (etcd.values().containsKey(key) && left.getAndDecrement() > 0) {
                                etcd.delete(key);
                            }
                        })
                        .toString());
    }

    @Test
    void repairsADeletedObjectBeforeItsControllerCanReplaceIt() throws Exception {
        put("deployments/shop/web", "", "");
        putOwned("replicasets/shop/set", "Deployment", "web");
        Map<String, String> expected = etcd.values();
        deleteNamespace();
        String set = "/registry/replicasets/shop/set";
        AtomicInteger deletions = new AtomicInteger(2);

        assertEquals(List.of(), undo(() -> {
            if (etcd.values().containsKey(set) && deletions.getAndDecrement() > 0) {
                etcd.delete(set);
            }
            if (etcd.values().containsKey("/registry/" + OWN) && !etcd.values().containsKey(set)) {
                etcd.put(set, NEW_OBJECT);
            }
        }));

        assertTrue(deletions.get() <= 0);
        assertEquals(expected, etcd.values());
    }

    @Test
    void wakesTheControllersOfObjectsThatCameBeforeTheNamespace() throws Exception {
        put("deployments/shop/web", "", "");
        deleteNamespace();
        int before = etcd.changes.size();

        assertEquals(List.of(), undo(() -> {}));

        assertEquals(
                List.of("/registry/deployments/shop/web", "/registry/" + OWN, "/registry/deployments/shop/web"),
                etcd.changes.stream()
                        .skip(before)
                        .map(it -> it.key().utf8String())
                        .toList());
    }

    @Test
    void keepsAndNamesTheReplacementOfAnObject() throws Exception {
        put("secrets/shop/password", "", "");
        deleteNamespace();
        String key = "/registry/secrets/shop/password";

        assertEquals(List.of("secrets/password REPLACED"), undo(() -> {
            if (etcd.values().containsKey("/registry/" + OWN)) {
                etcd.put(key, NEW_OBJECT);
            }
        }));

        assertEquals(NEW_OBJECT, etcd.values().get(key));
    }

    @Test
    void doesNotTakeANewEncryptedSecretForTheOldOne() throws Exception {
        put("deployments/shop/web", "", "");
        String key = "/registry/secrets/shop/password";
        etcd.put(key, "k8s:enc:aesgcm:v1:key:old");
        deleteNamespace();

        assertEquals(List.of("secrets/password REPLACED"), undo(() -> {
            if (etcd.values().containsKey("/registry/deployments/shop/web")) {
                etcd.put(key, "k8s:enc:aesgcm:v1:key:new");
            }
        }));
    }

    @Test
    void noticesEachOfThousandsOfNewEncryptedSecrets() throws Exception {
        put("deployments/shop/web", "", "");
        List<String> keys = IntStream.range(0, 1200)
                .mapToObj(it -> "/registry/secrets/shop/" + it)
                .toList();
        keys.forEach(key -> etcd.put(key, "k8s:enc:aesgcm:v1:key:old"));
        deleteNamespace();

        List<String> lost = undo(() -> {
            if (etcd.values().containsKey("/registry/deployments/shop/web")) {
                keys.forEach(key -> etcd.put(key, "k8s:enc:aesgcm:v1:key:new"));
            }
        });

        assertEquals(
                keys.size(),
                lost.stream().filter(it -> it.endsWith(" REPLACED")).count());
    }

    @Test
    void doesNotBlameTheGarbageCollectorIfAFinalizerHoldsADeletedObject() throws Exception {
        put("configmaps/shop/a", "", "");
        deleteNamespace();

        assertEquals(List.of("configmaps/a TERMINATING"), undo(() -> {
            if (etcd.values().containsKey("/registry/configmaps/shop/a")) {
                put("configmaps/shop/a", MARK, "");
            }
        }));
    }

    @Test
    void doesNotBlameTheGarbageCollectorIfEtcdRefusesTheSize() throws Exception {
        deleteNamespace();
        etcd.mostOperations = 0;

        assertEquals(List.of("namespaces/shop TOO_LARGE"), undo(() -> {}));
    }

    private void deleteNamespaceWithAnOwnedObject() {
        put("configmaps/shop/owner", "", "");
        putOwned(OWNED, "ConfigMap", "owner");
        deleteNamespace();
    }

    private NamespaceUndo.Result undoWhile(Runnable eachPause) throws IOException, CommandFailedException {
        return apply(new NamespaceUndo(find(), etcd, _ -> {}), _ -> eachPause.run());
    }

    /** Runs an action in place of each pause. */
    private static NamespaceUndo.Result apply(NamespaceUndo undo, Consumer<Duration> eachPause)
            throws IOException, CommandFailedException {
        Runnable endClock = Threads.use(new FakeClock() {
            @Override
            public synchronized void sleep(Duration time) {
                eachPause.accept(time);
            }
        });
        try {
            return undo.apply();
        } finally {
            endClock.run();
        }
    }

    @Test
    void writesNothingUntilTheGarbageCollectorHasCaughtUp() throws Exception {
        deleteNamespaceWithAnOwnedObject();
        AtomicInteger backlog = new AtomicInteger(200);

        NamespaceUndo.Result result = undoWhile(() -> {
            answer(backlog.decrementAndGet() > 0 ? "pulse" : "");
            assertTrue(backlog.get() < 0 || !etcd.values().containsKey("/registry/" + OWNED));
        });

        assertEquals(new NamespaceUndo.Result(new TreeMap<>(), GarbageCollectorState.CAUGHT_UP), result);
    }

    @Test
    void checksTheObjectsOnlyAfterTheGarbageCollectorHasJudgedThem() throws Exception {
        deleteNamespaceWithAnOwnedObject();
        AtomicInteger backlog = new AtomicInteger(200);

        undoWhile(() -> {
            boolean isBack = etcd.values().containsKey("/registry/" + OWN);
            if (isBack && backlog.decrementAndGet() == 0) {
                etcd.delete("/registry/" + OWNED);
            }
            answer(isBack && backlog.get() > 0 ? "pulse" : "");
        });

        assertTrue(backlog.get() <= 0 && etcd.values().containsKey("/registry/" + OWNED));
    }

    @Test
    void refusesIfTheGarbageCollectorNeverCatchesUp() {
        deleteNamespaceWithAnOwnedObject();

        CommandFailedException refusal =
                assertThrows(CommandFailedException.class, () -> undoWhile(() -> answer("pulse")));

        assertEquals(ExitCode.REFUSED, refusal.exitCode());
        assertEquals(Set.of("/registry/" + LEASE), etcd.values().keySet());
    }

    @Test
    void advisesToStopControllersThatRunWithoutAGarbageCollector() throws Exception {
        deleteNamespaceWithAnOwnedObject();
        List<String> progress = new ArrayList<>();
        NamespaceUndo undo = new NamespaceUndo(find(), etcd, progress::add);
        Consumer<Duration> renewLease =
                _ -> put("leases/kube-system/kube-controller-manager", "", "'leaseDurationSeconds':15");

        String refusal = String.valueOf(assertThrows(CommandFailedException.class, () -> apply(undo, renewLease))
                .getMessage());

        assertTrue(
                refusal.startsWith("nothing was brought back") && refusal.contains("stop kube-controller-manager"),
                refusal);
        assertEquals(
                Set.of("waiting for the garbage collector, which does not answer"),
                progress.stream().map(it -> it.replaceFirst(" \\(.*", "")).collect(Collectors.toSet()));
        assertEquals(new NamespaceUndo.Result(new TreeMap<>(), GarbageCollectorState.STOPPED), undoWhile(() -> {}));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void warnsAndWaitsForTheEstimatedBacklogWithEncryptedOrMissingLeases(boolean encrypted) throws Exception {
        put("configmaps/shop/owner", "", "");
        IntStream.range(0, 1000).forEach(it -> putOwned("configmaps/shop/" + it, "ConfigMap", "owner"));
        etcd.delete("/registry/configmaps/shop/owner");
        deleteNamespace();
        assertEquals(Optional.empty(), find().collectorIdleAt());
        if (encrypted) {
            etcd.put("/registry/" + LEASE, "k8s:enc:kms:v2:...");
        } else {
            etcd.delete("/registry/" + LEASE);
        }
        long unwritten = etcd.revision();
        Instant start = Instant.now();
        List<Duration> beforeWrites = new ArrayList<>();

        NamespaceDifference difference = find();
        apply(new NamespaceUndo(difference, etcd, _ -> {}), time -> {
            if (etcd.revision() == unwritten) {
                beforeWrites.add(time);
            }
        });

        assertEquals(List.of(GarbageCollectorState.NOT_ASKED_WARNING), difference.warningsOfPlan());
        Instant firstWrite = Instant.now().plus(beforeWrites.stream().reduce(Duration.ZERO, Duration::plus));
        assertTrue(
                !beforeWrites.getFirst().isZero() && firstWrite.isAfter(start.plusSeconds(28)), beforeWrites::toString);
    }

    @Test
    void takesSilenceForAStopOnlyWithAnExpiredLease() throws Exception {
        deleteNamespaceWithAnOwnedObject();
        assertEquals(GarbageCollectorState.SILENT, undoWhile(() -> {}).collector());

        put("leases/kube-system/kube-controller-manager", "", "'leaseDurationSeconds':15");
        assertEquals(GarbageCollectorState.STOPPED, undoWhile(() -> {}).collector());
        assertTrue(etcd.values().keySet().stream().noneMatch(it -> it.contains("etcd-aws")));
    }

    @Test
    void writesNoProbeAmongEncryptedLeases() throws Exception {
        deleteNamespaceWithAnOwnedObject();
        etcd.put("/registry/leases/kube-system/newer", "k8s:enc:kms:v2:...");

        assertEquals(GarbageCollectorState.NOT_ASKED, undoWhile(() -> {}).collector());
        assertTrue(etcd.changes.stream().noneMatch(it -> it.key().utf8String().contains("etcd-aws")));
    }

    @Test
    void beginsWithTheObjectsThatWentJustBeforeTheNamespace() throws Exception {
        put("configmaps/shop/a", "", "");
        long before = etcd.revision();
        etcd.delete("/registry/configmaps/shop/a");
        deleteNamespace();

        assertEquals(before, find().past().revision());
        assertEquals(List.of(), find().warnings());
        assertTrue(find(Optional.of(before + 1)).warnings().getFirst().endsWith("--revision " + before + " --dry-run"));
    }

    @Test
    void warnsIfTheChangesBeforeTheDeletionAreUnknown() throws Exception {
        put("configmaps/shop/a", "", "");
        etcd.delete("/registry/configmaps/shop/a");
        etcd.compacted = etcd.revision();
        deleteNamespace();

        assertTrue(find().warnings().getFirst().contains("would stay away"));
    }

    @Test
    void writesNothingIfTheNamespaceIsCreatedAfterThePlan() {
        put("configmaps/shop/a", "", "");
        deleteNamespace();

        CommandFailedException refusal =
                assertThrows(CommandFailedException.class, () -> undo(() -> etcd.put("/registry/" + OWN, NEW_OBJECT)));

        assertTrue(String.valueOf(refusal.getMessage()).contains("created anew"));
        assertEquals(
                Set.of("/registry/" + LEASE, "/registry/" + OWN), etcd.values().keySet());
    }

    @Test
    void findsTheBeginningOfTheLastDeletionEvenIfItHungForLong() throws Exception {
        deleteNamespace();
        put(OWN, "", "");
        long before = etcd.revision();
        put(OWN, MARK, "");
        put(OWN, MARK, "");
        IntStream.range(0, 11_000).forEach(_ -> etcd.put("/other", ""));
        deleteNamespace();

        assertEquals(before, find().past().revision());
    }

    @Test
    void refusesAnEncryptedNamespaceBecauseItCannotSeeTheMark() {
        etcd.put("/registry/" + OWN, "k8s:enc:kms:v2:...");
        etcd.delete("/registry/" + OWN);

        assertTrue(String.valueOf(
                        assertThrows(CommandFailedException.class, this::find).getMessage())
                .contains("is encrypted"));
    }
}
