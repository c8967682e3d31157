package io.etcdaws.backup.store;

import static io.etcdaws.ScriptedServer.text;
import static io.etcdaws.ScriptedServer.xml;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.platform.config.CommandLineOverrides;
import io.etcdaws.platform.config.Settings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stores with their own key or their own limits, and a key that becomes invalid. */
@Tag("thorough")
class OtherStoresTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final String ROLES = "GET /latest/meta-data/iam/security-credentials/";

    @AutoClose
    private final ScriptedServer metadata = ScriptedServer.start().on(ROLES, text("etcd"));

    @AutoClose
    private final ScriptedServer bucket = ScriptedServer.start();

    @TempDir
    Path directory;

    @BeforeEach
    void offerCredentials() throws IOException {
        giveRole("ROLE");
        Path file = Files.writeString(
                directory.resolve("credentials"),
                "[store]\naws_access_key_id = STORE\naws_secret_access_key = secret\n");
        System.setProperty("aws.sharedCredentialsFile", file.toString());
        System.setProperty("aws.ec2MetadataServiceEndpoint", metadata.url().toString());
    }

    @AfterEach
    void clearProperties() {
        System.clearProperty("aws.sharedCredentialsFile");
        System.clearProperty("aws.ec2MetadataServiceEndpoint");
    }

    private void giveRole(String key) {
        metadata.on(ROLES + "etcd", text("""
                {"AccessKeyId": "%s", "SecretAccessKey": "secret", "Token": "token", "Expiration": "2099-01-01T00:00:00Z"}
                """.formatted(key)));
    }

    private void acceptOnly(String key, int status, String code) {
        bucket.otherwise(
                request -> request.header("Authorization").orElseThrow().contains("Credential=" + key + "/")
                        ? xml(200, "<ListBucketResult><Contents><Key>a</Key></Contents></ListBucketResult>")
                        : xml(status, "<Error><Code>" + code + "</Code></Error>"));
    }

    private SnapshotStore open(String profile) {
        return open(
                Map.of("ETCD_AWS_SNAPSHOT_ENDPOINT", bucket.url().toString(), "ETCD_AWS_SNAPSHOT_PROFILE", profile));
    }

    private static SnapshotStore open(Map<String, String> environment) {
        Settings settings =
                Settings.load(CommandLineOverrides.observing(Optional.empty(), Optional.empty()), environment);
        return SnapshotStoreFactory.open(URI.create("s3://bucket"), settings, "us-east-1", KIT.system());
    }

    private static void assertSays(String words, Executable call) {
        String said = String.valueOf(assertThrows(IOException.class, call).getMessage());
        assertTrue(said.contains(words), said);
    }

    @Test
    void aStoreWithItsOwnKeyNeedsItsProfile() throws IOException {
        acceptOnly("STORE", 403, "InvalidAccessKeyId");
        try (SnapshotStore with = open("store");
                SnapshotStore without = open("")) {
            assertEquals(List.of("a"), with.list(""));
            assertSays("snapshot.profile must name", () -> without.list(""));
        }
    }

    @Test
    void aMissingProfileIsNamedAndTheRoleIsNotUsedInstead() {
        try (SnapshotStore store = open("mistyped")) {
            assertSays("found no credentials in the profile 'mistyped'", () -> store.list(""));
            assertEquals(List.of(), bucket.asked());
        }
    }

    @ParameterizedTest
    @CsvSource({"403, InvalidAccessKeyId", "400, InvalidToken", "400, ExpiredToken"})
    void aRequestWithAnInvalidKeyIsRepeatedWithTheNewRole(int status, String code) throws IOException {
        try (SnapshotStore store = open("")) {
            acceptOnly("ROLE", status, code);
            store.list("");
            giveRole("NEW");
            acceptOnly("NEW", status, code);

            assertEquals(List.of("a"), store.list(""));
            assertEquals(3, bucket.requests().size());
        }
    }

    @Test
    void theRequestAfterADenialUsesTheNewRole() throws IOException {
        acceptOnly("NEW", 403, "AccessDenied");
        try (SnapshotStore store = open("")) {
            assertSays("was denied", () -> store.list(""));
            giveRole("NEW");

            assertEquals(List.of("a"), store.list(""));
        }
    }

    @Test
    void aDenialDoesNotCostTheOldKeyWhileTheMetadataFails() throws IOException {
        acceptOnly("NONE", 403, "AccessDenied");
        try (SnapshotStore store = open("")) {
            assertSays("was denied", () -> store.list(""));
            metadata.on(ROLES, text(404, ""));
            acceptOnly("ROLE", 403, "AccessDenied");

            assertEquals(List.of("a"), store.list(""));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void namesTheSizeThatAProxyMustAccept(boolean isHttpProxy) {
        bucket.otherwise(ScriptedServer.http(413, "text/html", "<html><hr>Request Entity Too Large</html>"));
        try (SnapshotStore store = isHttpProxy
                ? open(Map.of(
                        "ETCD_AWS_SNAPSHOT_ENDPOINT",
                        "http://store.test",
                        "HTTP_PROXY",
                        bucket.url().toString()))
                : open("")) {
            assertSays("must accept requests of 6 MiB", () -> store.writeText("a", "data"));
        }
    }

    /** Linux refuses a hard link to a directory with the same error as on such a share. */
    @Test
    void saysThatAShareMustSupportHardLinks() throws IOException {
        Path share = directory.resolve("share");
        try (SnapshotStore.Upload upload = new DirectoryStore(share).create("a");
                Stream<Path> files = Files.list(share)) {
            Path unfinished = files.findFirst().orElseThrow();
            Files.delete(unfinished);
            Files.createDirectory(unfinished);

            assertSays("Operation not permitted. The file system must support hard links", upload::commit);
        }
    }
}
