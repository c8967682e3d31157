package io.etcdaws.platform.jobs;

import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.etcd.client.MaintenanceClient;
import io.etcdaws.platform.os.MonotonicClock;
import java.time.Duration;
import java.util.function.Function;

/** Provides what every job needs, for one configuration. */
public interface JobDependencies {
    Settings settings();

    MaintenanceClient client();

    MonotonicClock clock();

    OpenConditions conditions();

    /** Reports that Java could not load a class or a library. It never tries that again in this process. */
    default void codeFailedToLoad() {}

    default Function<HostAddress, EtcdEndpoint> endpoints() {
        return settings().etcd()::endpoint;
    }

    default EtcdEndpoint own(Observation seen) {
        return endpoints().apply(seen.self().address());
    }

    /** Returns the interval of the rounds. */
    default Duration round() {
        return settings().reconcile().interval();
    }
}
