package io.etcdaws.node.certificates.commands;

import static io.etcdaws.node.certificates.TestNode.released;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.ScriptedServer;
import io.etcdaws.node.rules.certificates.CertificateAuthority;
import io.etcdaws.node.rules.certificates.PkiFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads and writes sources in an AWS that is eventually consistent. The errors are those of the API references. */
@Tag("thorough")
class StaleAnswersTest {
    private static final String SECRET = "secretsmanager:etcd/authority";
    private static final ScriptedServer.Answer MISSING = error("ResourceNotFoundException");

    private final ScriptedServer aws = ScriptedServer.start().otherwise(this::answer);
    private final NodeCommands commands;

    /** The next answers to each action, before the true ones. */
    private final Map<String, Queue<ScriptedServer.Answer>> script = new ConcurrentHashMap<>();

    /** The values of the secret by their versions. The last one is current. */
    private final Map<String, String> versions = Collections.synchronizedMap(new LinkedHashMap<>());

    StaleAnswersTest(@TempDir Path root) throws IOException {
        commands = new NodeCommands(root);
        commands.setUp("--tls-authority", SECRET);
        commands.lines.environment.putAll(Map.of(
                "AWS_ENDPOINT_URL", aws.url().toString(),
                "ETCD_AWS_METADATA_ENDPOINT", aws.url().toString(),
                "AWS_REGION", "us-east-1"));
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
        System.setProperty("aws.endpointUrl", aws.url().toString());
    }

    @AfterEach
    void stop() {
        aws.close();
        List.of("aws.accessKeyId", "aws.secretAccessKey", "aws.endpointUrl").forEach(System::clearProperty);
        assertEquals(List.of(), script.values().stream().flatMap(Queue::stream).toList(), "unused answers");
    }

    private static ScriptedServer.Answer json(int status, Map<String, ?> body) {
        return ScriptedServer.http(
                status, "application/x-amz-json-1.1", new Gson().toJson(body), "x-amzn-RequestId: 1");
    }

    private static ScriptedServer.Answer error(String code) {
        return json(400, Map.of("__type", code, "Message", "scripted"));
    }

    private void script(String action, int times, ScriptedServer.Answer answer) {
        script.computeIfAbsent(action, _ -> new ConcurrentLinkedQueue<>()).addAll(Collections.nCopies(times, answer));
    }

    private ScriptedServer.Answer answer(ScriptedServer.Request request) {
        String action = request.header("X-Amz-Target").orElse(request.method()).replaceFirst(".*\\.", "");
        ScriptedServer.Answer scripted =
                script.getOrDefault(action, new ArrayDeque<>()).poll();
        if (scripted != null) {
            return scripted;
        }
        if (action.equals("PutSecretValue")) {
            JsonObject put = JsonParser.parseString(request.body()).getAsJsonObject();
            String value = put.get("SecretString").getAsString();
            String kept = versions.computeIfAbsent(put.get("ClientRequestToken").getAsString(), _ -> value);
            return kept.equals(value) ? json(200, Map.of()) : error("ResourceExistsException");
        }
        return versions.entrySet().stream()
                .reduce((_, later) -> later)
                .map(current -> json(200, Map.of("VersionId", current.getKey(), "SecretString", current.getValue())))
                .orElse(MISSING);
    }

    private void assertNodeTrustsTheOnlyVersion() throws IOException {
        assertEquals(
                List.of(commands.node.read(PkiFile.CA.path())),
                versions.values().stream()
                        .map(it -> CertificateAuthority.parse(it).members().trusted())
                        .toList());
    }

    @Test
    void theFirstNodeWaitsForANewSecretANewPermissionAndItsOwnWrite() throws IOException {
        script("PutSecretValue", 1, MISSING);
        script("PutSecretValue", 1, error("AccessDeniedException"));
        script("GetSecretValue", 12, MISSING);
        commands.run("renew");
        assertNodeTrustsTheOnlyVersion();
    }

    @Test
    void aDryRunWritesNoSecret() throws IOException {
        assertTrue(commands.plan("renew").contains("create an authority in " + SECRET));
        assertEquals(Map.of(), versions);
    }

    @Test
    void staleAnswersDoNotReplaceAnAuthority() throws IOException {
        versions.put("by hand", released("fb450a68", "authority.pem"));
        script("GetSecretValue", 2, MISSING);
        commands.run("renew");
        assertNodeTrustsTheOnlyVersion();
    }

    @Test
    void aNodeOfFb450a68ThatHasWrittenFirstWins() throws IOException {
        versions.put(
                "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
                released("fb450a68", "authority.pem"));
        script("GetSecretValue", 3, MISSING);
        commands.run("renew");
        assertNodeTrustsTheOnlyVersion();
    }

    @Test
    void aSecretThatIsDeniedOrBinaryIsNotFilled() {
        script("GetSecretValue", 3, error("AccessDeniedException"));
        commands.assertFails("renew", "cannot read " + SECRET + "; nothing was changed: secretsmanager:GetSecretValue");
        script("GetSecretValue", 3, json(200, Map.of("VersionId", "1", "SecretBinary", "AA==")));
        commands.assertFails("renew", "its value is binary");
        assertEquals(Map.of(), versions);
    }

    @Test
    void aSecretThatDoesNotExistFailsInTheEnd() {
        script("PutSecretValue", 6, MISSING);
        commands.assertFails(
                "renew",
                "cannot write " + SECRET + ": secretsmanager:PutSecretValue failed (HTTP 400, ResourceNotFound");
    }

    @Test
    @Tag("slow")
    void aNewParameterAndANewPermissionForS3AreTriedAgain() throws IOException {
        String single = released("eee2aa00", "authority.pem");
        script("GetParameter", 1, error("ParameterNotFound"));
        script("GetParameter", 1, json(200, Map.of("Parameter", Map.of("Value", single))));
        assertEquals("1\n", commands.run("check --authority ssm:etcd/authority"));
        assertEquals(
                "POST / {\"Name\":\"/etcd/authority\",\"WithDecryption\":true}",
                aws.asked().getFirst());

        script("GET", 1, ScriptedServer.xml(403, "<Error><Code>AccessDenied</Code></Error>"));
        script("GET", 1, ScriptedServer.http(200, "text/plain", single, "x-amz-request-id: 1", "ETag: \"1\""));
        assertEquals("1\n", commands.run("check --authority s3://keys/authority"));
    }
}
