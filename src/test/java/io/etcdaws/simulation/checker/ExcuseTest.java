package io.etcdaws.simulation.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.simulation.Coverage;
import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.time.VirtualActors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLog.class)
final class ExcuseTest {
    @Test
    void eachExcuseNamesASectionOfTheLimits() throws IOException {
        String limits = Files.readString(Path.of("docs/limits.md"));
        List<String> explained = Pattern.compile("See \"(.+)\"\\. \\*/\\s+(\\w+)")
                .matcher(Files.readString(Path.of("src/test/java/io/etcdaws/simulation/checker/Excuse.java")))
                .results()
                .filter(it -> limits.contains("## " + it.group(1) + "\n"))
                .map(it -> it.group(2))
                .toList();
        assertEquals(Stream.of(Excuse.values()).map(Excuse::name).toList(), explained);
    }

    @Test
    void anExcuseThatAppliesIsNotCountedWhileAllPromisesHold() {
        assertEquals(List.of(), excusesOf(3, Set.of(Plan.Option.DATA_DIRECTORY_UNKNOWN)));
    }

    @Test
    void anExcuseIsCountedOnceForASchedule() {
        assertEquals(List.of(Excuse.MAJORITY_LOST), excusesOf(1, Set.of()));
    }

    /** One instance is terminated without a notice. */
    private static List<Excuse> excusesOf(int nodes, Set<Plan.Option> options) {
        Plan plan = new Plan(
                1,
                nodes,
                EtcdModel.Version.V3_5,
                options,
                List.of(new Step(60_000, Step.Kind.TERMINATE, 0, 1)),
                65_000);
        List<Excuse> needed = new ArrayList<>();
        try (VirtualActors actors = new VirtualActors()) {
            assertEquals(Optional.empty(), Simulation.run(plan, actors, new Coverage(), needed::add));
        }
        return needed;
    }
}
