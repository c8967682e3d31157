package io.etcdaws.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.ScriptedServer;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.ReadOnlyCommand;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.sandbox.aws.ControlledAws;
import io.etcdaws.sandbox.aws.ControlledGroup;
import io.etcdaws.startup.wiring.CommandLines;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
class OutsideSettingsTest {
    private static final ActorTestKit KIT = ActorTestKit.create();

    private final ControlledGroup group = new ControlledGroup("etcd", "127.0.9", 1, InstantSource.system());
    private final ScriptedServer bucket = ScriptedServer.start();
    private final Properties before = (Properties) System.getProperties().clone();
    private final CommandLines lines = new CommandLines(() -> List.of(new ShowSettings()));

    private static final class ShowSettings implements ReadOnlyCommand {
        @Override
        public CommandUsage usage() {
            return CommandUsage.of("show", "");
        }

        @Override
        public CommandReport run(CommandSession session) throws CommandFailedException {
            OutsideSettings.load("etcd", session);
            Settings it = session.settings();
            return CommandReport.of(
                    it.etcd().clientScheme() + " " + it.etcd().peerScheme() + " "
                            + it.backup()
                                    .snapshots()
                                    .location()
                                    .map(URI::toString)
                                    .orElse("none"),
                    Map.of());
        }
    }

    @AfterEach
    void stop() {
        System.setProperties(before);
        bucket.close();
    }

    @AfterAll
    static void stopActors() {
        KIT.shutdownTestKit();
    }

    @ParameterizedTest
    @CsvSource({
        "https peer-https, s3://b/p, 200, , https https s3://b/p",
        "peer-https, s3://b/p, 200, https, https https s3://b/p",
        "https, s3://b/p, 403, , https http none",
        "store, s3://b/p, 200, , http http none",
        "https, file:///mnt, 200, http, http http none"
    })
    void theGroupTellsWhatTheOperatorHasNotSet(
            String traits, String location, int status, @Nullable String ownScheme, String expected) {
        String id = group.add().id();
        group.tag("etcd-aws:founders:1", id + " c1 1 5 periodic set= " + traits);
        group.tag("etcd-aws:backup", id + "=" + location);
        String answer = status == 200
                ? "<ListBucketResult><Name>b</Name><Prefix>p/etcd/</Prefix><KeyCount>0</KeyCount><IsTruncated>false</IsTruncated></ListBucketResult>"
                : "<Error><Code>AccessDenied</Code></Error>";
        bucket.otherwise(ScriptedServer.http(status, "application/xml", answer, "x-amz-request-id: 1"));
        System.setProperty(
                "aws.endpointUrl",
                new ControlledAws(KIT.system(), group)
                        .serveApis("127.0.0.1")
                        .toCompletableFuture()
                        .join());
        System.setProperty("aws.endpointUrlS3", bucket.url().toString());
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
        lines.environment.putAll(
                Map.of("AWS_REGION", "us-east-1", "ETCD_CLIENT_SCHEME", Objects.toString(ownScheme, "")));

        lines.run("show");

        assertEquals(expected + "\n", lines.results(), lines.errors());
    }
}
