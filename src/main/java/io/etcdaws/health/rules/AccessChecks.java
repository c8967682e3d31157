package io.etcdaws.health.rules;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.read.ReadResult;
import java.util.List;

/** Names what strangers can read. A new cluster is closed, but an older one keeps what it began with, so these are only warnings. */
public final class AccessChecks {
    /**
     * What is open on a member.
     *
     * @param isAnonymous whether this node uses etcd without a certificate and without a login
     * @param isRoleOpen whether {@code setup} manages this node, and lets all users reach the metadata service
     * @param files those with a password that each user can read
     * @param bucket why each role that reads S3 can read the backup
     */
    public record Facts(
            boolean usesTls, boolean isAnonymous, boolean isRoleOpen, List<String> files, ReadResult<String> bucket) {}

    private AccessChecks() {}

    static void run(Facts open, FindingCollector found) {
        if (open.isAnonymous()) {
            found.on(HealthCheckName.CERTIFICATES)
                    .add(
                            Kind.OPEN_ACCESS,
                            "etcd asks for no certificate and no login, so everybody who reaches its port can read and write all keys",
                            Fix.of("let only your clients reach that port, or see "
                                    + ManualPage.TLS.section("Without the templates")));
        } else if (!open.usesTls()) {
            found.on(HealthCheckName.CERTIFICATES)
                    .add(
                            Kind.OPEN_ACCESS,
                            "etcd uses no TLS, so passwords and keys cross the network as plain text",
                            Fix.of("let only your clients reach its ports, or see "
                                    + ManualPage.TLS.section("Without the templates")));
        }
        if (open.isRoleOpen()) {
            found.add(
                    Kind.OPEN_ACCESS,
                    "each user of this machine can get the instance's role, and so read the backup and the CA's key",
                    Fix.of(
                            "add this option to your launch template, and run on each member",
                            EtcdAwsCommand.CLOSE_ROLE));
        }
        open.files()
                .forEach(file -> found.add(
                        Kind.OPEN_ACCESS,
                        "each user of this machine can read a password in " + file,
                        Fix.of("if only root and etcd's user need that file, run", ExternalCommand.closeFile(file))));
        switch (open.bucket()) {
            case ReadResult.Known(String why) ->
                found.add(
                        Kind.OPEN_ACCESS,
                        "each role with ReadOnlyAccess can read the backup, because " + why,
                        Fix.of("give the bucket a KMS key of your own; see "
                                + ManualPage.BACKUPS.section("Your own bucket")));
            case ReadResult.Unreadable(String why) ->
                found.on(HealthCheckName.ACCESS)
                        .warn(
                                Kind.CHECK_SKIPPED,
                                "cannot tell which roles can read the backup: " + why,
                                VolumeChecks.TO_ALLOW);
            case ReadResult.Absent() -> {}
        }
        found.pass(HealthCheckName.ACCESS, "found nothing that other users or roles can read");
    }
}
