package io.etcdaws.node.certificates;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.node.ChildProcessRunner;
import io.etcdaws.node.Machine;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.certificates.PemSection;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.platform.os.FakeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** A node in a directory. Its programs are recorded, and not run. */
public final class TestNode {
    public static final Path RELEASED = Path.of("src/test/resources/released");
    public static final String AUTHORITY = "/root/authority.pem";
    public static final String CLIENT = "/root/client.pem";

    public final FakeClock clock = new FakeClock();
    public final List<String> calls = new ArrayList<>();
    public final Machine machine;
    public String address = "10.0.0.1";

    /** For a node that has both families. */
    public Optional<String> ipv6Address = Optional.empty();

    /** The result of all programs but ip and chown. */
    public Function<List<String>, ProgramRunner.Result> programs = _ -> new ProgramRunner.Result(0, "", "");

    public Function<Path, ProgramRunner.Result> chown = _ -> new ProgramRunner.Result(0, "", "");

    public TestNode(Path root) {
        machine = new Machine(root, (command, _) -> {
            calls.add(String.join(" ", command));
            return switch (command.getFirst()) {
                case "ip" -> route(command.getLast());
                case "chown" -> chown.apply(Path.of(command.getLast()));
                default -> programs.apply(command);
            };
        });
    }

    private ProgramRunner.Result route(String destination) {
        String source = destination.contains(":") ? ipv6Address.orElse(address) : address;
        return new ProgramRunner.Result(0, destination + " dev eth0 src " + source + " uid 0", "");
    }

    /** Takes the files of a released node, a day after they were made. */
    public void restore(String commit, String role) throws IOException {
        Path stored = RELEASED.resolve(commit + "/node/" + role);
        try (Stream<Path> files = Files.walk(stored)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                write("/" + stored.relativize(file), Files.readString(file));
            }
        }
        write(AUTHORITY, released(commit, "authority.pem"));
        write(CLIENT, released("fb450a68", "client.pem"));
        write("/var/lib/etcd/member/wal", "");
        clock.now = Instant.parse("2026-12-27T00:00:00Z");
    }

    public static String released(String commit, String name) throws IOException {
        return Files.readString(RELEASED.resolve(commit + "/node/" + name));
    }

    public void write(String file, String content) throws IOException {
        Files.createDirectories(machine.path(file).resolveSibling(""));
        Files.writeString(machine.path(file), content);
    }

    public String read(String file) throws IOException {
        return Files.readString(machine.path(file));
    }

    public Path path(PkiFile file) {
        return machine.path(file.path());
    }

    /** The content of all files but those of etcd, which change while it runs. */
    public Map<Path, String> files() throws IOException {
        Map<Path, String> all = new TreeMap<>();
        try (Stream<Path> files = Files.walk(machine.root())) {
            Path data = machine.path("/var/lib/etcd");
            for (Path file : files.filter(it -> !it.startsWith(data)).toList()) {
                all.put(file, Files.isDirectory(file) ? "" : Files.readString(file));
            }
        }
        return all;
    }

    /**
     * Lets OpenSSL create a certificate for 30 days. Returns it with its key, which is also the content of /root/NAME.pem.
     *
     * @param signer the name of an earlier one, or empty for a root
     * @param extensions with spaces between them
     */
    public PemSection certify(String name, String signer, String extensions) throws IOException {
        List<Object> words = new ArrayList<>(List.of(
                ("req -x509 -config /dev/null -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN="
                                + name)
                        .split(" ")));
        // Since OpenSSL 3.2, a certificate gets extensions even if none is asked for.
        if (extensions.isEmpty() && openssl("req", "-help").contains("-x509v1")) {
            words.add("-x509v1");
        }
        if (!signer.isEmpty()) {
            Path file = machine.path("/root/" + signer + ".pem");
            words.addAll(List.of("-CA", file, "-CAkey", file));
        }
        Stream.of(extensions.split(" "))
                .filter(it -> !it.isEmpty())
                .forEach(it -> words.addAll(List.of("-addext", it)));
        PemSection made = new PemSection(openssl(words.toArray()));
        assertEquals(1, made.certificates().size(), made.text());
        String content = made.trusted() + made.keys().getFirst();
        write("/root/" + name + ".pem", content);
        return new PemSection(content);
    }

    /** Returns what it prints, also if it fails. */
    public static String openssl(Object... arguments) throws IOException {
        List<String> command = Stream.concat(
                        Stream.of("openssl"), Stream.of(arguments).map(String::valueOf))
                .toList();
        ProgramRunner.Result result = new ChildProcessRunner(Map.of()).run(command, Map.of());
        return result.output() + result.errors();
    }
}
