package io.etcdaws.simulation.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.simulation.Coverage;
import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.aws.HookModel;
import io.etcdaws.simulation.etcd.EtcdModel;
import io.etcdaws.simulation.kept.KeptSchedule;
import io.etcdaws.simulation.time.VirtualActors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(QuietLog.class)
@Tag("thorough")
final class ExcuseTest {
    @Test
    void eachExcuseNamesASectionOfTheLimitsUnlessOperatorsCannotPreventIt() throws IOException {
        String limits = Files.readString(Path.of("docs/reference/limits.md"));
        String unwrapped = Files.readString(Path.of("src/test/java/io/etcdaws/simulation/checker/Excuse.java"))
                .replaceAll("\n +\\* ", " ");
        List<String> explained = Pattern.compile("(?:See \"(.+)\"|Operators cannot prevent it)\\.\\s+\\*/\\s+(\\w+)")
                .matcher(unwrapped)
                .results()
                .filter(it -> it.group(1) == null || limits.contains("## " + it.group(1) + "\n"))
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

    @Test
    void theModelsTerminateHookLastsAsLongAsTheTemplates() throws IOException {
        String template = Files.readString(Path.of("cloudformation/etcd-peers.yaml"));
        Matcher timeout = Pattern.compile("EC2_INSTANCE_TERMINATING\\s+HeartbeatTimeout: (\\d+)")
                .matcher(template);

        assertTrue(timeout.find());
        assertEquals(1_000 * Long.parseLong(timeout.group(1)), HookModel.TERMINATE_TIMEOUT);
    }

    @ParameterizedTest
    @ValueSource(ints = {240, 320})
    void aHookThatExpiresWhileTheProgramIsDownCostsNoDataBecauseTheVolumeStays(int secondsDown) {
        List<String> lines = KeptSchedule.of(1, 1, EtcdModel.Version.V3_5, 360_000, Plan.Option.HOOKS)
                .at(30_000, Step.Kind.CRASH, 0, secondsDown)
                .at(30_001, Step.Kind.RETIRE, 0, 1)
                .assertAlwaysReaches(1, "RETIRE", "i-00000001 +ends: SHUTTING_DOWN");

        assertEquals(
                List.of(),
                lines.stream()
                        .filter(it -> it.endsWith("EXCUSED VOLUME_NEVER_KEPT"))
                        .toList());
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
