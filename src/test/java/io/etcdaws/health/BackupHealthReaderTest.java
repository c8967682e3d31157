package io.etcdaws.health;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.store.SmallBucket;
import io.etcdaws.health.rules.HealthChecks.Stored;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.platform.config.CommandLineOverrides;
import io.etcdaws.platform.config.Settings;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class BackupHealthReaderTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final String DENIED =
            "<Error><Code>AccessDenied</Code><Message>User: r is not authorized to perform: kms:Decrypt</Message></Error>";

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static Stored read(SmallBucket bucket) {
        Settings settings = Settings.load(
                CommandLineOverrides.observing(Optional.empty(), Optional.empty()),
                Map.of("ETCD_AWS_SNAPSHOT_LOCATION", "s3://bucket"));
        return new BackupHealthReader(settings, bucket::storeAt, (_, _) -> Optional.empty(), false)
                .of(Samples.observation(
                        Samples.M0,
                        Samples.SELF,
                        Samples.group(Samples.instance(1)),
                        DataDirectory.UNIDENTIFIED,
                        Map.of(Samples.SELF.address(), Samples.serving(1, Samples.A))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Z\\.json", "T1201..Z\\.json"})
    void namesThePermissionIfTheRoleMayNotDecryptTheNewestSnapshot(String files) throws IOException {
        try (SmallBucket bucket = new SmallBucket(KIT.system())) {
            bucket.putSnapshot(Samples.CLUSTER, "etcd-aws:cluster-id", Samples.T0, 10);
            bucket.putSnapshot(Samples.CLUSTER, "etcd-aws:cluster-id", Samples.T0.plusSeconds(60), 20);
            Stored readable = read(bucket);
            assertEquals(Optional.empty(), readable.problem());
            assertEquals(20, readable.backups().newest().orElseThrow().revision());

            bucket.answer(files, new SmallBucket.Answer(403, DENIED.getBytes(UTF_8)));

            String problem = read(bucket).problem().orElse("");
            assertTrue(problem.contains("Allow kms:GenerateDataKey and kms:Decrypt"), problem);
        }
    }
}
