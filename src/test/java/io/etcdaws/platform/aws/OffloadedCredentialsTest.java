package io.etcdaws.platform.aws;

import static io.etcdaws.ScriptedServer.text;
import static java.time.temporal.ChronoUnit.SECONDS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.TestProxy;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only available credentials are those of the instance role, from the fake metadata service. */
@Tag("thorough")
class OffloadedCredentialsTest extends HttpFixture {
    private static final String ROLES = "GET /latest/meta-data/iam/security-credentials/";
    private static final String ROLE = """
            {"Code": "Success", "Type": "AWS-HMAC", "AccessKeyId": "ASIA1", "SecretAccessKey": "secret",
             "Token": "token", "LastUpdated": "2026-01-01T00:00:00Z", "Expiration": "2099-01-01T00:00:00Z"}
            """;

    @BeforeEach
    void hideOtherSources() {
        for (String variable : List.of(
                "AWS_ACCESS_KEY_ID",
                "AWS_WEB_IDENTITY_TOKEN_FILE",
                "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
                "AWS_CONTAINER_CREDENTIALS_FULL_URI")) {
            assertTrue(System.getenv(variable) == null, "unset " + variable + "; Maven does that for its tests");
        }
        setProperty("aws.profile", "no-such-profile");
        setProperty("aws.ec2MetadataServiceEndpoint", server.url());
    }

    private OffloadedCredentials credentials() {
        return new OffloadedCredentials(KIT.system(), settings.build());
    }

    private void assertFindsNone(Duration timeout, String... words) {
        settings.set("calls.timeout", timeout);
        var search = credentials().resolveIdentity();
        AwsCallException failure =
                AwsCallException.from("ec2:DescribeInstances", assertFails(search, MissingCredentialsException.class));
        assertEquals(Kind.NO_CREDENTIALS, failure.kind());
        assertTrue(failure.retryable());
        assertSays(failure, words);
    }

    @Test
    void reportsWhatEachSourceSaid() {
        assertFindsNone(
                TestSettings.TIMEOUT,
                "found no AWS credentials: [SystemProperty",
                "InstanceProfileCredentialsProvider(): ",
                "Give the instance a role");
    }

    @Test
    void givesUpInTime() {
        server.otherwise(ScriptedServer.HANG);
        assertFindsNone(SHORT, "longer than 300 ms");
    }

    @Test
    void asksTheConfiguredMetadataService() throws IOException {
        try (ScriptedServer configured = ScriptedServer.ipv6()) {
            configured.on(ROLES, text("etcd")).on(ROLES + "etcd", text(ROLE));
            settings.set("metadata.endpoint", URI.create("http://[::1]:" + configured.port()));
            assertEquals("ASIA1", get(credentials().resolveIdentity()).accessKeyId());
        }
    }

    @Test
    void asksTheMetadataAndTheContainersAgentWithoutJavasProxy() throws IOException {
        try (TestProxy proxy = new TestProxy("127.0.0.1")) {
            setProperty("http.proxyHost", "127.0.0.1");
            setProperty("http.proxyPort", proxy.port());
            // Otherwise Java never uses a proxy for loopback addresses.
            setProperty("http.nonProxyHosts", "");
            server.on(ROLES, text("etcd"))
                    .on(ROLES + "etcd", text(ROLE))
                    .on("GET /pod", text(ROLE.replace("ASIA1", "ASIA2")));
            assertEquals("ASIA1", get(credentials().resolveIdentity()).accessKeyId());
            setProperty("aws.containerCredentialsFullUri", server.url() + "/pod");
            assertEquals("ASIA2", get(credentials().resolveIdentity()).accessKeyId());
            assertEquals(List.of(), proxy.asked());
        }
    }

    @Test
    void readsTheCredentialsThatAnAgentHasRenewedInTheFile(@TempDir Path directory) throws IOException {
        String profile = "[agent]\naws_access_key_id = ASIA1\naws_secret_access_key = secret\n";
        Path file = Files.writeString(directory.resolve("credentials"), profile);
        setProperty("aws.sharedCredentialsFile", file);
        setProperty("aws.profile", "agent");
        OffloadedCredentials credentials = credentials();
        assertEquals("ASIA1", get(credentials.resolveIdentity()).accessKeyId());

        Files.writeString(file, profile.replace("ASIA1", "ASIA2"));
        assertEquals("ASIA2", get(credentials.resolveIdentity()).accessKeyId());
    }

    /** The credentials of an instance role expire after hours, but periodic mode runs for days. */
    @Test
    void findsTheCredentialsOfTheInstanceRoleAndRenewsThemBeforeTheyExpire() {
        server.on(ROLES, text("etcd")).on(ROLES + "etcd", _ -> {
            Instant end = Instant.now().plusSeconds(4).truncatedTo(SECONDS);
            return text(ROLE.replace("2099-01-01T00:00:00Z", end.toString()));
        });
        OffloadedCredentials credentials = credentials();
        assertEquals("ASIA1", get(credentials.resolveIdentity()).accessKeyId());

        server.on(ROLES + "etcd", text(ROLE.replace("ASIA1", "ASIA2")));
        await().until(() -> get(credentials.resolveIdentity()).accessKeyId().equals("ASIA2"));
        assertEquals(2, Collections.frequency(server.asked(), ROLES + "etcd"));
    }
}
