package io.etcdaws.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.ClassReader;

/** The unit tests run the classes before the build rewrites their switches, so this test runs that step. */
@Tag("thorough")
class PlainSwitchesTest {
    private static final String SAMPLE = """
            import java.util.*;

            public interface Sample {
                sealed interface Shape {}
                record Dot() implements Shape {}
                record Line(int length) implements Shape {}
                record Pair(Shape first, Shape second) implements Shape {}
                enum Color { RED, GREEN }

                static String name(Shape shape) {
                    return switch (shape) {
                        case null -> "null";
                        case Line(int length) when length > 9 -> "long";
                        case Pair(Dot _, Dot _) -> "dots";
                        case Line _ -> "short";
                        case Dot _, Pair _ -> "other";
                    };
                }

                static String kind(Object value) {
                    return switch (value) {
                        case int[] _ -> "array";
                        case CharSequence _ -> "text";
                        default -> "none";
                    };
                }

                static List<String> results() {
                    return List.of(
                            name(null), name(new Line(10)), name(new Line(1)), name(new Dot()),
                            name(new Pair(new Dot(), new Dot())), name(new Pair(new Dot(), new Line(1))),
                            kind(new int[0]), kind("a"), kind(1), WithConstant.of(Color.RED), WithConstant.of(Color.GREEN));
                }

                class WithConstant {
                    static String of(Object value) {
                        return switch (value) {
                            case Color.RED -> "red";
                            default -> "not red";
                        };
                    }
                }
            }
            """;

    @Test
    void rewrittenSwitchesChooseTheSameCases(@TempDir Path directory) throws Exception {
        Path source = Files.writeString(directory.resolve("Sample.java"), SAMPLE);
        Path classes = directory.resolve("classes");
        Path jar = directory.resolve("sample.jar");
        run("javac", "-d", classes.toString(), source.toString());
        run("jar", "--create", "--file", jar.toString(), "-C", classes.toString(), ".");
        assertTrue(generatesSwitches(jar));

        rewrite(jar);

        assertFalse(generatesSwitches(jar));
        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()})) {
            assertEquals(
                    List.of(
                            "null", "long", "short", "other", "dots", "other", "array", "text", "none", "red",
                            "not red"),
                    loader.loadClass("Sample").getMethod("results").invoke(null));
        }
    }

    private static String run(String tool, String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        assertEquals(0, ToolProvider.findFirst(tool).orElseThrow().run(writer, writer, arguments), output::toString);
        return output.toString();
    }

    private static void rewrite(Path jar) throws Exception {
        Path asm = Path.of(ClassReader.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Process step = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        asm.toString(),
                        "src/main/packaging/PlainLambdas.java",
                        jar.toString(),
                        "2026-01-01T00:00:00Z")
                .redirectErrorStream(true)
                .start();
        String output = new String(step.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, step.waitFor(), output);
    }

    private static boolean generatesSwitches(Path jar) {
        return run("javap", "-c", "-cp", jar.toString(), "Sample").contains("invokedynamic");
    }
}
