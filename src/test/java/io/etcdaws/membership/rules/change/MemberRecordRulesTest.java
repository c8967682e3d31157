package io.etcdaws.membership.rules.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.MemberRecord.Progress;
import io.etcdaws.model.MemberRecord.Standing;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerDetails;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberRecordRulesTest {
    private static final MemberId C = Samples.C.id();

    private Map<MemberId, MemberRecord> records = Map.of();
    private Map<HostAddress, PeerDetails> details = Map.of();
    private Map<MemberId, InstanceSighting> reads = Map.of();

    private static MonotonicTime at(long second) {
        return Samples.M0.plus(Duration.ofSeconds(second));
    }

    /** Adds a round, and returns the record of member c. */
    private MemberRecord round(long second, String... nodes) {
        Scene scene = Scene.running("a", nodes);
        Observation seen = scene.observation();
        records = new MemberRecordRules(
                        records, seen.self(), seen.group(), seen.peers(), seen.clusters(), details, scene.policy())
                .after(reads, at(second));
        return records.getOrDefault(C, MemberRecord.NONE);
    }

    /** Each round is its second, and the state of member c. In an outage, the cluster has no quorum. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 voter silent                                                           | UNSTABLE
            0 voter silent; 30 voter silent; 59 voter silent                         | UNSTABLE
            0 voter silent; 30 voter not-serving; 60 voter no-quorum                 | FAILING
            0 voter silent; 600 voter silent                                         | UNSTABLE
            0 voter silent; 30 voter silent; 60 voter; 90 voter silent               | UNSTABLE
            # A learner that catches up, or that a round has missed, has not failed.
            0 learner holds-data; 600 learner holds-data; 1200 learner silent        | STABLE
            0 learner; 600 learner; 1200 learner silent                              | STABLE
            0 learner silent; 30 learner silent; 60 learner silent                   | FAILING
            # The third failure counts, once the first one is a minute old.
            0 voter silent; 20 voter; 30 voter silent; 50 voter; 60 voter silent     | FAILING
            0 voter silent; 20 voter; 30 voter silent; 50 voter; 59 voter silent     | UNSTABLE
            0 learner silent; 20 learner holds-data; 30 learner silent; 50 learner holds-data; 60 learner silent | FAILING
            # A minute of health ends the count.
            0 voter silent; 10 voter; 20 voter silent; 30 voter; 89 voter; 90 voter silent | FAILING
            0 voter silent; 10 voter; 20 voter silent; 30 voter; 90 voter; 91 voter silent | UNSTABLE
            # An outage begins no failure, and is no round of one. It ends the count of a member that runs.
            0 outage silent; 30 outage silent; 600 outage silent; 630 voter silent   | UNSTABLE
            0 voter silent; 30 outage silent; 60 outage silent; 90 voter silent      | UNSTABLE
            0 voter silent; 30 voter silent; 60 outage holds-data; 90 voter silent   | UNSTABLE
            0 voter silent; 20 voter; 30 voter silent; 50 outage no-quorum; 60 voter silent | UNSTABLE
            0 voter silent; 30 voter silent; 60 outage silent; 90 voter silent       | FAILING
            # A member is stable after three minutes without a failure.
            0 voter silent; 20 voter; 179 voter                                      | UNSTABLE
            0 voter silent; 20 voter; 180 voter                                      | STABLE
            """)
    void theStandingSumsUpTheRounds(String rounds, Standing expected) {
        MemberRecord record = MemberRecord.NONE;
        for (String round : rounds.split("; ", -1)) {
            String[] words = round.split(" ", 2);
            long second = Long.parseLong(words[0]);
            record = words[1].startsWith("outage")
                    ? round(second, "a voter no-quorum", "b voter silent", words[1].replace("outage", "c voter"))
                    : round(second, "a leader", "b voter", "c " + words[1]);
        }

        assertEquals(expected, record.standing());
    }

    @ParameterizedTest
    @CsvSource({"5, 175, -1, FAILING", "5, 180, -1, ABSENT", "30, 300, -1, FAILING", "5, 180, 20, FAILING"})
    void aMemberIsAbsentAfterThreeMinutesOfManyRoundsWithoutAGoodOne(
            int pause, int last, int goodAt, Standing expected) {
        MemberRecord record = MemberRecord.NONE;
        for (int second = 0; second <= last; second += pause) {
            record = second % 35 == 30
                    ? round(second, "a voter no-quorum", "b voter not-serving", "c voter not-serving")
                    : round(second, "a leader", "b voter", second == goodAt ? "c voter" : "c voter not-serving");
        }

        assertEquals(expected, record.standing());
    }

    @Test
    void knowsSinceWhenALearnerMakesNoProgress() {
        round(0, "a leader", "c learner index 5");
        assertEquals(
                Optional.of(new Progress(5, at(0))),
                round(10, "a leader", "c learner index 5").progress());
        assertEquals(
                Optional.of(new Progress(5, at(0))),
                round(20, "a leader", "c learner silent").progress());
        assertEquals(
                Optional.of(new Progress(6, at(30))),
                round(30, "a leader", "c learner index 6").progress());
        assertEquals(Optional.empty(), round(40, "a leader", "c voter").progress());
    }

    @ParameterizedTest
    @CsvSource({"0, 0, true", "0, 1, false", "1, 0, false"})
    void eachVoterMustHaveKeptItsConnectionToALearner(int lostByA, int lostByB, boolean stable) {
        details = Map.of(
                Samples.address(1), lost(lostByA), Samples.address(2), lost(lostByB), Samples.address(3), lost(0));

        assertEquals(
                stable,
                round(0, "a leader", "b voter", "c learner", "d voter not-serving")
                        .canBeCountedOn());
    }

    private static PeerDetails lost(int times) {
        return PeerDetails.of(Set.of(), Map.of(C, times), 0, Optional.of(Duration.ofSeconds(1)));
    }

    @Test
    void aSightingStartsAgainWhenTheInstanceOrItsStateOrPlaceChanges() {
        for (InstanceSighting read : List.of(
                read("i-0000000c", InstanceState.NOT_FOUND, false, 0),
                read("i-0000000c", InstanceState.RUNNING, false, 6),
                read("i-0000000c", InstanceState.NOT_FOUND, false, 12),
                read("i-0000000d", InstanceState.NOT_FOUND, false, 18),
                read("i-0000000d", InstanceState.NOT_FOUND, true, 24))) {
            reads = Map.of(C, read);
            assertEquals(
                    Optional.of(read),
                    round(0, "a leader", "b voter", "c voter silent").sighting());
        }

        round(30, "a leader", "b voter");
        assertFalse(records.containsKey(C), "nobody lists the member any more");
    }

    private static InstanceSighting read(String instance, InstanceState state, boolean inGroup, int second) {
        return InstanceSighting.once(Optional.of(new InstanceId(instance)), state, inGroup, at(second));
    }
}
