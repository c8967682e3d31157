package io.etcdaws.simulation.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLog.class)
@Tag("thorough")
final class DeterminismTest {
    @AutoClose
    private final VirtualActors actors = new VirtualActors();

    @Test
    void theSameSeedIsTheSameSchedule() {
        for (long seed = 1; seed <= 5; seed++) {
            List<String> first = transcript(Plan.of(seed, 1, 7));
            assertEquals(first, transcript(Plan.of(seed, 1, 7)));
            assertNotEquals(List.of(), first);
        }
    }

    @Test
    @Tag("slow")
    void theSameSeedGivesTheSameTranscriptOfTheJobsAndLeavesNoFiber() {
        LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> Plan.of(seed, 3, 5))
                .filter(plan -> plan.has(Plan.Option.RECORDING))
                .limit(10)
                .forEach(plan -> {
                    assertEquals(transcript(plan), transcript(plan));
                    assertEquals(0, actors.fibers.count());
                });
    }

    private List<String> transcript(Plan plan) {
        List<String> lines = new ArrayList<>();
        assertEquals(Optional.empty(), Simulation.explain(plan, actors, lines::add), () -> String.join("\n", lines));
        return lines;
    }
}
