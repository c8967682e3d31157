package io.etcdaws.node.setup;

import io.etcdaws.node.ChildProcessRunner;
import io.etcdaws.node.Machine;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.TlsMode;
import io.etcdaws.node.takeover.TakeOverCluster;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.os.FakeClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A machine in a directory, with the package installed. Its programs succeed and print nothing, unless a test says otherwise. */
public final class FakeHost implements SetupHost.Opener, SetupHost.Cloud, SetupHost.Certificates, ProgramRunner {
    public interface Answer {
        Result to(List<String> command) throws IOException;
    }

    /** Of programs and of AWS, without the root directory. */
    public final List<String> calls = new ArrayList<>();

    public final Map<String, Path> downloads = new HashMap<>();
    public final FakeClock clock = new FakeClock();
    public final Machine machine;
    public TlsMode authority = TlsMode.SEPARATE_AUTHORITIES;
    public int deniedDownloads;
    public Optional<TakeOverCluster> cluster = Optional.empty();

    /** Comes between setup and each program. */
    public UnaryOperator<Answer> fault = answer -> answer;

    public String etcdVersions = "";

    /** Whether the real clients call the servers that the environment names. */
    public boolean usesSdk;

    private final Path directory;
    private final List<Map.Entry<String, Answer>> answers = new ArrayList<>();

    public FakeHost(Path directory) throws IOException {
        clock.now = Instant.parse("2026-12-26T12:00:00Z");
        this.directory = directory.toRealPath();
        this.machine = new Machine(Files.createDirectory(this.directory.resolve("root")), this);
        for (String unit :
                List.of("etcd.service", "etcd.service.d/etcd-aws.conf", "etcd.service.d/etcd-aws-restrict.conf")) {
            write("/opt/etcd-aws/systemd/" + unit, Files.readString(Path.of("scripts/node", unit)));
        }
        write("/bin/sh", program("amd", "sh"));
        write("/dev/console", "");
        write(SetupUndoLog.LOCK, "");
        prints("id -u", "0");
        prints("uname -m", "x86_64");
        for (String failing : List.of("mountpoint", "systemctl -q is-", "systemctl cat", "blkid")) {
            exits(failing, 2);
        }
    }

    /** Has two letters of the processor where an ELF header has it. */
    public static String program(String processor, String rest) {
        return " ".repeat(18) + processor + rest;
    }

    /** For each command that starts with this text. The last one counts. */
    public void on(String start, Answer answer) {
        answers.add(0, Map.entry(start, answer));
    }

    public void prints(String start, String output) {
        on(start, _ -> new Result(0, output, ""));
    }

    public void exits(String start, int code) {
        on(start, _ -> new Result(code, "", code == 0 ? "" : "it said no\n"));
    }

    public Path write(String file, String content) throws IOException {
        Files.createDirectories(machine.path(file).resolveSibling(""));
        return Files.writeString(machine.path(file), content);
    }

    public String read(String file) throws IOException {
        return Files.readString(machine.path(file));
    }

    /** The mode and content of each file and directory, and the target of each link. */
    public Map<String, String> files() throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(machine.root())) {
            for (Path file : all.toList()) {
                files.put(
                        machine.root().relativize(file).toString(),
                        Files.isSymbolicLink(file)
                                ? "-> " + Files.readSymbolicLink(file)
                                : Files.getAttribute(file, "unix:mode") + " "
                                        + (Files.isRegularFile(file)
                                                ? Files.readString(file, StandardCharsets.ISO_8859_1)
                                                : ""));
            }
        }
        return files;
    }

    /** Packs an etcd, and returns the options that install it. */
    public String release(String source, String etcd) throws IOException {
        Path content = Files.createTempDirectory(directory, "release");
        Files.writeString(Files.createDirectory(content.resolve("etcd-linux")).resolve("etcd"), etcd);
        Files.writeString(content.resolve("etcd-linux/etcdctl"), etcd.replace("etcd Version", "etcdctl version"));
        Path archive = content.resolve("etcd.tar.gz");
        run("tar", "-czf", archive.toString(), "-C", content.toString(), "etcd-linux");
        downloads.put(source, archive);
        return "--etcd " + source + " --etcd-sha256 "
                + require("sha256sum", archive.toString()).substring(0, 64);
    }

    public List<String> calls(String start) {
        return calls.stream().filter(call -> call.startsWith(start)).toList();
    }

    @Override
    public SetupHost open(CommandSession session, SetupOptions options) throws IOException {
        SetupHost.Cloud cloud = usesSdk
                ? new LocalSetupHost(session, machine, LocalSetupHost.environment(session.environment(), options))
                : this;
        return new SetupHost(
                machine,
                cloud,
                this,
                Files.createTempDirectory(directory, "work"),
                session.terminal().errors());
    }

    @Override
    public Result run(List<String> command, Map<String, String> variables) throws IOException {
        if (Set.of("tar", "sha256sum").contains(command.getFirst())) {
            return new ChildProcessRunner(System.getenv()).run(command, variables);
        }
        String line = String.join(" ", command).replace(machine.root().toString(), "");
        calls.add(line);
        return fault.apply(same -> answer(same, line)).to(command);
    }

    private Result answer(List<String> command, String line) throws IOException {
        for (Map.Entry<String, Answer> answer : answers) {
            if (line.startsWith(answer.getKey())) {
                return answer.getValue().to(command);
            }
        }
        // A program of a release prints its own content.
        return new Result(
                0,
                line.matches(".* --version|.*etcdctl version") ? Files.readString(Path.of(command.getFirst())) : "",
                "");
    }

    @Override
    public void fetch(String source, Path target) throws IOException {
        calls.add("fetch " + source);
        Path file = downloads.get(source);
        if (file == null || deniedDownloads-- > 0) {
            throw new IOException("cannot fetch " + source);
        }
        Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public String etcdVersions(TlsMode tls) {
        return etcdVersions;
    }

    @Override
    public String instanceId() {
        return "i-1";
    }

    @Override
    public String region() {
        return "eu-west-1";
    }

    @Override
    public Optional<String> signal(String stack, String resource, boolean success) {
        calls.add("aws signal " + stack + " " + resource + " " + success);
        return Optional.empty();
    }

    @Override
    public void log(String group, String stream, String line) {
        calls.add("aws log " + group + " " + stream + " " + line);
    }

    @Override
    public void abandonLaunch(SetupOptions options, Runnable lastWords) {
        lastWords.run();
        calls.add("aws abandon");
    }

    @Override
    public TlsMode checkAuthority(String source, List<String> names, Consumer<String> warnings) throws IOException {
        checkClient(source);
        return authority;
    }

    @Override
    public void checkClient(String source) throws IOException {
        if (source.equals("/missing")) {
            throw new IOException("cannot read /missing");
        }
    }

    @Override
    public List<String> renew() throws IOException {
        require("renew");
        return List.of();
    }
}
