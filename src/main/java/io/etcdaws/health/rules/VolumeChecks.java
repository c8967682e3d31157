package io.etcdaws.health.rules;

import io.etcdaws.membership.rules.lifecycle.DataVolumeRules;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.aws.AttachedVolume;
import io.etcdaws.model.aws.LeftVolume;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.read.ReadResult;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Checks that a voter's volume would outlive its instance, and lists the volumes that other instances have left. */
public final class VolumeChecks {
    static final Fix TO_ALLOW = Fix.of(
            "if a stack or the module has created the role, update it. Otherwise compare its policies with those of",
            EtcdAwsCommand.IAM_POLICY);

    /** {@code atRisk} are the volumes with etcd's data that EC2 would delete with this instance. */
    public record Facts(ReadResult<List<AttachedVolume>> atRisk, ReadResult<List<LeftVolume>> left) {}

    private VolumeChecks() {}

    static void run(Facts volumes, Observation seen, FindingCollector found) {
        boolean votes = DataVolumeRules.keeps(seen);
        if (votes) {
            known(volumes.atRisk(), found)
                    .forEach(it -> found.add(
                            Kind.VOLUME_NOT_KEPT,
                            "EC2 deletes the volume " + it.id() + " if this instance ends unexpectedly",
                            Fix.of(
                                    "periodic mode keeps it if its role allows that. To see why it has not, run",
                                    ExternalCommand.LOG_OF_PERIODIC_MODE)));
        }
        known(volumes.left(), found)
                .forEach(it -> found.add(
                        Kind.VOLUME_LEFT,
                        "an instance has left the volume " + it.id() + " in " + it.zone() + ", created at "
                                + it.createdAt().truncatedTo(ChronoUnit.SECONDS) + ". It costs money",
                        Fix.of("if the cluster lacks its writes, see "
                                        + ManualPage.RESTORE.section("From a volume that was left"))
                                .then(
                                        "otherwise delete it. Run with your own credentials",
                                        ExternalCommand.deleteVolume(it.id()))));
        found.pass(
                HealthCheckName.VOLUMES,
                (votes ? "this node's data outlives its instance, and " : "")
                        + "no volume with the group's tag is left");
    }

    private static <T> List<T> known(ReadResult<List<T>> read, FindingCollector found) {
        return switch (read) {
            case ReadResult.Known(List<T> volumes) -> volumes;
            case ReadResult.Absent() -> List.of();
            case ReadResult.Unreadable(String why) -> {
                found.on(HealthCheckName.VOLUMES)
                        .warn(Kind.CHECK_SKIPPED, "cannot check the volumes: " + why, TO_ALLOW);
                yield List.of();
            }
        };
    }
}
