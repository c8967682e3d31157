package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Locates the tools for the tests, using the variables that {@code scripts/lab/setup} prints. */
public final class Tools {
    static {
        // Steps that normally take seconds can take minutes while other tests run.
        Awaitility.setDefaultTimeout(Duration.ofMinutes(4));
    }

    private Tools() {}

    /** An etcd release: its directory holds {@code bin/etcd} and {@code bin/etcdctl}. */
    public enum Etcd {
        V3_4,
        V3_5,
        V3_6,
        /** The release that new stacks get. Without the lab's tools, the one on the PATH. */
        CURRENT;

        public String binary(String program) {
            String variable = this == CURRENT ? "ETCD_37" : name().replace("V3_", "ETCD_3");
            if (this == CURRENT && System.getenv(variable) == null) {
                return onPath(program).toString();
            }
            return existing(Path.of(required(variable), "bin", program)).toString();
        }
    }

    private static Path onPath(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, program).toAbsolutePath())
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new AssertionError("found no " + program + " on the PATH. The integration tests"
                        + " require etcd 3.4 or newer with its tools: run apt-get install etcd-server etcd-client,"
                        + " or dnf install etcd, or add a release from https://github.com/etcd-io/etcd/releases to"
                        + " the PATH. mvn package does not require etcd"));
    }

    /** The /16 of loopback addresses of this test process, such as {@code 127.101.}. Several run side by side. */
    static String network() {
        return "127." + networkNumber() + ".";
    }

    static int networkNumber() {
        return Integer.parseInt(required("lab.network")) + Integer.parseInt(required("lab.fork"));
    }

    /** The packed jar under test. */
    static Path jar() {
        return existing(Path.of(required("lab.jar")));
    }

    /** The Java that runs the jar; by default the one that runs the tests. */
    private static String javaHome() {
        return existing(Path.of(required("lab.java.home"))).toString();
    }

    /** The command that runs the jar as on a node: with its launcher and class archive. */
    static List<String> runJar() {
        return List.of(
                "env",
                "ETCD_AWS_JAVA_HOME=" + javaHome(),
                "JVM_JAR=" + jar(),
                "JVM_ARCHIVE=" + existing(Path.of(required("lab.archive"))),
                "JVM_SETTINGS=/dev/null",
                Path.of("scripts", "etcd-aws").toAbsolutePath().toString());
    }

    /** The command that runs the jar without its launcher. */
    static List<String> runJarPlainly() {
        return List.of(Path.of(javaHome(), "bin", "java").toString(), "-jar", jar().toString());
    }

    /** Reads a system property or a variable. A test without its tools fails; it is never skipped. */
    public static String required(String name) {
        String value = System.getProperty(name, System.getenv().getOrDefault(name, ""));
        assertFalse(value.isEmpty(), name + " is not set: run this test with scripts/test --only");
        return value;
    }

    private static Path existing(Path path) {
        assertTrue(Files.exists(path), path + " is missing: run this test with scripts/test --only");
        return path;
    }
}
