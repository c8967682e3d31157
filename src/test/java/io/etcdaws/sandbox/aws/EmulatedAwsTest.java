package io.etcdaws.sandbox.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.RawHttp;
import io.etcdaws.platform.aws.PekkoSdkHttpClient;
import io.etcdaws.platform.http.NetworkRoute;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.autoscaling.AutoScalingAsyncClient;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.ec2.Ec2AsyncClient;

/** Tests instances and their metadata. {@code test_sandbox.py} compares the answers of the APIs with those of moto. */
@Tag("thorough")
class EmulatedAwsTest {
    private static final String TOKEN = "X-aws-ec2-metadata-token";

    private final ActorTestKit kit = ActorTestKit.create();
    private final StaticCredentialsProvider credentials =
            StaticCredentialsProvider.create(AwsBasicCredentials.create("key", "secret"));
    private final PekkoSdkHttpClient http =
            new PekkoSdkHttpClient(kit.system(), Duration.ofSeconds(5), NetworkRoute.DIRECT);
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final ControlledGroup emulatedGroup = new ControlledGroup("a group & more", "127.77.9", 3, () -> now);
    private final ControlledAws aws = new ControlledAws(kit.system(), emulatedGroup);
    private final URI apis =
            URI.create(aws.serveApis("127.0.0.1").toCompletableFuture().join());
    private final AutoScalingAsyncClient autoScaling = AutoScalingAsyncClient.builder()
            .region(Region.US_EAST_1)
            .endpointOverride(apis)
            .credentialsProvider(credentials)
            .httpClient(http)
            .build();

    @BeforeEach
    void launch() {
        emulatedGroup.advance();
        pass(2);
    }

    @AfterEach
    void close() {
        kit.shutdownTestKit();
    }

    @Test
    void announcesATerminationInTheMetadata() {
        complete("etcd-aws-launch", "i-00000001");
        RawHttp metadata = metadata();
        String state = "/latest/meta-data/autoscaling/target-lifecycle-state";
        String token = token(metadata);
        assertEquals("InService", metadata.get(state, token).body());
        autoScaling
                .terminateInstanceInAutoScalingGroup(
                        it -> it.instanceId("i-00000001").shouldDecrementDesiredCapacity(true))
                .join();
        assertEquals("Terminated", metadata.get(state, token).body());
        assertEquals(2, group().desiredCapacity());
        complete("etcd-aws-terminate", "i-00000001");
        pass(2);
        assertEquals(2, group().instances().size());
    }

    @Test
    void tellsWhenATerminationBegan() {
        Ec2AsyncClient ec2 = Ec2AsyncClient.builder()
                .region(Region.US_EAST_1)
                .endpointOverride(apis)
                .credentialsProvider(credentials)
                .httpClient(http)
                .build();
        emulatedGroup.lose("i-00000001");
        pass(60);

        List<String> reasons =
                ec2.describeInstances(it -> it.instanceIds("i-00000001", "i-00000002")).join().reservations().stream()
                        .map(it -> it.instances().getFirst().stateTransitionReason())
                        .toList();

        assertEquals(List.of("User initiated (2026-01-01 00:00:02 GMT)", ""), reasons);
    }

    @Test
    void requiresATokenForMetadata() {
        RawHttp metadata = metadata();
        String document = "/latest/dynamic/instance-identity/document";
        String notice = "/latest/meta-data/spot/instance-action";
        assertEquals(401, metadata.get(document, TOKEN + ": none").status());
        assertEquals(404, metadata.get(notice, token(metadata)).status());
        assertEquals(200, metadata.get(document, token(metadata)).status());
    }

    private AutoScalingGroup group() {
        return autoScaling
                .describeAutoScalingGroups(it -> it.autoScalingGroupNames("a group & more"))
                .join()
                .autoScalingGroups()
                .getFirst();
    }

    private void complete(String hook, String instance) {
        autoScaling
                .completeLifecycleAction(it -> it.autoScalingGroupName("a group & more")
                        .lifecycleHookName(hook)
                        .instanceId(instance)
                        .lifecycleActionResult("CONTINUE"))
                .join();
    }

    private RawHttp metadata() {
        CompletionStage<String> url =
                aws.serveMetadata(emulatedGroup.instances().getFirst());
        return new RawHttp(URI.create(url.toCompletableFuture().join()));
    }

    /** Returns the header with a new token. */
    private static String token(RawHttp metadata) {
        RawHttp.Response token = metadata.send("PUT", "/latest/api/token", "", TOKEN + "-ttl-seconds: 60");
        return TOKEN + ": " + token.body();
    }

    private void pass(int seconds) {
        now = now.plus(Duration.ofSeconds(seconds));
        emulatedGroup.advance();
    }
}
