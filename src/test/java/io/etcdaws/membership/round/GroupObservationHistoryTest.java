package io.etcdaws.membership.round;

import static io.etcdaws.Samples.M0;
import static io.etcdaws.Samples.group;
import static io.etcdaws.Samples.instance;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests how long a state counts as unchanged. {@link io.etcdaws.membership.round.ObservationDraftTest} covers how sightings are counted. */
class GroupObservationHistoryTest {
    private static final Instance FIRST = instance(1);
    private static final ScalingGroup ONE = group(FIRST);

    private static MonotonicTime at(int seconds) {
        return M0.plus(Duration.ofSeconds(seconds));
    }

    @Test
    void anAnswerThatLacksALeavingInstanceIsAChange() {
        Instance leaving = instance("i-0000000f", "10.0.0.6", "Terminating:Wait", InstanceState.RUNNING);
        GroupObservationHistory history = GroupObservationHistory.blank().withScan(group(leaving), at(0));

        assertEquals(at(9), history.withScan(group(), at(9)).stability().since());
    }

    @Test
    void countsTheScansThatShowTheSameGroupEachOnce() {
        GroupObservationHistory history = GroupObservationHistory.blank();
        for (int second : List.of(0, 3, 3, 6)) {
            history = history.withScan(ONE, at(second));
        }
        assertEquals(at(0), history.stability().since());
        assertEquals(3, history.stability().scans());
        assertEquals(at(6), history.stability().scannedAt());
    }

    @Test
    void startsAgainWhenAnInstanceComesOrGoesOrGetsItsAddress() {
        GroupObservationHistory history = GroupObservationHistory.blank();
        var noAddress = new Instance(FIRST.id(), FIRST.lifecycle(), FIRST.state(), Optional.empty(), Set.of(), "a");
        int second = 0;
        for (ScalingGroup group : List.of(group(noAddress), ONE, group(FIRST, instance(2)), ONE, group(), ONE)) {
            second += 3;
            history = history.withScan(group, at(second));
            assertEquals(at(second), history.stability().since());
            assertEquals(1, history.stability().scans());
        }
    }
}
