package io.etcdaws.startup;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.EnvironmentFile;
import io.etcdaws.platform.config.UserPathCheck;
import io.etcdaws.platform.os.ProcessVariables;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs scripts/etcd-aws with the real parser of the settings, and with a program that only prints its variables. */
@Tag("thorough")
final class LauncherTest {
    private static final String SIZE = "gr\u00f6\u00dfe";

    @TempDir
    Path directory;

    private final Map<String, String> environment = new HashMap<>();

    private record Result(int code, List<String> variables, String errors) {}

    static final class PrintVariables {
        public static void main(String[] arguments) {
            try {
                Map<String, String> all = SettingsFile.load(List.of(arguments), System.err::println);
                all.put("ENDPOINT_OF_SDK", System.getProperty("aws.endpointUrlS3", ""));
                all.put("OPTIONS_OF_JAVA", System.getProperty("options"));
                all.put("KEY_OF_SDK", System.getProperty("aws.secretAccessKey", ""));
                all.put(
                        "OF_ETCD",
                        ProcessVariables.withoutSettings().keySet().stream()
                                .filter(it -> it.length() == 1)
                                .sorted()
                                .toList()
                                .toString());
                all.forEach((name, value) -> System.out.print(name + "=" + value + "\0"));
            } catch (ConfigurationException e) {
                System.err.println(e.getMessage());
                System.exit(2);
            }
        }

        private PrintVariables() {}
    }

