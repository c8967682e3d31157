package io.etcdaws.node.rules.setup;

import static io.etcdaws.node.rules.setup.SetupOptionsTest.options;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.config.EnvironmentFile;
import io.etcdaws.platform.os.ShellWordSplitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsAndUnitsTest {
    @ParameterizedTest
    @CsvSource({"member,SEPARATE_AUTHORITIES", "proxy,CLIENT"})
    void theOptionsOfFb450a68GiveTheFilesThatItWrote(String role, TlsMode tls) throws IOException {
        Path root = Path.of("src/test/resources/released/fb450a68/node", role);
        List<String> stored = Files.readAllLines(root.resolve("etc/etcd-aws/setup.options"));
        SetupOptions options = new SetupOptions(stored, "/", ShellWordSplitter::split);

        assertEquals(stored, options.toStore(options.etcdChecksum()));
        for (var file : SettingsFiles.of(options, tls, ProxyForwarder.NONE).entrySet()) {
            assertEquals(
                    Files.readString(root.resolve(file.getKey().substring(1))),
                    file.getValue().replace("SEND_METRICS=true\n", ""),
                    file.getKey());
        }
    }

    @Test
    void theOldNameOfTheProgressIntervalReplacesTheSettingOfTheTemplates() {
        String old = "ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL=1s";
        SetupOptions both = options("--etcd-set ETCD_WATCH_PROGRESS_NOTIFY_INTERVAL=5s --etcd-set " + old);

        assertEquals(
                SettingsFiles.of(options("--etcd-set " + old), TlsMode.OFF, ProxyForwarder.NONE),
                SettingsFiles.of(both, TlsMode.OFF, ProxyForwarder.NONE));
    }

    @Test
    void letsTheServiceWriteToADirectoryForSnapshots() {
        String dropIn = SettingsFiles.allowingToWrite("/mnt/a b%\"").orElseThrow();

        assertTrue(dropIn.endsWith("[Service]\nReadWritePaths=\"-/mnt/a b%%\\\"\"\n"), dropIn);
        assertEquals(Optional.empty(), SettingsFiles.allowingToWrite("/mnt/a\nb"));
    }

    private static String readBack(String value) {
        SetupOptions options = new SetupOptions(List.of("--set", "LAST=" + value), "/", ShellWordSplitter::split);
        String text = Objects.requireNonNull(
                SettingsFiles.of(options, TlsMode.OFF, ProxyForwarder.NONE).get(NodePaths.SETTINGS));
        List<EnvironmentFile.Assignment> read =
                EnvironmentFile.parse("env", text).assignments();
        String found = read.getLast().value();
        assertEquals(Optional.of(found), options.setting("LAST"));
        return found;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a b",
                " a ",
                "a\\b",
                "a\\",
                "\"a",
                "it's",
                "\"a\" \"b\"",
                "$(id) `id` \\$",
                "a #b",
                "größe",
                "a=b;c"
            })
    void aValueSurvivesTheParserOfEnvironmentFiles(String value) {
        assertEquals(value, readBack(value));
    }

    @Test
    void quotesAroundAWholeValueAreNotPartOfIt() {
        assertEquals("-Xa -Xb", readBack("\"-Xa -Xb\""));
        assertEquals("a\\b", readBack("'a\\b'"));
    }

    @Test
    void aMemberGetsEtcdsUnitOnlyForAReleaseAndRestrictsOnlyClientsWithTheirOwnAuthority() {
        assertEquals(
                List.of("etcd.service.d/etcd-aws.conf"),
                SystemdUnits.of(options(""), TlsMode.SINGLE_AUTHORITY, ProxyForwarder.NONE, false)
                        .copied());
        assertEquals(
                new SystemdUnits(
                        List.of(
                                "etcd.service",
                                "etcd.service.d/etcd-aws.conf",
                                "etcd.service.d/etcd-aws-restrict.conf"),
                        List.of("etcd-aws.service", "etcd.service", "etcd-aws-certificates.timer"),
                        List.of()),
                SystemdUnits.of(
                        options("--metrics --audit-log a"), TlsMode.SEPARATE_AUTHORITIES, ProxyForwarder.NONE, true));
    }

    @Test
    void aProxyRunsTheUnitsOfItsForwarder() {
        SetupOptions proxy = options("--role proxy --group g");

        assertEquals(
                new SystemdUnits(List.of(), List.of("etcd-aws.service"), List.of()),
                SystemdUnits.of(proxy, TlsMode.OFF, ProxyForwarder.NONE, false));
        assertTrue(SystemdUnits.of(proxy, TlsMode.OFF, ProxyForwarder.GATEWAY, true)
                .enabled()
                .contains("etcd-gateway.service"));
    }

    @Test
    void theRoleOnceHasNoPeriodicMode() {
        SystemdUnits once = SystemdUnits.of(options("--role once"), TlsMode.OFF, ProxyForwarder.NONE, false);

        assertEquals(List.of("etcd.service"), once.enabled());
        assertEquals(List.of("etcd-aws.service"), once.disabled());
        assertFalse(once.restartsPeriodicMode(List.of(NodePaths.SETTINGS)));
    }

    @Test
    void theReportsHaveAProcessOfTheirOwnOnlyWithoutPeriodicMode() {
        for (String report : List.of("--metrics", "--audit-log a")) {
            SystemdUnits once =
                    SystemdUnits.of(options("--role once " + report), TlsMode.OFF, ProxyForwarder.NONE, false);
            SystemdUnits member = SystemdUnits.of(options(report), TlsMode.OFF, ProxyForwarder.NONE, false);

            assertEquals(List.of("etcd.service", SystemdUnits.REPORTS), once.enabled());
            for (String file : List.of(NodePaths.AUDIT_SETTINGS, NodePaths.METRICS_SETTINGS)) {
                assertTrue(once.restartsReports(List.of(file)) && member.restartsPeriodicMode(List.of(file)));
                assertFalse(member.restartsReports(List.of(file)));
            }
        }
    }

    @Test
    void aNewTrustedCertificateNeedsARestartByHandOnlyWithASingleAuthority() {
        List<String> changed = List.of(NodePaths.PKI + "/ca.pem");

        assertTrue(SystemdUnits.adviceAfter(changed, TlsMode.SINGLE_AUTHORITY).isPresent());
        assertEquals(Optional.empty(), SystemdUnits.adviceAfter(changed, TlsMode.SEPARATE_AUTHORITIES));
    }
}
