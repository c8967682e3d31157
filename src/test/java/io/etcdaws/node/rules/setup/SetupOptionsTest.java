package io.etcdaws.node.rules.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.os.ShellWordSplitter;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SetupOptionsTest {
    static SetupOptions options(String line) {
        return new SetupOptions(ShellWordSplitter.split(line), "/root", ShellWordSplitter::split);
    }

    @Test
    void laterOptionsOverrideEarlierOnesAndAnEmptyValueRemovesOne() {
        SetupOptions options = options("--metrics --group a --set A=1 --set B=2 --set C=3 --set A=4 --set B= --group ''"
                + " --tls-authority ca.pem --tls-name x --tls-name x --no-start --restart-etcd 5m");

        assertEquals(
                "--role member --data-device none --tls-authority /root/ca.pem --tls-name x --set C=3 --set A=4 --metrics",
                String.join(" ", options.toStore(Optional.empty())));
    }

    @Test
    void settingsGoToTheProgramThatReadsThemAndOverrideEarlierOptions() {
        SetupOptions options =
                options("--etcd-set ETCD_A=1 --settings ' ETCD_AWS_B=a,b=c  ETCD_A=2 JVM_OPTIONS=\"-c $d\"'");

        assertEquals(
                "--set|ETCD_AWS_B=a,b=c|--set|JVM_OPTIONS=-c $d|--etcd-set|ETCD_A=2",
                String.join("|", options.toStore(Optional.empty())).split("none\\|", 2)[1]);
    }

    @Test
    void anotherEtcdDoesNotKeepTheChecksumOfTheLastOne() {
        assertEquals(
                Optional.empty(),
                options("--etcd 3.5.16 --etcd-sha256 ab --etcd 3.6.17").etcdChecksum());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --nonsense                                                  | unknown option: --nonsense
            --group                                                     | --group requires a value
            --role leader                                               | --role must be member, once or proxy, not leader
            --role proxy                                                | --role proxy requires --group
            --etcd etcd.tar.gz                                          | --etcd requires a version, or
            --restart-etcd 5                                            | requires a limit such as 5m
            --set a=b                                                   | --set requires KEY=VALUE, not a=***
            --etcd-set NAME=b                                           | --etcd-set requires ETCD_KEY=VALUE
            --signal stack                                              | --signal must be STACK/RESOURCE
            --role proxy --group g --tls-authority /a --tls-client /b   | only members may read
            --tls-client /b                                             | --tls-client requires --tls-authority
            --tls-authority /a --tls-client /a                          | must be different
            --tls-authority http://a/b                                  | --tls-authority requires a file
            --tls-authority /a --tls-client s3://a/b                    | --tls-client requires the full path
            --tls-name a.example                                        | --tls-name requires --tls-authority
            --tls-authority /a --tls-name 10.0.0.1                      | must be a DNS name
            --tls-authority /a --tls-name a,IP:10.0.0.1                 | must be a DNS name
            """)
    void aMistakeIsNamed(String line, String message) {
        String found = SetupOptionsValidator.first(options(line)).orElseThrow();
        assertTrue(found.contains(message), found);
    }

    @Test
    void aValueWithALineBreakIsRefused() {
        for (String option : List.of("--set", "--etcd-set", "--group", "--cluster-token")) {
            SetupOptions options =
                    new SetupOptions(List.of(option, "ETCD_A=b\nLD_PRELOAD=c"), "/", ShellWordSplitter::split);
            assertEquals(
                    Optional.of("the value of " + option + " must be one line"), SetupOptionsValidator.first(options));
        }
    }

    @Test
    void onlyASingleAuthorityIsForProxiesAndOnlySeparateOnesPublishAClient() {
        SetupOptions proxy = options("--role proxy --group g --tls-authority /a");
        SetupOptions publisher = options("--tls-authority /a --tls-client /b");

        assertEquals(Optional.empty(), SetupOptionsValidator.with(TlsMode.SINGLE_AUTHORITY, proxy));
        assertTrue(
                SetupOptionsValidator.with(TlsMode.SEPARATE_AUTHORITIES, proxy).isPresent());
        assertEquals(Optional.empty(), SetupOptionsValidator.with(TlsMode.SEPARATE_AUTHORITIES, publisher));
        assertTrue(
                SetupOptionsValidator.with(TlsMode.SINGLE_AUTHORITY, publisher).isPresent());
    }

    @ParameterizedTest
    @CsvSource({
        "--role, Once, once",
        "--etcd, v3.6.17, 3.6.17",
        "--etcd, S3://b/E.tgz, s3://b/E.tgz",
        "--etcd-sha256, AB, ab",
        "--tls-authority, HTTPS://h/A, https://h/A",
        "--tls-client, SecretsManager:A, secretsmanager:A"
    })
    void aValueIsStoredInItsUsualSpelling(String name, String typed, String stored) {
        assertEquals(Optional.of(stored), options(name + " " + typed).value(name));
    }

    @ParameterizedTest
    @CsvSource({
        "8GiB, 8589934592",
        "8Gi, 8589934592",
        "1.5 mib, 1572864",
        "512B, 512",
        "4096, 4096",
        "-1, -1",
        "0x10, 0x10"
    })
    void etcdGetsASizeInBytes(String typed, String bytes) {
        SetupOptions options =
                options("--etcd-set ETCD_MAX_REQUEST_BYTES=wrong --etcd-set 'ETCD_MAX_REQUEST_BYTES=" + typed + "'");

        assertEquals(Optional.empty(), SetupOptionsValidator.first(options));
        assertEquals(bytes, options.etcdSettings().get("ETCD_MAX_REQUEST_BYTES"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"8GB", "8G", "8,000", "8e9", "8GiB1", "9999999999TiB"})
    void anUnclearSizeIsRefusedBeforeEtcdGetsIt(String typed) {
        assertTrue(SetupOptionsValidator.first(options("--etcd-set ETCD_QUOTA_BACKEND_BYTES=" + typed))
                .orElseThrow()
                .endsWith("GiB, not " + typed));
    }
}
