package io.etcdaws.membership.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The texts have the form that systemd 252 prints. */
class EtcdUnitTest {
    @TempDir
    private Path directory = Path.of("");

    private Path peersFile() {
        return directory.resolve("etcd-peers");
    }

    private String shown(String command, String environment, Path... files) {
        return "ExecStart={ path=/bin/x ; argv[]=" + command
                + " ; ignore_errors=no ; start_time=[n/a] ; pid=0 ; code=(null) ; status=0/0 }\n"
                + "Environment=" + environment + "\n"
                + Stream.of(files)
                        .map(it -> "EnvironmentFiles=" + it + " (ignore_errors=yes)\n")
                        .collect(Collectors.joining())
                + "UnsetEnvironment=GONE\n";
    }

    @Test
    void laterFilesOverrideAndTheCommandGetsTheirVariables() throws IOException {
        Path defaults = Files.writeString(
                directory.resolve("default"), "A=file\nGONE=1\nDAEMON_ARGS=\"--force-new-cluster --name x\"\n");
        Files.writeString(peersFile(), "ETCD_NAME=old\n");

        EtcdUnit unit = EtcdUnit.among(
                        shown(
                                "/usr/bin/etcd $DAEMON_ARGS --b=${B}",
                                "A=unit \"B=b\" \"C=two words\"",
                                defaults,
                                directory.resolve("missing"),
                                peersFile()),
                        peersFile())
                .orElseThrow();

        assertEquals(
                Map.of("A", "file", "B", "b", "C", "two words", "DAEMON_ARGS", "--force-new-cluster --name x"),
                unit.variables());
        assertEquals(List.of("--force-new-cluster", "--name", "x", "--b=b"), unit.arguments(unit.variables()));
        assertTrue(unit.hasAllVariables() && unit.runsEtcdDirectly());
    }

    @Test
    void aFileThatCannotBeReadMakesTheEarlierVariablesUnknown() {
        EtcdUnit unit = EtcdUnit.among(shown("/usr/bin/etcd", "A=unit", directory, peersFile()), peersFile())
                .orElseThrow();

        assertEquals(Map.of(), unit.variables());
        assertFalse(unit.hasAllVariables());
    }

    @Test
    void aShellShowsItsFlagsButMayAddOthers() {
        EtcdUnit unit = EtcdUnit.among(
                        shown("/bin/bash -c \"GOMAXPROCS=2 /usr/bin/etcd --force-new-cluster\"", "", peersFile()),
                        peersFile())
                .orElseThrow();

        assertTrue(unit.arguments(Map.of()).contains("--force-new-cluster"));
        assertFalse(unit.runsEtcdDirectly());
    }

    @Test
    void onlyAMemberThatReadsThePeersFileCounts() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), peersFile());
        String others =
                shown("/usr/bin/etcd --other", "") + "\n" + shown("/usr/bin/etcd gateway start", "", link) + "\n";

        assertEquals(Optional.empty(), EtcdUnit.among(others, peersFile()));
        assertEquals(
                List.of("/usr/bin/etcd", "--ours"),
                EtcdUnit.among(others + shown("/usr/bin/etcd --ours", "", link), peersFile())
                        .orElseThrow()
                        .words());
    }

    @Test
    void theDefaultVariablesMayHaveTheQuotesOfAShell() {
        String shown = """
                LANG=C.UTF-8
                NO_PROXY=$'*.internal, 10.0.0.0/16'
                ODD=$'it\\'s\\t\\\\\\001'
                """;

        assertEquals(
                Map.of("LANG", "C.UTF-8", "NO_PROXY", "*.internal, 10.0.0.0/16", "ODD", "it's\t\\\001"),
                EtcdUnit.environmentIn(shown));
    }

    @ParameterizedTest
    @CsvSource({
        "/run/etcd-aws-test.env, /bin/etcd-aws --once, false",
        "/etc/etcd-aws-test.env, /bin/write-variables, false",
        "/etc/etcd-aws-test.env, /bin/etcd-aws --once, true"
    })
    void aMissingFileIsUnknownIfItMayStillBeWritten(Path file, String before, boolean known) {
        String shown = "ExecStartPre={ argv[]=" + before + " ; ignore_errors=no }\n"
                + shown("/usr/bin/etcd", "A=unit ETCD_FORCE_NEW_CLUSTER=true", file, peersFile());
        EtcdUnit unit = EtcdUnit.among(shown, peersFile()).orElseThrow();

        assertEquals(List.of("/usr/bin/etcd"), unit.words());
        assertEquals(known, unit.hasAllVariables());
        assertEquals(known, unit.variables().containsKey("A"));
        assertTrue(unit.variables().containsKey("ETCD_FORCE_NEW_CLUSTER"));
    }
}
