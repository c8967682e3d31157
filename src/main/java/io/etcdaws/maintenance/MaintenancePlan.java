package io.etcdaws.maintenance;

import io.etcdaws.maintenance.rules.MaintenanceStep;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import java.util.Map;

/** The first step of a command that takes members out of service. Each later step depends on what the last one did. */
record MaintenancePlan(MaintenanceStep first, Observation seen) {
    /** Fails if the command would have to wait. */
    CommandReport report() {
        return switch (first) {
            case MaintenanceStep.Wait wait -> CommandReport.NOTHING.failing(ExitCode.REFUSED, wait.explanation());
            case MaintenanceStep.Action _, MaintenanceStep.RestartAction _, MaintenanceStep.Nothing _ ->
                CommandReport.of("would " + first, Map.of("firstStep", first.toString()));
        };
    }
}
