package io.etcdaws.maintenance;

import io.etcdaws.maintenance.rules.MaintenanceStep;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Report;
import java.util.Map;

/** The first step of a command that takes members out of service. Each later step depends on what the last one did. */
record MaintenancePlan(MaintenanceStep first, Observation seen) {
    /** Fails if the command would have to wait. */
    Report report() {
        return first instanceof MaintenanceStep.Wait wait
                ? Report.NOTHING.failing(ExitCode.REFUSED, wait.explanation())
                : Report.of("would " + first, Map.of("firstStep", first.toString()));
    }
}
