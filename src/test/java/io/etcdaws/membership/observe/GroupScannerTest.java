package io.etcdaws.membership.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Calls;
import io.etcdaws.Calls.Call;
import io.etcdaws.HandClock;
import io.etcdaws.OneThread;
import io.etcdaws.Samples;
import io.etcdaws.membership.observe.GroupScanner.CallFailed;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.GroupScanner.LookUp;
import io.etcdaws.membership.observe.GroupScanner.LookUpReply;
import io.etcdaws.membership.observe.GroupScanner.LookedUp;
import io.etcdaws.membership.observe.GroupScanner.Scan;
import io.etcdaws.membership.observe.GroupScanner.ScanReply;
import io.etcdaws.membership.observe.GroupScanner.Scanned;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.aws.GroupSource;
import io.etcdaws.platform.aws.TestSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class GroupScannerTest {
    private static final LocalNode NODE = TestSettings.NODE;
    private static final ScalingGroup GROUP = new ScalingGroup("etcd", 3, List.of(), Optional.empty());
    private static final ScalingGroup GROWN = new ScalingGroup("etcd", 5, List.of(), Optional.empty());
    private static final GroupSource.Instances FOUND = new GroupSource.Instances(Map.of(), Map.of());
    private static final MonotonicTime NOON = Samples.M0;
    private static final InstanceId ONE = new InstanceId("i-00000001");
    private static final InstanceId TWO = new InstanceId("i-00000002");

    private final ManualTime time = ManualTime.get(OneThread.KIT.system());
    private final Calls<LocalNode, ScalingGroup> scans = new Calls<>();
    private final Calls<LocalNode, ScalingGroup> glances = new Calls<>();
    private final Calls<ScalingGroup, Optional<ScalingGroup>> rescans = new Calls<>();
    private final Calls<Set<InstanceId>, GroupSource.Instances> lookUps = new Calls<>();
    private final TestProbe<ScanReply> asker = OneThread.KIT.createTestProbe();
    private final TestProbe<LookUpReply> lookUpAsker = OneThread.KIT.createTestProbe();
    private MonotonicTime now = NOON;
    private final ActorRef<GroupScanner.Command> scanner = OneThread.KIT.spawn(GroupScanner.create(
            new GroupSource() {
                @Override
                public CompletionStage<ScalingGroup> scan(LocalNode node) {
                    return scans.ask(node);
                }

                @Override
                public CompletionStage<ScalingGroup> glance(LocalNode node) {
                    return glances.ask(node);
                }

                @Override
                public CompletionStage<Optional<ScalingGroup>> rescan(LocalNode node, ScalingGroup known) {
                    return rescans.ask(known);
                }

                @Override
                public CompletionStage<Instances> lookUp(
                        LocalNode node, Set<InstanceId> ids, Set<HostAddress> addresses) {
                    return lookUps.ask(ids);
                }
            },
            new TestSettings().build(),
            new TestSettings().build().calls().scanMaxAge(),
            HandClock.reading(() -> now),
            new SplittableRandom()));

    private static AwsCallException failure(Kind kind) {
        return new AwsCallException(kind, "no", kind == Kind.UNREACHABLE || kind == Kind.THROTTLED, null);
    }

    private void scan(Depth depth) {
        scanner.tell(new Scan(NODE, depth, asker.ref()));
    }

    private void scanAt(int secondsAfterNoon, Depth depth) {
        now = NOON.plus(Duration.ofSeconds(secondsAfterNoon));
        scan(depth);
    }

    private void succeeds(ScalingGroup group) {
        scans.next().answer().complete(group);
        asker.expectMessage(new Scanned(group, now));
    }

    private void fails(AwsCallException failure) {
        scans.next().answer().completeExceptionally(failure);
        asker.expectMessage(new CallFailed(failure));
    }

    private void lookUp(InstanceId id) {
        scanner.tell(new LookUp(NODE, Set.of(id), Set.of(), lookUpAsker.ref()));
    }

    @Test
    void theTagIsAskedForAgainAndNeverStandsInForAScan() {
        scan(Depth.TAG);
        glances.next().answer().completeExceptionally(failure(Kind.UNREACHABLE));
        time.timePasses(Duration.ofMillis(1001));
        glances.next().answer().complete(GROUP);
        asker.expectMessageClass(Scanned.class);

        scan(Depth.LIGHT);
        succeeds(GROWN);
        rescans.expectNone();
    }

    @Test
    void aGlanceIsNotRetriedAndNeverStandsInForAScan() {
        scan(Depth.BRIEF);
        glances.next().answer().completeExceptionally(failure(Kind.UNREACHABLE));
        asker.expectMessageClass(CallFailed.class);

        scan(Depth.BRIEF);
        glances.next().answer().complete(GROUP);
        asker.expectMessage(new Scanned(GROUP, NOON));

        scan(Depth.LIGHT);
        succeeds(GROWN);
        rescans.expectNone();
    }

    private void scanAtNoon() {
        scan(Depth.FULL);
        succeeds(GROUP);
    }

    @Test
    void answersWithTheGroupAndWhenItWasAskedFor() {
        scan(Depth.FULL);
        Call<LocalNode, ScalingGroup> call = scans.next();
        assertEquals(NODE, call.question());
        now = NOON.plus(Duration.ofSeconds(2));
        call.answer().complete(GROUP);
        asker.expectMessage(new Scanned(GROUP, NOON));
    }

    @ParameterizedTest
    @CsvSource({"FULL", "LIGHT"})
    void letsARequestWaitForTheFullScanThatIsUnderWay(Depth depth) {
        scanAtNoon();
        scanAt(5, Depth.FULL);
        scan(depth);
        succeeds(GROWN);
        asker.expectMessage(new Scanned(GROWN, now));
        scans.expectNone();
        rescans.expectNone();
    }

    @Test
    void reusesAScanUntilItIsOld() {
        scanAtNoon();
        scanAt(4, Depth.FULL);
        asker.expectMessage(new Scanned(GROUP, NOON));
        scans.expectNone();

        scanAt(5, Depth.FULL);
        scans.next();
    }

    @Test
    void asksAgainForAnotherNode() {
        scanAtNoon();
        scanner.tell(new Scan(new LocalNode(TWO, NODE.address(), NODE.region(), NODE.zone()), Depth.FULL, asker.ref()));
        scans.next();
    }

    @ParameterizedTest
    @CsvSource({"UNREACHABLE, 0, 1001", "THROTTLED, 1990, 4001"})
    void triesAgainAfterAWaitThatIsLongerWhenThrottled(Kind kind, int tooEarlyMillis, int latestMillis) {
        scan(Depth.FULL);
        scans.next().answer().completeExceptionally(failure(kind));
        time.timePasses(Duration.ofMillis(tooEarlyMillis));
        scans.expectNone();
        time.timePasses(Duration.ofMillis(latestMillis - tooEarlyMillis));
        succeeds(GROUP);
    }

    @Test
    void failsAfterThreeAttemptsForEachRequest() {
        for (int request = 0; request < 2; request++) {
            scan(Depth.FULL);
            for (int retry = 0; retry < 2; retry++) {
                scans.next().answer().completeExceptionally(failure(Kind.UNREACHABLE));
                scans.expectNone();
                time.timePasses(Duration.ofMillis(2001));
            }
            fails(failure(Kind.UNREACHABLE));
            time.timePasses(Duration.ofMinutes(1));
            scans.expectNone();
        }
    }

    @Test
    void neitherRetriesNorCachesAPermanentFailureNorHidesItBehindAnOldScan() {
        scanAtNoon();
        scanAt(5, Depth.FULL);
        fails(failure(Kind.DENIED));
        scans.expectNone();
        scan(Depth.FULL);
        scans.next();
    }

    @ParameterizedTest
    @EnumSource(
            value = Kind.class,
            names = {"NOT_IN_GROUP", "NOT_FOUND", "AMBIGUOUS"})
    void cachesThatTheGroupIsMissing(Kind kind) {
        AwsCallException failure = failure(kind);
        scan(Depth.FULL);
        fails(failure);
        scanAt(4, Depth.FULL);
        scan(Depth.LIGHT);
        asker.expectMessage(new CallFailed(failure));
        asker.expectMessage(new CallFailed(failure));
        scans.expectNone();
        scanAt(5, Depth.FULL);
        scans.next();
    }

    @Test
    void buildsLightScansOnTheLastFullOneHoweverOld() {
        scanAtNoon();
        for (int seconds : List.of(5, 10, 10 * 24 * 60 * 60)) {
            scanLightlyAt(seconds);
        }
    }

    private void scanLightlyAt(int secondsAfterNoon) {
        scanAt(secondsAfterNoon, Depth.LIGHT);
        Call<ScalingGroup, Optional<ScalingGroup>> call = rescans.next();
        assertEquals(GROUP, call.question());
        call.answer().complete(Optional.of(GROWN));
        asker.expectMessage(new Scanned(GROWN, now));
        scans.expectNone();
    }

    @Test
    void reusesAnyRecentScanForALightRequest() {
        scanAtNoon();
        scanLightlyAt(5);
        scanAt(9, Depth.LIGHT);
        asker.expectMessage(new Scanned(GROWN, NOON.plus(Duration.ofSeconds(5))));
        scan(Depth.FULL);
        succeeds(GROUP);
        scanAt(13, Depth.LIGHT);
        asker.expectMessage(new Scanned(GROUP, NOON.plus(Duration.ofSeconds(9))));
        rescans.expectNone();
    }

    @Test
    void scansInFullForALightRequestWhenTheGroupWasNotThereLast() {
        scanAtNoon();
        scanAt(5, Depth.FULL);
        fails(failure(Kind.NOT_IN_GROUP));
        scanAt(10, Depth.LIGHT);
        scans.next();
        rescans.expectNone();
    }

    @Test
    void scansInFullWhenALightScanFindsAnotherGroupThanBefore() {
        scanAtNoon();
        scanAt(5, Depth.LIGHT);
        rescans.next().answer().complete(Optional.empty());
        succeeds(GROWN);
        // The result is cached as a full scan.
        scan(Depth.FULL);
        asker.expectMessage(new Scanned(GROWN, NOON.plus(Duration.ofSeconds(5))));
        scans.expectNone();
    }

    @Test
    void answersAFullRequestWithAFullScanThoughALightOneIsUnderWay() {
        scanAtNoon();
        now = NOON.plus(Duration.ofSeconds(5));
        TestProbe<ScanReply> other = OneThread.KIT.createTestProbe();
        scan(Depth.LIGHT);
        scanner.tell(new Scan(NODE, Depth.FULL, other.ref()));
        Call<LocalNode, ScalingGroup> full = scans.next();
        rescans.next().answer().complete(Optional.of(GROUP));
        asker.expectMessage(new Scanned(GROUP, now));
        other.expectNoMessage(Duration.ZERO);
        full.answer().complete(GROWN);
        other.expectMessage(new Scanned(GROWN, now));
    }

    @Test
    void asksOnceWhenALightScanTurnsOutToBeAFullOneThatIsUnderWay() {
        scanAtNoon();
        scanAt(5, Depth.LIGHT);
        scan(Depth.FULL);
        rescans.next().answer().complete(Optional.empty());
        succeeds(GROWN);
        asker.expectMessage(new Scanned(GROWN, now));
        scans.expectNone();
    }

    @Test
    void triesALightScanAgainAfterAWait() {
        scanAtNoon();
        scanAt(5, Depth.LIGHT);
        rescans.next().answer().completeExceptionally(failure(Kind.UNREACHABLE));
        rescans.expectNone();
        time.timePasses(Duration.ofMillis(1001));
        rescans.next().answer().complete(Optional.of(GROWN));
        asker.expectMessage(new Scanned(GROWN, now));
    }

    @Test
    void answersALookUpWhileAScanAndOtherLookUpsAreUnderWay() {
        scan(Depth.FULL);
        scans.next();
        lookUp(ONE);
        lookUps.next();
        lookUp(TWO);
        Call<Set<InstanceId>, GroupSource.Instances> second = lookUps.next();
        assertEquals(Set.of(TWO), second.question());
        second.answer().complete(FOUND);
        lookUpAsker.expectMessage(new LookedUp(FOUND, NOON));
        asker.expectNoMessage(Duration.ZERO);
    }

    @Test
    void retriesEachLookUpSeparately() {
        lookUp(ONE);
        lookUps.next().answer().completeExceptionally(failure(Kind.UNREACHABLE));
        lookUp(TWO);
        lookUps.next().answer().completeExceptionally(failure(Kind.UNREACHABLE));
        lookUps.expectNone();
        time.timePasses(Duration.ofMillis(1001));
        Set<InstanceId> first = lookUps.next().question();
        Set<InstanceId> second = lookUps.next().question();
        assertEquals(Set.of(Set.of(ONE), Set.of(TWO)), Set.of(first, second));
    }

    @Test
    void reportsThatALookUpFailed() {
        AwsCallException failure = failure(Kind.DENIED);
        lookUp(ONE);
        lookUps.next().answer().completeExceptionally(failure);
        lookUpAsker.expectMessage(new CallFailed(failure));
    }
}
