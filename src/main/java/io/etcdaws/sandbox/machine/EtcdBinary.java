package io.etcdaws.sandbox.machine;

import static io.etcdaws.sandbox.machine.SandboxException.require;

import io.etcdaws.platform.os.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The etcd program. */
public record EtcdBinary(Path path, String version) {
    private static final Pattern VERSION = Pattern.compile("etcd Version: ((\\d+)\\.(\\d+)\\S*)");

    private static final String HOW_TO_GET_IT = """
            Get one, 3.4 or newer:
              Debian, Ubuntu   apt-get install etcd-server etcd-client
              Fedora           dnf install etcd
              macOS            brew install etcd
              any other        https://github.com/etcd-io/etcd/releases
            and put it on the PATH, or name it with --etcd PATH.""";

    /**
     * Finds etcd.
     *
     * @param given the program or its directory
     * @param searchPath the variable PATH
     */
    public static EtcdBinary find(Optional<Path> given, String searchPath) {
        Stream<Path> places = given.map(path -> Stream.of(path, path.resolve("etcd"), path.resolve("bin/etcd")))
                .orElseGet(() ->
                        Stream.of(searchPath.split(File.pathSeparator, -1)).map(it -> Path.of(it, "etcd")));
        String missing = given.map(path -> "there is no etcd at " + path).orElse("found no etcd on the PATH");
        Path found = places.filter(path -> Files.isRegularFile(path) && Files.isExecutable(path))
                .findFirst()
                .orElseThrow(() -> new SandboxException(missing + ". " + HOW_TO_GET_IT));
        return new EtcdBinary(found.toAbsolutePath(), version(found));
    }

    /** etcd's client, which must be beside it. */
    Path etcdctl() {
        Path etcdctl = path.resolveSibling("etcdctl");
        require(Files.isExecutable(etcdctl), "the etcd at " + path + " has no etcdctl beside it. " + HOW_TO_GET_IT);
        return etcdctl;
    }

    private static String version(Path etcd) {
        String output = askForVersion(etcd);
        String first = output.lines().findFirst().orElse("");
        Matcher version = VERSION.matcher(output);
        require(version.find(), etcd + " does not report an etcd version, but '" + first + "'. " + HOW_TO_GET_IT);
        int major = Integer.parseInt(version.group(2));
        boolean recent = major > 3 || (major == 3 && Integer.parseInt(version.group(3)) >= 4);
        require(recent, etcd + " is " + version.group(1) + ", which is too old for the sandbox. " + HOW_TO_GET_IT);
        return version.group(1);
    }

    private static String askForVersion(Path etcd) {
        try {
            ProcessBuilder command = new ProcessBuilder(etcd.toString(), "--version").redirectErrorStream(true);
            return ChildProcess.run(command, Duration.ofMinutes(1), "Check that it is etcd")
                    .output();
        } catch (IOException e) {
            throw new SandboxException(etcd + " cannot be started: " + e.getMessage() + ". " + HOW_TO_GET_IT);
        }
    }
}
