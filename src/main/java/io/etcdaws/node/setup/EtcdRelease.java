package io.etcdaws.node.setup;

import io.etcdaws.model.PasswordRedactor;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The etcd that the options name.
 *
 * @param source for messages, without a password
 * @param programs the unpacked files, by the path where they belong; empty if this release is installed
 */
record EtcdRelease(String source, String checksum, Map<String, Path> programs) {
    private static final String RELEASES = "https://github.com/etcd-io/etcd/releases/download/v";

    /** The machine type in the header of an ELF file. */
    private static final int PROCESSOR_FROM = 18;

    private static final int PROCESSOR_TO = 20;

    /** A new permission takes some seconds to apply. */
    private static final List<Duration> PAUSES_FOR_S3 =
            List.of(Duration.ofSeconds(1), Duration.ofSeconds(2), Duration.ofSeconds(4));

    /** Downloads and unpacks it, so that a damaged archive or a wrong architecture fails before anything is changed. */
    static Optional<EtcdRelease> fetch(SetupHost host, SetupOptions options)
            throws IOException, CommandFailedException {
        if (options.etcd().isEmpty()) {
            return Optional.empty();
        }
        String source = options.etcd().get();
        String checksum = options.etcdChecksum().orElse("");
        if (options.etcdVersion().isPresent()) {
            String processor = processorName(host).replace("x86_64", "amd64").replace("aarch64", "arm64");
            String name = "etcd-v" + source + "-linux-" + processor + ".tar.gz";
            checksum = checksum.isEmpty() ? publishedChecksum(host, RELEASES + source + "/SHA256SUMS", name) : checksum;
            source = RELEASES + source + "/" + name;
        }
        boolean installed =
                host.machine().read(NodePaths.ETCD_CHECKSUM).orElse("").strip().equals(checksum)
                        && Files.isExecutable(host.path(NodePaths.ETCD));
        return Optional.of(new EtcdRelease(
                PasswordRedactor.hidden(source), checksum, installed ? Map.of() : unpack(host, source, checksum)));
    }

    private static String publishedChecksum(SetupHost host, String list, String name)
            throws IOException, CommandFailedException {
        Path sums = host.work().resolve("sums");
        host.say("fetching " + list);
        host.cloud().fetch(list, sums);
        return Files.readAllLines(sums).stream()
                .filter(line -> line.endsWith(" " + name))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .findFirst()
                .orElseThrow(() -> SetupHost.failure(list + " has no checksum for " + name + ": give --etcd-sha256"));
    }

    private static Map<String, Path> unpack(SetupHost host, String source, String checksum)
            throws IOException, CommandFailedException {
        Path archive = host.work().resolve("etcd.tar.gz");
        host.say("fetching " + source);
        download(host, source, archive);
        String actual = host.programs().require("sha256sum", archive.toString()).split(" ", 2)[0];
        if (!actual.equals(checksum)) {
            throw SetupHost.failure(source + " has the SHA-256 " + actual + ", not " + checksum
                    + ": it is damaged, or it is the wrong file; nothing of it was installed");
        }
        Path directory = Files.createDirectory(host.work().resolve("etcd"));
        host.programs().require("tar", "-xzf", archive.toString(), "-C", directory.toString(), "--no-same-owner");
        Map<String, Path> programs = new LinkedHashMap<>();
        for (String name : List.of("etcd", "etcdctl", "etcdutl")) { // Older releases have no etcdutl.
            try (Stream<Path> found = Files.find(
                    directory, Integer.MAX_VALUE, (file, its) -> its.isRegularFile() && file.endsWith(name))) {
                found.findFirst().ifPresent(file -> programs.put(NodePaths.BINARIES + "/" + name, file));
            }
        }
        Path etcd = programs.get(NodePaths.ETCD);
        if (etcd == null) {
            throw SetupHost.failure("there is no etcd in " + source);
        }
        if (!Arrays.equals(processorOf(etcd), processorOf(host.path("/bin/sh")))) {
            throw SetupHost.failure(source + " does not match this machine's architecture (" + processorName(host)
                    + "): use the matching archive; nothing was installed");
        }
        return programs;
    }

    private static void download(SetupHost host, String source, Path target) throws IOException {
        Retry.after(PAUSES_FOR_S3)
                .call(
                        () -> {
                            host.cloud().fetch(source, target);
                            return target;
                        },
                        e -> e instanceof IOException && source.startsWith("s3://"));
    }

    private static String processorName(SetupHost host) throws IOException {
        return host.programs().require("uname", "-m");
    }

    private static byte[] processorOf(Path program) throws IOException {
        try (InputStream file = Files.newInputStream(program)) {
            return Arrays.copyOfRange(
                    Arrays.copyOf(file.readNBytes(PROCESSOR_TO), PROCESSOR_TO), PROCESSOR_FROM, PROCESSOR_TO);
        }
    }

    /** Empty if this release is installed. */
    Optional<Path> newEtcd() {
        return Optional.ofNullable(programs.get(NodePaths.ETCD));
    }
}
