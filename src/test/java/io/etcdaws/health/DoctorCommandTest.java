package io.etcdaws.health;

import static io.etcdaws.ScriptedServer.xml;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.ScriptedServer;
import io.etcdaws.backup.store.S3Store;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.health.rules.ClusterVerdict;
import io.etcdaws.health.rules.Diagnoses;
import io.etcdaws.health.rules.Diagnosis;
import io.etcdaws.health.rules.HealthCheckInput;
import io.etcdaws.health.rules.HealthChecks;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.OutputFormat;
import io.etcdaws.platform.config.Defaults;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DoctorCommandTest {
    @Test
    void theVerdictInJsonIsALevelAndAText() {
        assertEquals(
                "{\"level\":\"ok\",\"text\":\"Healthy: 3 of 3 voters, one can fail\"}",
                DoctorCommand.report(new Diagnosis(
                                ClusterVerdict.of(3, 3, 3, false).after(false, false), List.of(), Map.of()))
                        .json()
                        .getAsJsonObject()
                        .get("verdict")
                        .toString());
    }

    @ParameterizedTest
    @CsvSource({
        "METADATA, metadata, enable the metadata service",
        "GROUP, group, attach the instance",
        "AWS, permissions, correct this",
        "ETCD_REFUSED, node, read the logs"
    })
    void explainsWhyItCannotObserveTheGroup(ExitCode code, String check, String fix) {
        Diagnosis diagnosis = DoctorCommand.failed(new CommandFailedException(code, "no answer"));

        JsonObject told = JsonParser.parseString(DoctorCommand.report(diagnosis).as(OutputFormat.JSON))
                .getAsJsonObject()
                .getAsJsonArray("checks")
                .get(0)
                .getAsJsonObject();
        assertEquals(check, told.get("name").getAsString());
        assertEquals("no answer", told.get("finding").getAsString());
        assertTrue(told.get("fix").getAsString().startsWith(fix), told::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "200, <Status>Enabled</Status>, ok    bucket: it keeps deleted",
        "200, <Status>Suspended</Status>, warn  bucket: the bucket bucket keeps no versions",
        "200, '', warn  bucket: the bucket bucket keeps no versions",
        "403, '', warn  bucket: cannot tell"
    })
    void aBucketWithoutVersionsIsAWarningAndNoFailure(int status, String answer, String said) {
        ActorTestKit kit = ActorTestKit.create();
        List<String> credentials = List.of("aws.accessKeyId", "aws.secretAccessKey");
        credentials.forEach(name -> System.setProperty(name, "test"));
        URI location = URI.create("s3://bucket");
        try (ScriptedServer server = ScriptedServer.start()
                        .otherwise(
                                _ -> xml(status, "<VersioningConfiguration>" + answer + "</VersioningConfiguration>"));
                SnapshotStore store = new S3Store(
                        kit.system(), Defaults.AWS.build(), location, "us-east-1", Optional.of(server.url()))) {
            Scene scene = Scene.running("a", "a leader");
            HealthChecks.Facts facts = Diagnoses.facts()
                    .with("stored.backups.location", Optional.of(location.toString()))
                    .with("stored.bucket", BackupHealthReader.checkVersioning(location, store))
                    .build();

            String text = DoctorCommand.report(
                            Diagnosis.of(new HealthCheckInput(scene.observation(), scene.policy(), facts)))
                    .text();

            assertTrue(text.contains("\n" + said), text);
        } finally {
            credentials.forEach(System::clearProperty);
            kit.shutdownTestKit();
        }
    }
}
