package io.etcdaws.node.reports;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds other programs on the PATH of a command. */
final class ProgramLocator {
    private ProgramLocator() {}

    /** The program gets this environment. Java itself would only search the PATH of its own process. */
    static ProcessBuilder command(Map<String, String> environment, String name, List<String> arguments)
            throws IOException {
        Path program = Stream.of(environment
                        .getOrDefault("PATH", "/usr/local/bin:/usr/bin:/bin")
                        .split(":"))
                .map(directory -> Path.of(directory, name).toAbsolutePath())
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst()
                .orElseThrow(() -> new IOException("found no program " + name + " on the PATH. Install it"));
        ProcessBuilder builder = new ProcessBuilder(program.toString());
        builder.command().addAll(arguments);
        builder.environment().keySet().retainAll(environment.keySet());
        builder.environment().putAll(environment);
        return builder;
    }
}
