package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.OneThread;
import io.etcdaws.Samples;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when an observation asks the peers for details, and what it makes of them. */
class PeerDetailsTest extends ActorFixture {
    private static final String LEARNER_HERE = "a learner; b leader; c voter";

    private final TestProbe<RoundObserver.Reply> replies = OneThread.KIT.createTestProbe();
    private GroupObservationHistory history = GroupObservationHistory.blank();

    private void request(String nodes) {
        Observation world = Scene.running("a", nodes.split("; ")).observation();
        IntStream.rangeClosed(1, world.peers().size())
                .forEach(number ->
                        etcd.answer(number, Objects.requireNonNull(world.peers().get(Samples.address(number)))));
        etcd.askedForDetails.clear();
        observer(Mode.PERIODIC)
                .tell(new RoundObserver.Observe(
                        history,
                        Optional.empty(),
                        GroupScanner.Depth.FULL,
                        Optional.empty(),
                        LastHealthyPeers.NONE,
                        Set.of(),
                        replies.ref()));
        identified();
        scanned(world.group());
    }

    /** Holds the records after a round. */
    private record Records(Map<MemberId, MemberRecord> all) {
        Set<MemberId> that(Predicate<MemberRecord> test) {
            return all.entrySet().stream()
                    .filter(it -> test.test(it.getValue()))
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet());
        }

        Set<MemberId> unreached() {
            return that(it -> it.unreachedSince().isPresent());
        }

