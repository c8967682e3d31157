package io.etcdaws.model.aws;

import java.util.Optional;
import java.util.stream.Stream;

/** The processes without which a group cannot reach its desired capacity. Operators can suspend them, and so can AWS after many failed launches. */
public enum ScalingProcess {
    LAUNCH("Launch"),
    TERMINATE("Terminate"),
    HEALTH_CHECK("HealthCheck"),
    REPLACE_UNHEALTHY("ReplaceUnhealthy");

    private final String apiName;

    ScalingProcess(String apiName) {
        this.apiName = apiName;
    }

    /** Empty for the other processes, which only decide when the group changes. */
    public static Optional<ScalingProcess> named(String apiName) {
        return Stream.of(values()).filter(it -> it.apiName.equals(apiName)).findFirst();
    }

    @Override
    public String toString() {
        return apiName;
    }
}
