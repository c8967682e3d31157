package io.etcdaws.model;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Lines;
import io.etcdaws.model.aws.ScalingProcess;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuspendedProcessesTest {
    private static final String RESUME =
            "aws autoscaling resume-processes --auto-scaling-group-name etcd --scaling-processes ";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3 | InService              | Launch Terminate HealthCheck ReplaceUnhealthy |
            4 | InService              | Launch Terminate HealthCheck ReplaceUnhealthy | Launch
            2 | InService              | Launch Terminate HealthCheck ReplaceUnhealthy | Terminate
            3 | InService terminated   | Launch Terminate HealthCheck ReplaceUnhealthy | Launch Terminate HealthCheck ReplaceUnhealthy
            3 | InService terminated   | ReplaceUnhealthy AZRebalance                  | ReplaceUnhealthy
            3 | InService terminated   | AZRebalance AlarmNotification                 |
            3 | Terminating:Wait       | Launch HealthCheck                            | Launch
            3 | Terminating terminated | HealthCheck                                   |
            3 | Standby                | Launch Terminate                              | Launch
            2 | Standby                | Launch Terminate                              |
            """)
    void namesOnlyTheProcessesThatTheGroupNeedsNow(int desired, String third, String suspended, String blocking) {
        ScalingGroup group = new ScalingGroup(
                "etcd",
                desired,
                Stream.of("a", "b", "c " + third).map(Lines::instance).toList(),
                GroupRecord.in(Map.of()),
                Map.of(),
                Stream.of(suspended.split(" ", -1))
                        .flatMap(it -> ScalingProcess.named(it).stream())
                        .collect(toSet()),
                false);

        List<String> advised = SuspendedProcesses.blocking(group).stream()
                .flatMap(it -> it.toResume().commands().stream())
                .map(command -> command.line())
                .toList();

        assertEquals(Stream.ofNullable(blocking).map(names -> RESUME + names).toList(), advised);
    }
}
