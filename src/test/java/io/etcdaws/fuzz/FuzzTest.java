package io.etcdaws.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short run with a fixed seed. {@code scripts/lab/fuzz} runs longer. */
@Tag("slow")
final class FuzzTest {
    private static final int RUNS = 1000;

    /** In a process of its own, because Jazzer ends the Java that it runs in. */
    @Test
    void theParsersFailOnlyWithAClearRefusal(@TempDir Path directory) throws IOException, InterruptedException {
        Path log = directory.resolve("log");
        Process jazzer = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx256m",
                        "-cp",
                        classPath(),
                        Fuzzer.class.getName(),
                        "all",
                        directory.toString(),
                        "-seed=1",
                        "-runs=" + RUNS)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertTrue(jazzer.waitFor(2, TimeUnit.MINUTES), "Jazzer did not end");
        } finally {
            jazzer.destroyForcibly();
        }
        String said = Files.readString(log, StandardCharsets.ISO_8859_1);
        assertEquals(0, jazzer.exitValue(), said);
        assertTrue(said.contains("Done " + RUNS + " runs"), said);
    }

    /** Jazzer scans every class when it starts, so the libraries that no parser uses are left out. */
    private static String classPath() {
        return Stream.of(System.getProperty("java.class.path").split(":"))
                .filter(entry ->
                        entry.matches(".*(classes/?|(bcp|bcutil|jazzer|junit|opentest4j|pekko-actor_|scala)[^/]*jar)"))
                .collect(Collectors.joining(":"));
    }
}
