package io.etcdaws.model.aws;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.autoscaling.AutoScalingAsyncClient;

/** The tables of docs/maintainers/auto-scaling.md cover all that the SDK knows, and agree with the program. */
class LifecycleManualTest {
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");

    /** The calls that change neither the instances of a group nor its capacity. */
    private static final Pattern HARMLESS = Pattern.compile("(Describe|Get|Create).*"
            + "|(Attach|Detach)(LoadBalancers|LoadBalancerTargetGroups|TrafficSources)"
            + "|(Enable|Disable)MetricsCollection|(Put|Delete)NotificationConfiguration"
            + "|Delete(LaunchConfiguration|Policy|ScheduledAction|Tags)|BatchDeleteScheduledAction"
            + "|CancelInstanceRefresh|PutAccountSetting|PutLifecycleHook|RecordLifecycleActionHeartbeat");

    @Test
    void eachStateOfTheSdkHasARowThatSaysWhetherItCounts() throws IOException {
        Map<String, String> counts = new TreeMap<>();
        for (var known : software.amazon.awssdk.services.autoscaling.model.LifecycleState.knownValues()) {
            counts.put(known.toString(), new LifecycleState(known.toString()).fillsCapacity() ? "yes" : "no");
        }

        assertEquals(counts, table("Lifecycle states"));
    }

    @Test
    void eachCallOfTheSdkThatChangesTheInstancesOrTheCapacityHasARow() throws IOException {
        Set<String> calls = Stream.of(AutoScalingAsyncClient.class.getDeclaredMethods())
                .filter(method -> method.getParameterCount() == 1)
                .map(LifecycleManualTest::parameterOf)
                .filter(type -> type.endsWith("Request"))
                .map(type -> type.replaceFirst("Request$", ""))
                .filter(HARMLESS.asMatchPredicate().negate())
                .collect(toSet());

        assertEquals(calls, table("Calls to the group").keySet());
    }

    /** The SDK has no list of the processes. */
    @Test
    void eachProcessThatTheProgramReadsHasARow() throws IOException {
        Set<String> rows = table("Suspended processes").keySet();

        Stream.of(ScalingProcess.values()).forEach(it -> assertTrue(rows.contains(it.toString()), it::toString));
    }

    private static String parameterOf(Method method) {
        return method.getParameterTypes()[0].getSimpleName();
    }

    /** The second column of the table under a heading, by each name in the first column. */
    private static Map<String, String> table(String heading) throws IOException {
        Map<String, String> rows = new TreeMap<>();
        Files.readAllLines(Path.of("docs/maintainers/auto-scaling.md")).stream()
                .dropWhile(line -> !line.equals("## " + heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("\\|", -1))
                .forEach(cells ->
                        NAME.matcher(cells[1]).results().forEach(name -> rows.put(name.group(1), cells[2].strip())));
        return rows;
    }
}
