package io.etcdaws.node.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.startup.wiring.CommandLines;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** cloudformation/tests/test_policies.py compares the policies with those of the templates and of the releases. */
class IamPolicyCommandTest {
    private final CommandLines commandLines = new CommandLines();

    /** The values of a key in all statements. */
    private List<String> each(String key, String arguments) {
        assertEquals(ExitCode.DONE, commandLines.run("iam-policy " + arguments), commandLines.errors());
        return commandLines.json().getAsJsonObject().getAsJsonArray("Statement").asList().stream()
                .map(statement -> statement.getAsJsonObject().get(key).getAsString())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "'', SeeTheGroup SeeTheHooks CompleteHooks SeeLeftVolumes KeepTheVolume TagTheGroup",
        "--without tag, SeeTheGroup SeeTheHooks CompleteHooks SeeLeftVolumes KeepTheVolume",
        "--without hooks member --output json, SeeTheGroup TagTheGroup",
        "--without hooks --without tag, SeeTheGroup",
        "once, SeeTheGroup TagTheGroup",
        "once --without tag, SeeTheGroup",
        "metrics, SendMetrics",
        "--group plan audit, SendAuditLines SendFailuresAndCopies",
        "snapshots --bucket b --kms-key arn:aws:kms:us-east-1:123456789012:key/c, ListSnapshots KeepSnapshots EncryptSnapshots DecryptSnapshots"
    })
    void eachTaskGetsOnlyItsStatements(String arguments, String sids) {
        assertEquals(sids, String.join(" ", each("Sid", arguments)));
    }

    @Test
    void aNameStaysTextInThePolicy() {
        assertEquals(
                List.of("arn:aws-cn:cloudformation:cn-north-1:1:stack/a\", \"*\\/*"),
                each("Resource", "install --partition aws-cn --region cn-north-1 --account 1 --group 'a\", \"*\\'"));
    }

    @Test
    void anyKeyDecryptsOnlyTheFilesOfTheLocationWhoseNameStaysText() {
        assertEquals(ExitCode.DONE, commandLines.run("iam-policy snapshots --bucket 'b/a\"'"));
        assertEquals(
                """
                {"StringLike":{"kms:ViaService":"s3.*","kms:EncryptionContext:aws:s3:arn":["arn:aws:s3:::b","arn:aws:s3:::b/a\\"/*"]}}""",
                commandLines
                        .json()
                        .getAsJsonObject()
                        .getAsJsonArray("Statement")
                        .get(2)
                        .getAsJsonObject()
                        .get("Condition")
                        .toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"b/etcd", "b/etcd/", "s3://b/etcd"})
    void eachSpellingOfALocationGivesTheSameResources(String location) {
        assertEquals(
                List.of("arn:aws:s3:::b", "arn:aws:s3:::b/etcd/*", "arn:aws:kms:*:*:key/*"),
                each("Resource", "snapshots --bucket " + location));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nonsense",
                "snapshots",
                "--without",
                "--without all",
                "--group",
                "snapshots --bucket b --kms-key arn:aws:kms:us-east-1:123456789012:alias/c",
                "member --kms-key arn:aws:kms:us-east-1:123456789012:key/c"
            })
    void wrongUsagePrintsNoPolicy(String arguments) {
        assertEquals(2, commandLines.run("iam-policy " + arguments).code());
        assertEquals("", commandLines.results());
    }
}