    @BeforeEach
    void createAJavaThatOnlyTheSettingsName() throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        script("jdk/bin/java", """
                all=$*
                wanted=$1; while [ "$1" != -jar ]; do shift; done
                jar=$2; shift 2
                exec %s -XX:TieredStopAtLevel=1 "-Doptions=$all" "$wanted" -cp "$jar" '%s' "$@"
                """.formatted(ShellCommand.quote(java), PrintVariables.class.getName()));
        Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"25\"");
        script("bin/setpriv", "shift 4; exec \"$@\"");
        script("bin/systemctl", "echo \"$DROP_IN\"");
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, Main.class.getName());
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        Stream.of(System.getProperty("java.class.path").split(":"))
                                .map(entry -> new File(entry).toURI().toString())
                                .collect(Collectors.joining(" ")));
        new JarOutputStream(Files.newOutputStream(directory.resolve("etcd-aws.jar")), manifest).close();
        environment.put("PATH", directory.resolve("bin") + ":/usr/bin:/bin");
        environment.put("JVM_SETTINGS", directory.resolve("env").toString());
        environment.put("JVM_ARCHIVE", "/dev/null/archive");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "A=1\nB=x y",
                "\r\nA=1\r\n# it's\r\nB=x y\r\n",
                "  A = 1 \n\texport B='x y'\n",
                "A=0\nB=\"x y\" \n;B=2\nA=1",
                "A=\nB=''\nC= \nD=*\nE=$(id) `id`\nF=a#b=c\nG=\" x # y \"\nH=" + SIZE,
                "A=x \\\ny\nB='one\nC two'\nhttps_proxy=http://a\nD=" + SIZE,
                "# c\rA=1\rB=2",
                "A=a\\b\nB=x 'y'"
            })
    void theProgramGetsWhatTheParserReads(String text) throws Exception {
        Result result = launch(text, "--once");
        assertEquals("", result.errors());
        assertHasTheVariablesOf(text, result);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "JVM_OPTIONS=-Da=1 -Db",
                "export\tJVM_OPTIONS=-Da=1 -Db",
                "JVM_OPTIONS=-Dold\r\n export JVM_OPTIONS = '-Da=1 -Db' \r\n",
                "JVM_OPTIONS=\"-Da=1 -Db\""
            })
    void theLauncherTakesTheOptionsOfJava(String text) throws Exception {
        environment.put("JVM_OPTIONS", "");
        Result result = launch(text, "--once");

        assertEquals("", result.errors());
        assertTrue(
                result.variables().stream().anyMatch(it -> it.matches("OPTIONS_OF_JAVA=.* -Da=1 -Db -jar .*")),
                result::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JVM_OPTIONS=-Da \\\n -Db", "JVM_OPTIONS='-Da\n-Db'", "JVM_OPTIONS=-Da # more"})
    void optionsOnSeveralLinesOrWithACommentAreNamedAndStopNoStart(String text) throws Exception {
        Result result = launch(text, "--once");

        assertEquals(0, result.code());
        assertTrue(result.errors().contains("is not used. Write it on one line"), result::toString);
    }

    @Test
    void theSdkGetsTheVariablesOfTheFileAndEtcdDoesNot() throws Exception {
        environment.put("B", "own");

        assertTrue(launch("A=1\nAWS_ENDPOINT_URL_S3=http://store", "--once")
                .variables()
                .containsAll(List.of("ENDPOINT_OF_SDK=http://store", "OF_ETCD=[B]")));
        environment.put("AWS_ENDPOINT_URL_S3", "http://own");
        assertTrue(launch("AWS_ENDPOINT_URL=http://all", "--once").variables().contains("ENDPOINT_OF_SDK=http://own"));
    }

    @Test
    void aKeyThatTheUnitHasLoadedBecomesNoProperty() throws Exception {
        String text = "AWS_SECRET_ACCESS_KEY=k";
        assertTrue(launch(text, "--once").variables().contains("KEY_OF_SDK=k"));

        environment.putAll(Map.of("JVM_UNIT", "etcd-aws.service", "AWS_SECRET_ACCESS_KEY", "k"));
        assertTrue(launch(text, "--once").variables().contains("KEY_OF_SDK="));
    }

    @Test
    void aFailedReadIsNoEmptyFile() throws Exception {
        environment.putAll(Map.of(
                "JVM_SETTINGS",
                "/proc/self/mem",
                "ETCD_AWS_JAVA_HOME",
                directory + "/jdk",
                "JVM_JAR",
                directory + "/etcd-aws.jar"));

        Result result = launch("", "--once");

        assertEquals(2, result.code(), result::toString);
        assertTrue(result.errors().contains("Input/output error"), result::toString);
    }

    @Test
    void aFileThatIsNoTextIsRefusedWithItsCause() throws Exception {
        environment.putAll(Map.of("ETCD_AWS_JAVA_HOME", directory + "/jdk", "JVM_JAR", directory + "/etcd-aws.jar"));
        Files.writeString(directory.resolve("env"), "A=1\n", StandardCharsets.UTF_16);
        assertTrue(shell("scripts/etcd-aws --once").errors().contains("UTF-8"));
        assertEquals(2, launch("#".repeat(70_000), "--once").code());
        environment.put("JVM_SETTINGS", directory + "/bin");
        assertEquals(2, shell("scripts/etcd-aws --once").code());
    }

    @ParameterizedTest
    @CsvSource({
        "--dry-run setup --again, true",
        "--output json setup --dry-run, true",
        "--timeout=5s certificates renew, true",
        "--config setup status, false",
        "history setup, false"
    })
    @Tag("root")
    void theCommandDecidesAboutTheUserAlsoAfterOptions(String arguments, boolean staysRoot) throws Exception {
        script("bin/setpriv", "printf dropped");
        environment.put("JVM_JAR", directory + "/etcd-aws.jar");
        Result result = launch("", arguments);

        assertEquals(0, result.code(), result::toString);
        assertEquals(staysRoot, !result.variables().contains("dropped"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            status        | echo systemd-journal:x:190: | --groups=7,8,190
            doctor        | echo systemd-journal:x:190: | --groups=7,8,190
            status        | exit 2                      | --init-groups
            snapshot list | echo systemd-journal:x:190: | --init-groups
            """)
    @Tag("root")
    void onlyTheCommandsThatQuoteTheLogOfEtcdMayReadTheJournal(String arguments, String getent, String groups)
            throws Exception {
        script("bin/setpriv", "printf %s \"$3\"");
        script("bin/getent", getent);
        script("bin/id", "echo 7 8");

        assertEquals(List.of(groups), launch("", arguments).variables());
    }

    @Test
    void theEnvironmentOverridesTheFile() throws Exception {
        environment.putAll(Map.of("A", "own", "B", ""));
        assertTrue(launch("A=own\nA=2\nB=2\nC=2", "--once").variables().containsAll(List.of("A=own", "B=", "C=2")));
    }

    @Test
    void inAUnitADropInOverridesTheFileAndAnExportOverridesAnEarlierLine() throws Exception {
        // As systemd loads the file: it overrides Environment=, and lines with export are dropped.
        environment.putAll(Map.of(
                "JVM_UNIT", "etcd-aws.service", "DROP_IN", "\"A=drop in\" C=own", "A", "1", "B", "1", "C", "own"));
        Result result = launch("A=1\nB=1\nexport B=2\nexport C=2", "--once");
        assertTrue(result.variables().containsAll(List.of("A=drop in", "B=2", "C=own")), result::toString);
        assertTrue(result.errors().contains("Environment= in etcd-aws.service overrides A"), result::toString);
    }

    @Test
    void aBrokenFileStopsARunButNotTheHelp() throws Exception {
        Result refused = launch("A='open", "--once");
        assertEquals(new Result(2, List.of(""), directory + "/env, line 3 has a quote that is not closed\n"), refused);
        assertEquals(0, launch("A='open", "defrag --help").code());
        assertEquals(0, launch("A='open", "--version").code());
        assertEquals(0, launch("A='open", "help snapshot").code());
        environment.put("JVM_JAR", directory + "/etcd-aws.jar");
        assertTrue(launch("NO_PROXY=a\nA='open", "certificates").variables().contains("NO_PROXY=a"));
    }

    @Test
    void withoutALocaleTheLauncherGivesJavaOneWithUtf8() throws Exception {
        assertTrue(Files.exists(Path.of("/usr/lib/locale/C.utf8")) || Files.exists(Path.of("/usr/lib/locale/C.UTF-8")));
        environment.put("LANG", "C");
        assertTrue(launch("", "--once").variables().contains("LC_ALL=C.UTF-8"));
    }

    @Test
    void withoutALocaleAPlainJavaRefusesOtherCharactersThanAscii() throws Exception {
        environment.put("LANG", "C");
        String java = ShellCommand.quote(System.getProperty("java.home") + "/bin/java")
                + " -XX:TieredStopAtLevel=1 -jar " + ShellCommand.quote(directory + "/etcd-aws.jar");
        String errors = shell(java + " --once --config " + SIZE + "; ETCD_AWS_ETCD_DATA_DIR=/" + SIZE + " " + java
                        + " snapshot list")
                .errors();
        assertTrue(errors.contains("an argument is not text in UTF-8, or Java has no locale"), errors);
        assertTrue(
                errors.contains("(environment variable ETCD_AWS_ETCD_DATA_DIR): " + UserPathCheck.NOT_ENCODABLE),
                errors);
    }

    @Test
    @Tag("root")
    void rootRunsNothingThatTheSettingsOfAnotherUserName() throws Exception {
        Path theirs = Files.setAttribute(Files.createFile(directory.resolve("env")), "unix:uid", 65534);
        script("bin/setpriv", "printf %s \"$1 $A\"");
        environment.putAll(Map.of("ETCD_AWS_JAVA_HOME", directory + "/jdk", "JVM_JAR", directory + "/etcd-aws.jar"));

        for (Path settings : List.of(theirs, Files.createSymbolicLink(directory.resolve("link"), theirs))) {
            environment.put("JVM_SETTINGS", settings.toString());
            assertEquals(List.of("--reuid=etcd "), launch("A=planted", "--once").variables());
            List<String> ofRoot =
                    launch("JAVA_HOME=/planted\nNO_PROXY=a", "certificates").variables();
            assertTrue(ofRoot.contains("NO_PROXY=a"));
            assertFalse(ofRoot.contains("JAVA_HOME=/planted"));
            assertFalse(
                    launch("ETCD_AWS_AUDIT_LOG=planted", "audit").variables().contains("ETCD_AWS_AUDIT_LOG=planted"));
        }
    }

    @Test
    @Tag("root")
    void rootNeitherWritesNorUsesAnArchiveInADirectoryOfAnotherUser() throws Exception {
        Path theirs = Files.setAttribute(Files.createDirectory(directory.resolve("cache")), "unix:uid", 65534);
        Path archive = Files.createSymbolicLink(theirs.resolve("archive"), script("bin/setpriv", "printf %s \"$*\""));
        environment.remove("JVM_ARCHIVE");

        assertTrue(launch("JVM_ARCHIVE=" + archive, "--launcher-archive")
                .variables()
                .getFirst()
                .matches("--reuid=etcd .* --launcher-archive"));
        assertFalse(launch("JVM_ARCHIVE=" + archive, "--once")
                .variables()
                .getFirst()
                .contains(archive.toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"exit 1", "kill -KILL $PPID; exit"})
    void aLaterStartCreatesTheClassArchiveAfterAFailure(String failure) throws Exception {
        Path archive = directory.resolve("classes.jsa");
        environment.put("JVM_ARCHIVE", archive.toString());
        script("jdk/bin/java", """
                for option; do
                    case $option in -XX:AOTCacheOutput=*)
                        echo half > "${option#*=}"
                        if mkdir "$0.failed"; then %s; fi
                        echo whole > "${option#*=}";;
                    esac
                done
                """.formatted(failure));

        await().until(() -> Files.exists(archive) || launch("", "--once").code() != 0);

        assertEquals("whole\n", Files.readString(archive));
        await().until(() -> !Files.exists(Path.of(archive + ".making")));
    }

    private static void assertHasTheVariablesOf(String text, Result result) {
        Map<String, String> last = new HashMap<>();
        EnvironmentFile.parse("env", text).assignments().forEach(it -> last.put(it.name(), it.value()));
        assertFalse(last.isEmpty());
        last.forEach(
                (name, value) -> assertTrue(result.variables().contains(name + "=" + value), name + " in " + result));
    }

    private Result launch(String settings, String arguments) throws IOException, InterruptedException {
        String program = "\ufeff export ETCD_AWS_JAVA_HOME = '" + directory + "/jdk'\r\nJVM_JAR=\"" + directory
                + "/etcd-aws.jar\"\n";
        Files.writeString(directory.resolve("env"), program + settings);
        return shell("exec scripts/etcd-aws " + arguments);
    }

    /** From a file, because this test may itself run without a locale. */
    private Result shell(String command) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder("/bin/sh", script("command", command).toString());
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process =
                builder.redirectError(directory.resolve("errors").toFile()).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(
                process.waitFor(), List.of(output.split("\0")), Files.readString(directory.resolve("errors")));
    }

    private Path script(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
