package io.etcdaws.simulation.kept;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.simulation.QuietLog;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.etcd.EtcdModel.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

@ExtendWith(QuietLog.class)
@Tag("thorough")
final class KeptScheduleTest {
    private final KeptSchedule reboot =
            KeptSchedule.of(1, 1, Version.V3_5, 35_000).at(30_000, Step.Kind.REBOOT, 0, 1);

    @Test
    void aStaleScheduleNamesTheMissingLineAndTheRemedy() {
        String message = failureOf(() -> reboot.assertReaches("REBOOT", "sets the old data aside"));

        assertTrue(message.contains("shows \"sets the old data aside\" after \"REBOOT\""), message);
        assertTrue(message.contains("-Dtimings=500"), message);
    }

    @Test
    void theLinesOfASituationMustComeInTheirOrder() {
        reboot.assertAlwaysReaches(1, "REBOOT", "all faults stop");

        String message = failureOf(() -> reboot.assertAlwaysReaches(1, "all faults stop", "REBOOT"));

        assertTrue(message.startsWith("Seed 1 does not show \"REBOOT\" after \"all faults stop\""), message);
    }

    @Test
    void aLaterTimingMayReachTheSituation() {
        List<String> second = new KeptSchedule(reboot.plan().retimed(1)).assertReaches("its etcd serves");
        String serves = second.stream()
                .filter(it -> it.contains("its etcd serves"))
                .findFirst()
                .orElseThrow();

        assertEquals(second, reboot.assertReaches(Pattern.quote(serves)));
    }

    @Test
    void onlyTheTestsOfTheSimulatorItselfRunAScheduleWithoutASituation() throws IOException {
        Pattern direct = Pattern.compile("\\bSimulation(\\.|::)(run|explain)\\b");
        Set<String> found = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("src/test/java/io/etcdaws/simulation"))) {
            for (Path file :
                    files.filter(it -> it.toString().endsWith("Test.java")).toList()) {
                if (direct.matcher(Files.readString(file)).find()) {
                    found.add(String.valueOf(file.getFileName()));
                }
            }
        }

        assertEquals(
                Set.of("DeterminismTest.java", "ExcuseTest.java"), found, "run a fixed schedule with KeptSchedule");
    }

    private static String failureOf(Executable test) {
        return String.valueOf(assertThrows(AssertionError.class, test).getMessage());
    }
}
