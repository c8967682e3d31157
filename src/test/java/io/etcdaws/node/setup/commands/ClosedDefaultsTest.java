package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.read.ReadResult;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.rules.setup.MetadataGuard;
import io.etcdaws.node.setup.FakeHost;
import io.etcdaws.platform.aws.AwsCallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new cluster is closed, and each replacement gets what its cluster began with. */
class ClosedDefaultsTest extends FreshMachineTest {
    private static final String CLOSED = "etcd-aws:founders:closed";
    private static final String BUCKET = " --set ETCD_AWS_SNAPSHOT_LOCATION=s3://bucket/etcd";
    private static final String SETTINGS = "/etc/etcd-aws/etcd-aws.env";

    private SurveyedGroup group;

    @BeforeEach
    void beginWithoutCluster() {
        group = setup.group;
        group.tag = Optional.empty();
    }

    private String roleUsers() throws IOException {
        return host.machine
                .read(MetadataGuard.FILE)
                .orElse("")
                .replace("METADATA_USERS=", "")
                .strip();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            new    | --no-tls                                  | root,etcd   | true
            new    | --no-tls --role once                      | root,etcd   | true
            new    | --tls-authority /ca                       | root,etcd   | true
            new    | --no-tls --set METADATA_USERS=            | ''          | false
            new    | --no-tls --set METADATA_USERS=root,1000   | root,1000   | false
            new    | --role proxy --group etcd --forwarder none | ''         | false
            closed | ''                                        | root,etcd   | true
            closed | --set METADATA_USERS=                     | ''          | true
            older  | ''                                        | ''          | false
            older  | --tls-authority /ca                       | ''          | false
            unread | --no-tls                                  | root,etcd   | false
            """)
    void theRoleIsClosedUnlessTheOperatorOrAnOlderClusterSaysOtherwise(
            String cluster, String options, String users, boolean isTagged) throws IOException {
        switch (cluster) {
            case "closed" -> group.tags.put(CLOSED, "metadata");
            case "unread" -> group.failures.add(AwsCallException.of(AwsCallException.Kind.DENIED, "it was denied"));
            default -> {}
        }
        group.tag = SurveyedGroup.TAG.filter(_ -> !cluster.equals("new"));

        setup.succeeds(options);
        assertEquals(users, roleUsers());
        assertEquals(isTagged, group.tags.containsKey(CLOSED));

        group.tags.put(CLOSED, "metadata");
        setup.succeeds("--again --ec2-clock");
        assertEquals(users, roleUsers());
        setup.succeeds(options);
        assertEquals(users, roleUsers());
    }

    @Test
    void aLaterRunKeepsTheUsersThatItDoesNotMention() throws IOException {
        setup.succeeds("--no-tls");
        setup.succeeds("--again --set METADATA_USERS=root,etcd,1000");

        setup.succeeds("--no-tls");
        assertEquals("root,etcd,1000", roleUsers());

        setup.succeeds("--no-tls --set METADATA_USERS=");
        assertEquals("", roleUsers());
    }

    @Test
    void theBucketOfAnImageIsCheckedWhenItBeginsACluster() throws IOException {
        group.bucket = new ReadResult.Known<>("its files get no KMS key");
        setup.succeeds("--no-tls --no-start" + BUCKET);

        setup.refuses("--no-tls" + BUCKET, 1, "each role with ReadOnlyAccess");

        group.tag = SurveyedGroup.TAG;
        setup.succeeds("--no-tls" + BUCKET);
    }

    @Test
    void aNewClusterFetchesItsEtcdOnce() throws IOException {
        setup.succeeds("--no-tls " + host.release("/etcd.tar.gz", FakeHost.program("amd", "etcd")));

        assertEquals("root,etcd", roleUsers());
        assertEquals(1, host.calls("fetch /etcd.tar.gz").size());
    }

    @Test
    void aDryRunShowsTheGuardAndTagsNothing() {
        setup.succeeds("--no-tls --dry-run");

        assertTrue(setup.lines.results().contains(MetadataGuard.UNIT), setup.lines.results());
        assertEquals(Map.of(), group.tags);
    }

    @Test
    void aNewClusterIsRefusedWithAnOpenBucketUntilTheOperatorChooses() throws IOException {
        group.bucket = new ReadResult.Known<>("its files get no KMS key");

        setup.refuses(
                "--no-tls" + BUCKET, 1, "each role with ReadOnlyAccess could read the backup in s3://bucket/etcd");
        assertTrue(
                setup.lines.results().matches("(?s).*ENCRYPTION=KEY_ARN.*ENCRYPTION=AES256.*"), setup.lines.results());
        assertEquals(Map.of(), group.tags);
        setup.succeeds("--no-tls --set ETCD_AWS_SNAPSHOT_ENCRYPTION=AES256" + BUCKET);
    }

    @Test
    void aReplacementKeepsItsOpenBucketAndOnlyAnotherOneIsRefused() throws IOException {
        group.tag = SurveyedGroup.TAG;
        group.bucket = new ReadResult.Known<>("its files get no KMS key");

        setup.succeeds(BUCKET);
        setup.succeeds("--again --ec2-clock");
        setup.succeeds(BUCKET);
        setup.refuses("--again" + BUCKET + "-2", 1, "could read the backup");
        group.bucket = new ReadResult.Absent<>();
        setup.succeeds("--again" + BUCKET + "-2");
    }

    @Test
    void aGroupThatCannotBeReadExcusesNoOpenBucket() throws IOException {
        group.bucket = new ReadResult.Known<>("its files get no KMS key");
        AwsCallException denied = AwsCallException.of(AwsCallException.Kind.DENIED, "it was denied");
        group.failures.add(denied);
        setup.refuses("--no-tls" + BUCKET, 1, "each role with ReadOnlyAccess");

        host.write("/proc/self/cgroup", "0::/system.slice/cloud-final.service\n");
        group.tag = SurveyedGroup.TAG;
        group.failures.addAll(Collections.nCopies(100, denied));
        assertEquals(2, setup.succeeds("--no-tls" + BUCKET).split("it was denied. Waiting, because", -1).length);
    }

    @Test
    void theUserDataOutwaitsAnOutageButNoLastingDenial() throws IOException {
        group.bucket = new ReadResult.Known<>("its files get no KMS key");
        group.tag = SurveyedGroup.TAG;
        host.write("/proc/self/cgroup", "0::/system.slice/cloud-final.service\n");

        group.failures.addAll(
                Collections.nCopies(300, AwsCallException.of(AwsCallException.Kind.DENIED, "it was denied")));
        setup.fails("--no-tls" + BUCKET, 1, "each role with ReadOnlyAccess");

        group.failures.clear();
        group.failures.addAll(Collections.nCopies(
                300, new AwsCallException(AwsCallException.Kind.UNREACHABLE, "no answer", true, null)));
        setup.succeeds("--no-tls" + BUCKET);
    }

    @Test
    void aBucketThatTakesNoFileProvesNothing() throws IOException {
        group.bucket = null;

        setup.refuses("--no-tls" + BUCKET, 1, "cannot tell which roles could read the backup");
        setup.succeeds("--no-tls --set ETCD_AWS_SNAPSHOT_LOCATION=/mnt/backup");
    }

    private String modeOf(String file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(host.machine.path(file)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HTTPS_PROXY=http://me:secret@proxy:3128                  | rw-r-----
            AWS_SECRET_ACCESS_KEY=secret                             | rw-r-----
            JVM_OPTIONS=-Djavax.net.ssl.trustStorePassword=secret    | rw-r-----
            HTTPS_PROXY=http://proxy:3128                            | rw-r--r--
            ETCD_AWS_ETCD_CLUSTER_TOKEN=name                         | rw-r--r--
            """)
    void noOtherUserReadsAPassword(String setting, String mode) throws IOException {
        setup.succeeds("--no-tls --set " + setting);
        setup.succeeds("--again --ec2-clock");

        assertEquals(mode, modeOf(SETTINGS));
        assertEquals("rw-------", modeOf(StoredSetupOptions.FILE));
    }

    @Test
    void settingsThatAnEarlierReleaseLeftOpenStayOpenUntilTheyGetANewPassword() throws IOException {
        setup.succeeds("--no-tls --set HTTPS_PROXY=http://me:old@proxy:3128");
        Files.setPosixFilePermissions(host.machine.path(SETTINGS), PosixFilePermissions.fromString("rw-r--r--"));

        setup.succeeds("--again --ec2-clock");
        assertEquals("rw-r--r--", modeOf(SETTINGS));
        setup.succeeds("--again --set HTTPS_PROXY=http://me:new@proxy:3128");
        assertEquals("rw-r-----", modeOf(SETTINGS));
    }
}
