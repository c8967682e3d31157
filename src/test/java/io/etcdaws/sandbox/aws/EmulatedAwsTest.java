package io.etcdaws.sandbox.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.aws.PekkoSdkHttpClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.autoscaling.AutoScalingAsyncClient;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;

/** Instances and their metadata. {@code test_sandbox.py} compares the answers of the APIs with those of moto. */
class EmulatedAwsTest {
    private final ActorTestKit kit = ActorTestKit.create();
    private final StaticCredentialsProvider credentials =
            StaticCredentialsProvider.create(AwsBasicCredentials.create("key", "secret"));
    private final PekkoSdkHttpClient http = PekkoSdkHttpClient.create(kit.system(), Duration.ofSeconds(5));
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final Cloud cloud = new Cloud("a group & more", "127.77.9", 3, () -> now);
    private final EmulatedAws aws = EmulatedAws.of(kit.system(), cloud);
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
        cloud.advance();
        pass(2);
    }

    @AfterEach
    void close() {
        kit.shutdownTestKit();
    }

    @Test
    void announcesATerminationInTheMetadata() throws Exception {
        complete("etcd-aws-launch", "i-00000001");
        CloudInstance instance = cloud.instances().get(0);
        String metadata = aws.serveMetadata(instance).toCompletableFuture().join();
        String state = metadata + "/latest/meta-data/autoscaling/target-lifecycle-state";
        String token = token(metadata);
        assertEquals("InService", get(state, token).body());
        autoScaling
                .terminateInstanceInAutoScalingGroup(
                        it -> it.instanceId("i-00000001").shouldDecrementDesiredCapacity(true))
                .join();
        assertEquals("Terminated", get(state, token).body());
        assertEquals(2, group().desiredCapacity());
        complete("etcd-aws-terminate", "i-00000001");
        pass(2);
        assertEquals(2, group().instances().size());
    }

    @Test
    void requiresATokenForMetadata() throws Exception {
        String metadata = aws.serveMetadata(cloud.instances().get(1))
                .toCompletableFuture()
                .join();
        String document = metadata + "/latest/dynamic/instance-identity/document";
        assertEquals(401, get(document, "none").statusCode());
        assertEquals(
                404,
                get(metadata + "/latest/meta-data/spot/instance-action", token(metadata))
                        .statusCode());
        assertEquals(200, get(document, token(metadata)).statusCode());
    }

    private AutoScalingGroup group() {
        return autoScaling
                .describeAutoScalingGroups(it -> it.autoScalingGroupNames("a group & more"))
                .join()
                .autoScalingGroups()
                .get(0);
    }

    private void complete(String hook, String instance) {
        autoScaling
                .completeLifecycleAction(it -> it.autoScalingGroupName("a group & more")
                        .lifecycleHookName(hook)
                        .instanceId(instance)
                        .lifecycleActionResult("CONTINUE"))
                .join();
    }

    private static String token(String metadata) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(metadata + "/latest/api/token"))
                .header("X-aws-ec2-metadata-token-ttl-seconds", "60")
                .PUT(BodyPublishers.noBody())
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
    }

    private static HttpResponse<String> get(String url, String token) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .header("X-aws-ec2-metadata-token", token)
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
    }

    private void pass(int seconds) {
        now = now.plus(Duration.ofSeconds(seconds));
        cloud.advance();
    }
}
