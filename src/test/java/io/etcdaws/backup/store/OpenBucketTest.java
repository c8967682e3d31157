package io.etcdaws.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.ScriptedServer;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.S3Encryption;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The answers follow S3's API reference for CreateMultipartUpload and GetBucketEncryption. */
@Tag("thorough")
class OpenBucketTest {
    private static final String KEY = "arn:aws:kms:us-east-1:123456789012:key/own";
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final List<String> CREDENTIALS = List.of("aws.accessKeyId", "aws.secretAccessKey");

    @BeforeAll
    static void setCredentials() {
        CREDENTIALS.forEach(name -> System.setProperty(name, "test"));
    }

    @AfterAll
    static void cleanUp() {
        CREDENTIALS.forEach(System::clearProperty);
        System.clearProperty("aws.endpointUrlS3");
        KIT.shutdownTestKit();
    }

    private static ScriptedServer.Answer answer(ScriptedServer.Request request, String algorithm, String defaultKey) {
        if (request.target().contains("encryption")) {
            return defaultKey.equals("denied")
                    ? ScriptedServer.xml(403, "<Error><Code>AccessDenied</Code></Error>")
                    : ScriptedServer.xml(
                            200,
                            "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"
                                    + (defaultKey.isEmpty()
                                            ? ""
                                            : "<KMSMasterKeyID>" + defaultKey + "</KMSMasterKeyID>")
                                    + "</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>");
        }
        String upload = "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>";
        return algorithm.isEmpty()
                ? ScriptedServer.xml(200, upload)
                : ScriptedServer.http(200, "text/xml", upload, "x-amz-server-side-encryption: " + algorithm);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | AES256       | ''                                            | ''      | Known
            true  | aws:kms      | ''                                            | ''      | Known
            true  | aws:kms      | arn:aws:kms:us-east-1:123456789012:alias/aws/s3 | ''    | Known
            true  | aws:kms      | KEY                                           | aws:kms | Known
            true  | aws:kms      | KEY                                           | ''      | Absent
            true  | aws:kms:dsse | KEY                                           | ''      | Absent
            true  | aws:kms      | ''                                            | KEY     | Absent
            true  | aws:kms      | denied                                        | ''      | Unreadable
            true  | ''           | ''                                            | ''      | Absent
            false | AES256       | ''                                            | ''      | Absent
            """)
    void onlyAKeyOfTheCustomerClosesABucketOfAws(
            boolean isAws, String algorithm, String defaultKey, String setting, String result) throws IOException {
        try (ScriptedServer server =
                ScriptedServer.start().otherwise(it -> answer(it, algorithm, defaultKey.replace("KEY", KEY)))) {
            System.setProperty("aws.endpointUrlS3", server.url().toString());
            try (SnapshotStore store = new S3Store(
                    KIT.system(),
                    Defaults.AWS.build(),
                    URI.create("s3://bucket"),
                    "us-east-1",
                    Optional.of(server.url()).filter(_ -> !isAws),
                    S3Encryption.parse(setting.replace("KEY", KEY)),
                    DownloadResources.small())) {
                assertEquals(result, store.whyOpen().getClass().getSimpleName());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "https://s3.eu-west-1.amazonaws.com, false",
        "https://bucket.vpce-1a2b.s3.us-east-1.vpce.amazonaws.com, false",
        "https://s3.cn-north-1.amazonaws.com.cn, false",
        "https://amazonaws.com.example.org, true",
        "http://127.0.0.1:9000, true"
    })
    void anEndpointOfAwsIsJudged(URI endpoint, boolean isOutside) {
        assertEquals(isOutside, S3BucketClient.isOutsideAws(endpoint));
    }
}