        Set<MemberId> unstable() {
            return that(it -> !it.canBeCountedOn());
        }
    }

    private static PeerDetails answer(Set<MemberId> reached, Optional<Duration> uptime) {
        return PeerDetails.of(reached, Map.of(), 0, uptime);
    }

    private Records observed() {
        RoundObserver.Found found = replies.expectMessageClass(RoundObserver.Found.class);
        history = found.history();
        return new Records(history.members());
    }

    private Records observe(String nodes) {
        request(nodes);
        return observed();
    }

    private void votersReport(PeerDetails details) {
        etcd.details = CompletableFuture.completedFuture(details);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a voter; b leader; c voter",
                "a leader, Pending:Wait",
                "a voter version 3.3.27, Pending:Wait; b leader version 3.3.27"
            })
    void asksNothingWithoutANewMemberThatOthersCouldReport(String nodes) {
        assertEquals(Set.of(), observe(nodes).unreached());
        assertEquals(List.of(), etcd.askedForDetails);
    }

    @ParameterizedTest
    @ValueSource(strings = {LEARNER_HERE, "a voter, Pending:Wait; b leader; c voter"})
    void onlyAnotherMemberProvesThatThisNodeIsReachable(String nodes) {
        votersReport(answer(Set.of(), Optional.empty()));
        assertEquals(Set.of(Samples.A.id()), observe(nodes).unreached());
        assertFalse(etcd.askedForDetails.contains("10.0.0.1 at its peer port"));

        votersReport(answer(Set.of(Samples.A.id()), Optional.empty()));
        assertEquals(Set.of(), observe(nodes).unreached());

        assertEquals(Set.of(), observe(nodes).unreached());
        assertEquals(List.of(), etcd.askedForDetails, "one proof is enough");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anotherNodeTriesThePeerPortOfALearnerItself(boolean open) {
        votersReport(answer(Set.of(), Optional.empty()));
        etcd.acceptsAtPeerPort = open;

        assertEquals(open, observe("a leader; b voter; c learner").unreached().isEmpty());
    }

    @Test
    void votersThatDoNotAnswerProveNothingAndDoNotHoldTheRoundUp() {
        etcd.details = new CompletableFuture<>();
        request(LEARNER_HERE);

        pass(PROBE_TIMEOUT);

        assertEquals(Set.of(Samples.A.id()), observed().unreached());
    }

    @ParameterizedTest
    @CsvSource({"Terminating:Wait, 179, 2", "Terminating:Wait, 180, 0", "InService, 1, 0"})
    void aLeavingNodeLearnsOfRestartsThatItsRoundsHaveMissed(String lifecycle, int uptimeSeconds, int failed) {
        votersReport(answer(Set.of(), Optional.of(Duration.ofSeconds(uptimeSeconds))));

        Set<MemberId> found = observe("a voter not-serving, " + lifecycle + "; b leader; c voter")
                .unstable();

        assertEquals(
                failed, found.stream().filter(it -> !it.equals(Samples.A.id())).count());
    }

    @Test
    void aFailureCountsForThreeMinutesAlsoThroughALossOfTheQuorum() {
        observe("a voter; b leader; c voter not-serving");
        pass(Duration.ofSeconds(179));
        assertEquals(
                Set.of(Samples.B.id(), Samples.C.id()),
                observe("a voter no-quorum; b voter not-serving; c voter no-quorum")
                        .unstable());

        pass(Duration.ofSeconds(1));

        assertEquals(
                Set.of(Samples.B.id()), observe("a voter; b leader; c voter").unstable());
    }

    @Test
    void aLearnerHasFailedIfItsEtcdIsDownButNotWhileItCatchesUp() {
        assertEquals(Set.of(), observe("a leader; b learner no-quorum").unstable());
        assertEquals(
                Set.of(Samples.B.id()),
                observe("a leader; b learner not-serving").unstable());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a leader; b learner          | 0 | 0 |     | false
            a leader; b learner          | 1 | 0 | 179 | true
            a leader; b learner          | 1 | 0 | 180 | false
            a leader; b learner          | 1 | 0 |     | true
            a leader; b learner          | 1 | 1 | 1   | false
            a leader; b learner          | 2 | 1 | 1   | true
            a learner; b leader          | 1 | 0 | 179 | true
            a learner; b leader          | 1 | 0 | 180 | false
            a learner; b leader          | 1 | 1 | 1   | false
            a leader; b learner; c voter | 1 | 0 | 1   | false
            """)
    void aLearnerThatAVoterHasLostMoreOftenThanItsSnapshotsExplainMustRunForThreeMinutes(
            String nodes, int lost, int snapshots, Integer uptime, boolean waits) {
        Map<MemberId, Integer> disconnects = Map.of(Samples.A.id(), lost, Samples.B.id(), lost);
        votersReport(PeerDetails.of(
                disconnects.keySet(),
                disconnects,
                snapshots,
                Optional.ofNullable(uptime).map(Duration::ofSeconds)));

        assertEquals(waits, !observe(nodes).unstable().isEmpty());
    }

    @Test
    void aVoterThatDoesNotAnswerDelaysTheVoteOfALearnerByOneRound() {
        CompletableFuture<PeerDetails> sound = etcd.details;
        etcd.details = CompletableFuture.failedFuture(new IOException("reset"));
        assertEquals(Set.of(Samples.B.id()), observe("a leader; b learner").unstable());

        etcd.details = sound;

        Records next = observe("a leader; b learner");

        assertEquals(Set.of(), next.unstable());
    }

    @Test
    void aLearnerThatIsAskedForItsUptimeDoesNotProveThatItIsReachable() {
        votersReport(answer(Set.of(), Optional.empty()));

        assertEquals(Set.of(Samples.A.id()), observe("a learner; b leader").unreached());
    }

    @Test
    void aLeavingNodeDoesNotTakeTheFirstStartOfALearnerForAFailure() {
        votersReport(answer(Set.of(), Optional.of(Duration.ofSeconds(1))));

        assertEquals(
                Set.of(Samples.A.id()),
                observe("a leader, Terminating:Wait; b learner").unstable());
    }

    @Test
    void aReadThatHasFailedIsNamed() {
        etcd.details = CompletableFuture.failedFuture(new IOException("reset"));

        assertEquals(
                Set.of(Samples.A.id()),
                observe(LEARNER_HERE).that(it -> it.unread().orElse("").contains("reset")));
    }

    @Test
    void aLeavingNodeDoesNotCountOnAVoterWhoseUptimeItCannotRead() {
        etcd.details = CompletableFuture.failedFuture(new IOException("reset"));

        assertEquals(
                Set.of(Samples.A.id(), Samples.B.id()),
                observe("a leader, Terminating:Wait; b voter").unstable());
    }
}
