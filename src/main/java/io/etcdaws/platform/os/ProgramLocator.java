package io.etcdaws.platform.os;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds other programs on the {@code PATH}, and where releases are installed. */
public final class ProgramLocator {
    private ProgramLocator() {}

    public static Optional<Path> find(String name) {
        return find(name, ProcessVariables.all().getOrDefault("PATH", "") + ":/usr/local/bin:/usr/bin");
    }

    /** Searches only these directories, which are separated by colons. */
    public static Optional<Path> find(String name, String searchPath) {
        return Stream.of(searchPath.split(":"))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, name))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }
}
