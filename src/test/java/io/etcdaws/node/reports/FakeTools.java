package io.etcdaws.node.reports;

import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Puts shell scripts on the PATH of a command. Each call is recorded. */
record FakeTools(Path directory, CommandLines commandLines) {
    void add(String name, String script) throws IOException {
        Path file = Files.createDirectories(directory).resolve(name);
        Files.writeString(file, "#!/bin/sh\necho \"$*\" >>'" + directory + "/calls'\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        commandLines.environment.put("PATH", directory + ":/usr/bin:/bin");
    }

    /** The arguments of each call. */
    List<String> calls() throws IOException {
        return Files.readAllLines(directory.resolve("calls"));
    }
}
