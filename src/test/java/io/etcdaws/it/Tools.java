package io.etcdaws.it;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Locates the tools that {@code scripts/lab/setup} installs, using the variables that it prints. */
final class Tools {
    private Tools() {}

    /** An etcd release: its directory holds {@code bin/etcd} and {@code bin/etcdctl}. */
    enum Etcd {
        V3_4("ETCD_34"),
        V3_5("ETCD_35"),
        V3_6("ETCD_36");

        private final String variable;

        Etcd(String variable) {
            this.variable = variable;
        }

        String binary(String name) {
            return existing(Path.of(required(variable), "bin", name)).toString();
        }
    }

    /** The /16 of loopback addresses of this test process, such as {@code 127.101.}. Several run side by side. */
    static String network() {
        return "127." + (Integer.parseInt(property("lab.network")) + Integer.parseInt(property("lab.fork"))) + ".";
    }

    /** The packed jar under test. */
    static Path jar() {
        return existing(Path.of("target", "etcd-aws.jar").toAbsolutePath());
    }

    /** The Java that runs the jar; by default the one that runs the tests. */
    private static String javaHome() {
        return existing(Path.of(property("lab.java.home"))).toString();
    }

    /** The command that runs the jar as on a node: with its launcher and class archive. */
    static List<String> runJar() {
        return List.of(
                "env",
                "ETCD_AWS_JAVA_HOME=" + javaHome(),
                "JVM_JAR=" + jar(),
                "JVM_ARCHIVE=" + existing(Path.of(property("lab.archive"))),
                "JVM_SETTINGS=/dev/null",
                Path.of("scripts", "etcd-aws").toAbsolutePath().toString());
    }

    /** The command that runs the jar without its launcher. */
    static List<String> runJarPlainly() {
        return List.of(Path.of(javaHome(), "bin", "java").toString(), "-jar", jar().toString());
    }

    /** Reads a variable from the setup script. A test without its tools fails; it is never skipped. */
    static String required(String variable) {
        String value = System.getenv(variable);
        if (value == null || value.isEmpty()) {
            throw new IllegalStateException(
                    variable + " is not set: run the tests through scripts/test, which installs what they need");
        }
        return value;
    }

    static String property(String name) {
        String value = System.getProperty(name);
        if (value == null) {
            throw new IllegalStateException(name + " is not set: run the tests through scripts/test");
        }
        return value;
    }

    private static Path existing(Path path) {
        if (!Files.exists(path)) {
            throw new IllegalStateException(path + " is missing: run the tests through scripts/test");
        }
        return path;
    }
}
