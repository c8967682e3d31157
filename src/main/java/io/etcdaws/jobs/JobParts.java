package io.etcdaws.jobs;

import io.etcdaws.config.Settings;
import io.etcdaws.etcd.MaintenanceClient;
import io.etcdaws.maintenance.OwnDisk;
import io.etcdaws.model.Address;
import io.etcdaws.model.Endpoint;
import io.etcdaws.model.Observation;
import io.etcdaws.peersfile.WitnessStore;
import io.etcdaws.reconcile.MonotonicClock;
import io.etcdaws.reconcile.OpenConditions;
import io.etcdaws.snapshot.Drill;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;

/** The collaborators of the jobs, for one configuration. */
public record JobParts(
        Settings settings,
        MaintenanceClient client,
        BackupStore store,
        Drill drill,
        OwnDisk disk,
        WitnessStore witnesses,
        MonotonicClock clock,
        OpenConditions conditions,
        JobReports reports) {

    Function<Address, Endpoint> endpoints() {
        return settings.etcd()::endpoint;
    }

    /** The etcd on this node. */
    Endpoint own(Observation seen) {
        return endpoints().apply(seen.self().address());
    }

    /** The interval of the rounds. */
    Duration round() {
        return settings.reconcile().interval();
    }

    Instant wallClock() {
        return clock.toWallClock(clock.instant());
    }
}
