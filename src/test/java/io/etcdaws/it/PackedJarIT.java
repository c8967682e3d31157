package io.etcdaws.it;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigResolveOptions;
import io.etcdaws.it.Processes.Running;
import io.etcdaws.sandbox.machine.ProcessTree;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the shipped jar, from which unreachable code has been removed. */
@Capability
@Tag("status")
class PackedJarIT extends WholeProgramTest {
    private static final long LARGEST_BYTES = 30_000_000;

    private static final Pattern CLASS = Pattern.compile("(?:[a-z]\\w*\\.){2,}[A-Z]\\w*(?:\\$\\w*)*");

    /** Classes that the configuration names but etcd-aws does not use, such as those for remote messages. */
    private static final Pattern LEFT_OUT = Pattern.compile(
            "com\\.google\\.protobuf\\..*"
                    + "|com\\.typesafe\\.sslconfig\\..*"
                    + "|org\\.apache\\.pekko\\.(protobufv3|serialization)\\..*"
                    + "|org\\.apache\\.pekko\\.actor\\.CoordinatedShutdown\\$Cluster.*"
                    + "|org\\.apache\\.pekko\\.actor\\.typed\\.(internal|receptionist)\\..*"
                    + "|org\\.apache\\.pekko\\.stream\\.(SystemMaterializer\\$|serialization\\..*|impl\\.streamref\\..*|S\\w+Ref)");

    @Test
    void isSmall() throws IOException {
        long bytes = Files.size(Tools.jar());

        assertEquals(Math.min(bytes, LARGEST_BYTES), bytes);
    }

    @Test
    void doesNotDependOnTheTimeOfItsBuild() throws IOException {
        try (JarFile jar = new JarFile(Tools.jar().toFile())) {
            assertEquals(
                    List.of(jar.getEntry("META-INF/LICENSE").getLastModifiedTime()),
                    jar.stream().map(JarEntry::getLastModifiedTime).distinct().toList());
        }
    }

    @Test
    void runsWithoutItsLauncherAndWithoutWarningsOfJava() throws IOException {
        LabNode node = groupOf(1).node(0);
        // Only --once starts a second Java.
        for (String command : List.of("plan", "--once")) {
            Running run = node.startPlainly(command);
            run.await(LabNode.LIMIT).succeeded();

            assertEquals(
                    List.of(),
                    Files.readAllLines(run.stderr()).stream()
                            .filter(line -> line.startsWith("WARNING:"))
                            .toList());
        }
    }

    @ParameterizedTest
    @CsvSource({"C, Set LC_ALL=C.UTF-8", "C.UTF-8, gr\u00fcn"})
    void anArgumentThatJavaCannotDecodeIsRefused(String locale, String expected) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String script = "LC_ALL=$1 exec \"$2\" -jar \"$3\" help \"$(printf 'gr\\303\\274n')\"";
        Process run = new ProcessBuilder(
                        "sh", "-c", script, "sh", locale, java, Tools.jar().toString())
                .redirectErrorStream(true)
                .start();

        String said = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertTrue(said.contains(expected), said);
        assertEquals(2, run.waitFor());
    }

    @ParameterizedTest
    @Tag("thorough")
    @CsvSource({"TERM, 143", "KILL, 137"})
    void aSignalToAPlainRunAlsoEndsItsSecondProcess(String signal, int exitCode) {
        LabGroup incomplete = groupOf(1);
        incomplete.cloud().setDesired(3);
        Running run = incomplete.node(0).startPlainly("--once");
        await().until(() -> Files.readString(run.stderr()).contains("1 of 3 instances"));
        ProcessHandle second = run.process().children().findFirst().orElseThrow();

        ProcessTree.signal(signal, List.of(run.process().pid()));

        assertEquals(exitCode, run.await(LabNode.LIMIT).exitCode());
        // A process that has ended has no command, even before it is reaped.
        await().atMost(Duration.ofSeconds(30))
                .until(() -> second.info().command().isEmpty());
    }

    @Test
    void holdsEveryClassThatItsConfigurationNames() throws IOException {
        try (JarFile jar = new JarFile(Tools.jar().toFile())) {
            List<String> missing = CLASS.matcher(configuration(jar).root().render(ConfigRenderOptions.concise()))
                    .results()
                    .map(found -> found.group())
                    .filter(name -> name.startsWith("org.") || name.startsWith("com."))
                    .filter(name -> !LEFT_OUT.matcher(name).matches())
                    .filter(name -> jar.getEntry(name.replace('.', '/') + ".class") == null)
                    .toList();

            assertEquals(List.of(), missing);
        }
    }

    private static Config configuration(JarFile jar) throws IOException {
        return parsed(jar, "application.conf")
                .withFallback(parsed(jar, "reference.conf"))
                .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
    }

    private static Config parsed(JarFile jar, String name) throws IOException {
        try (Reader reader = new InputStreamReader(jar.getInputStream(jar.getEntry(name)), StandardCharsets.UTF_8)) {
            return ConfigFactory.parseReader(reader);
        }
    }

    @Test
    @Tag("thorough")
    void holdsOnlyClassesThatJavaVerifies() throws IOException {
        try (JarFile jar = new JarFile(Tools.jar().toFile());
                URLClassLoader loader = new URLClassLoader(
                        new URL[] {Tools.jar().toUri().toURL()}, ClassLoader.getPlatformClassLoader())) {
            List<String> broken = jar.stream()
                    .map(entry -> entry.getName())
                    .filter(name -> name.endsWith(".class"))
                    .map(name -> name.replace(".class", "").replace('/', '.'))
                    .flatMap(name -> problemOf(loader, name).stream())
                    .toList();

            assertEquals(List.of(), broken);
        }
    }

    /** Looking at a class's methods makes Java link it, and so verify its code. */
    private static Optional<String> problemOf(ClassLoader loader, String name) {
        try {
            Method[] methods = Class.forName(name, false, loader).getDeclaredMethods();
            return Optional.ofNullable(methods == null ? name : null);
        } catch (ClassNotFoundException | LinkageError e) {
            // The SDK can use a native library for S3, which is not in the jar.
            return Optional.of(name + ": " + e).filter(problem -> !problem.contains("software/amazon/awssdk/crt/"));
        }
    }
}
