package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ForDeployCommandTest {
    /** Lines of etcd 3.6. test_settings_check.py reads the real programs. */
    private static final String HELP = """
            Member:
              --snapshot-count '10000'
              --heartbeat-interval '100'
              --election-timeout '1000'
              --grpc-keepalive-interval '2h'
              --feature-gates ''
              --pre-vote 'true'
              --auto-compaction-retention '0'
              --log-level 'info'
              --compaction-batch-limit 1000
              --memory-mlock
            """;

    private final CommandLines lines = new CommandLines();

    @TempDir
    Path directory;

    private ExitCode check(String settings, String help) throws IOException {
        Path etcd = Files.writeString(directory.resolve("etcd"), help);
        return lines.run("setup for-deploy --etcd-program " + etcd + " --settings '" + settings + "'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ETCD_AWS_CHANGES_RETENTION=72h ETCD_AWS_CHANGES_INTERVAL=1s JVM_OPTIONS=\"-Xmx96m -Xss1m\"",
                "ETCD_AWS_ETCD_USERNAME=root ETCD_AWS_ETCD_PASSWORD_FILE=/only/on/a/node AWS_CA_BUNDLE=/only/on/a/node",
                "GOGC=50 GOMEMLIMIT=2GiB ETCD_AUTO_COMPACTION_RETENTION=24h",
                "ETCD_HEARTBEAT_INTERVAL=500 ETCD_ELECTION_TIMEOUT=2500 ETCD_AUTO_COMPACTION_RETENTION=5m",
                "ETCD_FEATURE_GATES=A=true,B=false ETCD_MEMORY_MLOCK=true ETCD_UNSUPPORTED_ARCH=arm64"
            })
    void acceptsRightSettings(String settings) throws IOException {
        assertEquals(ExitCode.DONE, check(settings, HELP), lines::errors);
        assertEquals("", lines.results().strip());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            changes.retention=72h                    | Write ETCD_AWS_CHANGES_RETENTION
            gogc=50                                  | Write GOGC
            https_proxy=http://proxy                 | Write HTTPS_PROXY
            ETCD_AUTO_COMPACTION_RETENTION=1d        | a duration in s, m or h, such as 24h
            ETCD_CHANGES_RETENTION=72h               | did you mean ETCD_AWS_CHANGES_RETENTION?
            ETCD_AWS_CHANGES_RETENSION=72h           | did you mean ETCD_AWS_CHANGES_RETENTION?
            ETCD_AWS_NONSENSE_FILE=/a                | unknown environment variable
            ETCD_AWS_CHANGES_INTERVAL=500ms          | a second or more
            ETCD_AWS_MEMBERSHIP_LEARNER_TIMEOUT=soon | learner-timeout
            ETCD_AWS_AWS_SCAN_MAX_AGE=1m             | shorter than membership.confirm-after
            ETCD_AWS_MANAGEMENT_ADDRESS=off          | must be 127.0.0.1:2378 or 0.0.0.0:2378
            ETCD_AWS_MANAGEMENT_ADDRESS=127.0.0.1:90 | must be 127.0.0.1:2378 or 0.0.0.0:2378
            ETCD_LISTEN_METRICS_URLS=http://[::]:9   | must be http://0.0.0.0:2381
            ETCD_AWS_CHANGES_RETENTION=3 days        | must be NAME=VALUE
            JVM_OPTIONS="-a                          | a quote is not closed
            ETCD_FEATURE_GATES=a,ETCD_PRE_VOTE=true  | includes the next setting
            ETCD_FORCE_NEW_CLUSTER=true              | is managed by etcd-aws
            ETCD_DATA_DIR=/data                      | is managed by etcd-aws
            ETCD_AWS_ETCD_PEER_PORT=1                | is managed by etcd-aws
            ETCD_AWS_GROUP_NAME=other                | is managed by etcd-aws
            ETCD_PEER_CERT_FILE=                     | is managed by etcd-aws
            ETCD_QUOTA_BACKEND_BYTES=8GiB            | Use its parameter
            ETCD_SNAPSHOT_COUNT=-1                   | must be a number
            ETCD_COMPACTION_BATCH_LIMIT=many         | must be a number
            ETCD_PRE_VOTE=yes                        | must be true or false
            ETCD_GRPC_KEEPALIVE_INTERVAL=1d          | must be a duration
            ETCD_LOG_LEVEL=loud                      | debug, info, warn
            ETCD_HEARTBEAT_INTERVAL=500              | at least five times
            """)
    void refusesAWrongSetting(String settings, String answer) throws IOException {
        assertEquals(ExitCode.CONFIGURATION, check(settings, HELP));
        assertTrue(lines.errors().contains(answer), lines::errors);
    }

    @Test
    void saysWhatItCannotCheckAndWhatIsDoubtful() throws IOException {
        assertEquals(ExitCode.DONE, check("ETCD_AWS_CHANGES_RETENTION=1M ETCD_ANY=1", ""));
        assertTrue(
                lines.results().matches("(?s).*nothing is pruned.*cannot check the settings of etcd.*"),
                lines::results);
    }
}
