package io.etcdaws.platform.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.DataDirectory;
import io.etcdaws.platform.etcd.credentials.PemFixtures;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings as people type and save them. */
@Tag("thorough")
final class TypedSettingsTest {
    private static final String DATA = "ETCD_AWS_ETCD_DATA_DIR";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"'%s'", "\"%s\"", " %s\r", "\"%s\"\r", "\u201c%s\u201d", "\ufeff%s\u00a0"})
    void quotesAndInvisibleCharactersAroundAValueChangeNothing(String form) {
        Map<String, String> clean = Map.of(
                DATA,
                "/mnt/etcd",
                "ETCD_CLIENT_PORT",
                "4001",
                "PROXY_ASG",
                "etcd prod",
                "ASG_BY_TAG",
                "false",
                "ETCD_AWS_SNAPSHOT_LOCATION",
                "s3://backups/etcd",
                "ETCD_AWS_ONCE_TIMEOUT",
                "30min",
                "ETCD_AWS_LOG_LEVEL",
                "",
                "ETCD_AWS_PEERS_FILE_ON_CHANGE",
                "systemctl restart etcd",
                "HTTPS_PROXY",
                "http://proxy.test:3128");
        Map<String, String> typed = new HashMap<>(clean);
        typed.replaceAll((_, value) -> form.replace("%s", value));
        assertEquals(load(clean), load(typed));
    }

    @Test
    void singleQuotesInTheFileChangeNothing() throws IOException {
        Path file = write("a.conf", "\ufeffetcd-aws.etcd.data-dir = '/mnt/etcd'\r\n");
        assertEquals(Path.of("/mnt/etcd"), load(file).local().dataDirectory().path());
    }

    @Test
    void aTokenKeepsItsQuotesWithAWarningAndAProgramItsSpaces() throws IOException {
        Path program = write("on change", "");
        Settings settings = load(
                Map.of("ETCD_AWS_ETCD_CLUSTER_TOKEN", "'blue'", "ETCD_AWS_PEERS_FILE_ON_CHANGE", "'" + program + "'"));
        assertEquals("'blue'", settings.policy().bootstrap().clusterToken());
        assertContains("its quotes count as part of it", settings.warnings().toString());
        assertEquals(
                List.of(program.toString()),
                settings.local().changeCommand().orElseThrow().argv());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "~/etcd",
                "$HOME/etcd",
                "/mnt/${NAME}",
                "'/mnt/etcd",
                "/mnt/etcd\"",
                "/mnt/etcd # data",
                "/mnt/a\rb",
                "/mnt/gr\ufffd"
            })
    void refusesADataDirectoryThatWouldLookLikeALostDisk(String path) {
        for (String variable : List.of(DATA, "ETCD_AWS_ETCD_WAL_DIR")) {
            assertContains(
                    "is '" + path + "' (environment variable " + variable + "): must be",
                    refusal(() -> load(Map.of(variable, path))));
        }
    }

    @Test
    void aRelativeDataDirectoryThatDoesNotExistIsUnknownAndNotLost() {
        Settings settings = load(Map.of(DATA, "var/lib/etcd"));

        assertEquals(
                DataDirectory.UNKNOWN,
                settings.local().dataDirectory().data().inspect().directory());
        assertContains("Use an absolute path", settings.warnings().toString());
    }

    @Test
    void acceptsARelativeOrOddDataDirectoryThatProvesRight() throws IOException {
        Path data = directory.resolve("it's $data");
        Files.createDirectories(data.resolve("member"));
        assertEquals(
                data,
                load(Map.of(DATA, data.toString())).local().dataDirectory().path());
        Settings relative =
                load(Map.of(DATA, Path.of("").toAbsolutePath().relativize(data).toString()));
        assertEquals(data, relative.local().dataDirectory().path().normalize());
        assertContains("Use an absolute path", relative.warnings().toString());
    }

    @Test
    void readsEtcdsOwnVariableAsEtcdDoesAndWarns() {
        Settings settings = load(Map.of("ETCD_DATA_DIR", "'/mnt/etcd'"));
        assertEquals(
                Path.of("'/mnt/etcd'").toAbsolutePath(),
                settings.local().dataDirectory().path());
        assertContains(
                "Use an absolute path without quotes", settings.warnings().toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"b.conf\"", "required(\"b.conf\")", "file(\"DIR/b.conf\")"})
    void readsEachKindOfIncludeUpToTheLimit(String include) throws IOException {
        Path file = write("a.conf", "include " + include.replace("DIR", directory.toString()));
        write("b.conf", "include file(\"" + write("c.conf", "etcd-aws.group.name = included") + "\")");
        assertEquals(Optional.of("included"), load(file).aws().group().name());
        write("c.conf", "#\n".repeat(32_760));
        assertContains(
                "larger than the limit of 64 KiB when it includes " + directory + "/c.conf", refusal(() -> load(file)));
        write("b.conf", "#\n".repeat(200_000));
        assertContains(directory + "/b.conf: larger than the limit of 64 KiB", refusal(() -> load(file)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r", "\r\r\n"})
    void readsAFileAndItsIncludesWithAnyLineEnds(String end) throws IOException {
        Files.createDirectory(directory.resolve("d"));
        write("d/b.conf", "include \"c.conf\"\n");
        write("d/c.conf", "\ufeff# c" + end + "etcd-aws.group.name = blue" + end);
        String text = String.join(end, "# a", "include \"d/b.conf\"", "etcd-aws {", "etcd.client-port = 4001", "}");

        assertEquals(
                load(Map.of("ETCD_AWS_GROUP_NAME", "blue", "ETCD_CLIENT_PORT", "4001")), load(write("a.conf", text)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE", "UTF-32", "ISO-8859-1"})
    void namesAnotherEncodingAlsoOfAnInclude(String encoding) throws IOException {
        String text = "# settings\netcd-aws.group.name = \"gr\u00fcn\"\n";
        Path included = Files.writeString(directory.resolve("b.conf"), text, Charset.forName(encoding));
        for (Path file : List.of(included, write("a.conf", "include \"b.conf\""))) {
            String message = refusal(() -> load(file));
            assertContains(included.toString(), message);
            assertContains("text in UTF-8", message);
        }
    }

    @Test
    void aCommentInAnotherEncodingAndReferencesChangeNothing() throws IOException {
        String text = "# gr\u00fcn\netcd-aws.group.name = ${pekko.name}\npekko.name = blue\n"
                + "pekko.name = ${?NO_SUCH_VARIABLE}\n".repeat(40);
        Path file = Files.writeString(directory.resolve("a.conf"), text, StandardCharsets.ISO_8859_1);
        assertEquals(Optional.of("blue"), load(file).aws().group().name());
    }

    @Test
    void warnsOfAMissingInclude() throws IOException {
        assertContains(
                "typo.conf, which is missing",
                load(write("a.conf", "include \"typo.conf\"")).warnings().toString());
    }

    @Test
    void refusesAFileBeyondALimitByName() {
        Map.of(
                        "#\n".repeat(200_000),
                        "larger than the limit of 64 KiB",
                        "pekko " + "{a ".repeat(5000) + "{}" + "}".repeat(5000),
                        "nested deeper than the limit of 50",
                        "pekko.a = " + "[".repeat(60) + "]".repeat(60),
                        "nested deeper than the limit of 50",
                        "pekko" + ".a".repeat(5000) + " = 1",
                        "nested deeper than the limit of 50",
                        doubling("${pekko.aN}${pekko.aN}"),
                        "more than the limit of 16 references",
                        doubling("[${pekko.aN}, ${?pekko.aN}]"),
                        "more than the limit of 16 references",
                        "include required(\"none.conf\")",
                        "none.conf: not a readable file",
                        "include \"b\"",
                        "must end with .conf",
                        "include \"file:///none.conf\"",
                        "cannot include a URL",
                        "include \"a.conf\"",
                        "nested deeper than the limit of 50")
                .forEach((content, limit) -> {
                    String message = refusal(() -> load(write("a.conf", content)));
                    assertTrue(message.startsWith("--config " + directory + "/a.conf: "), message);
                    assertContains(limit, message);
                });
    }

    @Test
    void readsEveryAuthorityOfFilesWithByteOrderMarksThatWereJoined() throws IOException {
        Path bundle = write("ca.pem", ("\ufeff" + PemFixtures.CA).repeat(2));
        assertEquals(
                2,
                load(Map.of("AWS_CA_BUNDLE", bundle.toString()))
                        .aws()
                        .network()
                        .authorities()
                        .size());
    }

    private static String doubling(String value) {
        return IntStream.range(0, 60)
                .mapToObj(n -> "pekko.a" + (n + 1) + " = " + value.replace("N", Integer.toString(n)))
                .collect(Collectors.joining("\n", "pekko.a0 = x\n", ""));
    }

    private Path write(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content);
    }

    private static Settings load(Map<String, String> environment) {
        return Settings.load(Defaults.PERIODIC_MODE, environment);
    }

    private static Settings load(Path file) {
        return Settings.load(Defaults.withFile(Optional.of(file)), Map.of());
    }

    private static String refusal(Executable loading) {
        return String.valueOf(
                assertThrows(ConfigurationException.class, loading).getMessage());
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
