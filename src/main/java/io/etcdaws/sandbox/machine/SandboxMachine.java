package io.etcdaws.sandbox.machine;

import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.sandbox.aws.EmulatedInstance;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/** Simulates a machine, with a directory as its disk, and etcd-aws and etcd as its services. */
public final class SandboxMachine {
    static final int MANAGEMENT_PORT = 2378;
    static final int CLIENT_PORT = 2379;
    static final int PEER_PORT = 2380;

    /** etcd really listens this many ports above the port of its {@link PortProxy}. */
    static final int ETCD_OFFSET = 10000;

    /** The quota is small, so that the database is soon full. */
    public static final long QUOTA_BYTES = 16L * 1024 * 1024;

    public enum EtcdState {
        DOWN,
        RUNS,
        HANGS
    }

    /** Holds what all machines share. {@code java} is the command that runs etcd-aws, and the directory {@code snapshots} stands for a bucket. */
    public record Host(
            EtcdBinary etcd,
            List<String> java,
            String apis,
            Path snapshots,
            ActorSystem<?> system,
            SandboxNetwork network,
            SocketOwners owners,
            boolean automaticRecovery) {
        /** Returns the variables that lead to the emulated AWS, and hide the user's own profiles. */
        Map<String, String> credentials() {
            return new HashMap<>(Map.of(
                    "AWS_ENDPOINT_URL",
                    apis,
                    "AWS_ACCESS_KEY_ID",
                    "sandbox",
                    "AWS_SECRET_ACCESS_KEY",
                    "sandbox",
                    "AWS_CONFIG_FILE",
                    "/dev/null",
                    "AWS_SHARED_CREDENTIALS_FILE",
                    "/dev/null"));
        }

        /** Returns when the newest snapshot was saved. */
        public Optional<Instant> newestSnapshot() {
            return subdirectories(snapshots.toFile())
                    .flatMap(Host::subdirectories)
                    .flatMap(cluster -> Stream.ofNullable(cluster.listFiles((_, name) -> name.endsWith(".db.gz"))))
                    .flatMap(Stream::of)
                    .map(file -> Instant.ofEpochMilli(file.lastModified()))
                    .max(Comparator.naturalOrder());
        }

        private static Stream<File> subdirectories(File directory) {
            return Stream.ofNullable(directory.listFiles(File::isDirectory)).flatMap(Stream::of);
        }
    }

    private static final String ONCE_LOG = "etcd-aws-once.log";
    private static final String PEERS_OF_START = "peers-of-start";

    /** Keeps a copy of the peers file, because periodic mode rewrites it soon after etcd has started. */
    private static final String START_ETCD =
            "cp \"$ETCD_AWS_PEERS_FILE_PATH\" peers-copy && mv peers-copy " + PEERS_OF_START + " && exec \"$0\"";

    private static final int DAMAGED_BYTES = 64 * 1024;
    private static final Duration RESTART_PAUSE = Duration.ofSeconds(3);

    private final Host host;
    private final EmulatedInstance instance;
    private final Path directory;
    private final String metadata;
    private final NodeServices services;
    private final List<PortProxy> proxies;
    private final SandboxAgent agent;
    private final NodeLog onceLog;
    private final NodeLog periodicLog;
    private boolean hangs;
    private boolean booting = true;

    /** A command stays in this set until all of its output is shown. */
    private final Set<Process> operatorCommands = ConcurrentHashMap.newKeySet();

    /** Creates a machine whose services start at the next {@link #supervise}. {@code metadata} is the URL of its instance metadata. */
    SandboxMachine(Host host, EmulatedInstance instance, Path directory, String metadata) throws IOException {
        this.host = host;
        this.instance = instance;
        this.directory = Files.createDirectories(directory);
        this.metadata = metadata;
        this.onceLog = new NodeLog(directory.resolve(ONCE_LOG));
        this.periodicLog = new NodeLog(directory.resolve(NodeServices.PROGRAM_LOG));
        List<String> etcd = List.of("sh", "-c", START_ETCD, host.etcd().path().toString());
        NodeServices.Setup setup =
                new NodeServices.Setup(directory, environment(), List.of(), command(), ONCE_LOG, etcd);
        this.services = new NodeServices(() -> setup, RESTART_PAUSE);
        services.etcd().enable();
        this.agent = new SandboxAgent(directory, environment(), command());
        this.proxies = List.of(new PortProxy(host, instance, CLIENT_PORT), new PortProxy(host, instance, PEER_PORT));
    }

    public String id() {
        return instance.id();
    }

    /** Returns the direct URL of etcd. */
    public String etcdUrl() {
        return url(CLIENT_PORT + ETCD_OFFSET);
    }

    /** Returns the URL for clients. Faults of the network between the nodes also affect this URL. */
    String clientUrl() {
        return url(CLIENT_PORT);
    }

    public String managementUrl() {
        return url(MANAGEMENT_PORT);
    }

    private String url(int port) {
        return "http://" + instance.address() + ":" + port;
    }

    public EtcdState etcdState() {
        if (hangs) {
            return EtcdState.HANGS;
        }
        return proxies.stream().allMatch(PortProxy::isOpen) ? EtcdState.RUNS : EtcdState.DOWN;
    }

    public int programStarts() {
        return services.periodic().starts();
    }

    List<Long> pids() {
        Stream<Long> others = operatorCommands.stream().map(ProcessTree::pids).flatMap(List::stream);
        return Stream.of(services.pids().stream(), others, agent.pids().stream())
                .flatMap(it -> it)
                .toList();
    }

    SandboxAgent agent() {
        return agent;
    }

    void supervise() {
        // Periodic mode would only wait for the lock of one-shot mode, and its start would take the CPU time from it.
        if (booting && (onceLog.contains("(rule ") || services.etcd().starts() > 1)) {
            booting = false;
            services.periodic().enable();
        }
        services.supervise();
        boolean runs = services.etcd().runs();
        proxies.forEach(proxy -> proxy.follow(runs));
    }

    public void runProgram(String arguments, Consumer<String> output) {
        run(withArguments(command(), arguments), output);
    }

    public void runProgram(List<String> arguments, Consumer<String> output, IntConsumer exitCode) {
        run(Stream.concat(command().stream(), arguments.stream()).toList(), output, exitCode);
    }

    /** The script gets the argument as {@code $0}, and runs etcd-aws as {@code "$@"}. */
    public void runScript(String script, String argument, Consumer<String> output) {
        run(
                Stream.concat(Stream.of("sh", "-c", script, argument), command().stream())
                        .toList(),
                output);
    }

    public void runEtcdctl(String arguments, Consumer<String> output) {
        run(withArguments(List.of(host.etcd().etcdctl().toString()), arguments), output);
    }

    private static List<String> withArguments(List<String> program, String arguments) {
        Stream<String> words = Stream.of(arguments.split("\\s+", -1)).filter(word -> !word.isEmpty());
        return Stream.concat(program.stream(), words).toList();
    }

    public void run(List<String> command, Consumer<String> output) {
        run(command, output, _ -> {});
    }

    private void run(List<String> command, Consumer<String> output, IntConsumer exitCode) {
        Map<String, String> environment = environment();
        environment.put("ETCDCTL_ENDPOINTS", etcdUrl());
        environment.put("LC_ALL", "C.UTF-8");
        ProcessTree.run(ProcessTree.command(directory, environment, command), operatorCommands, output, exitCode);
    }

    boolean isBusy() {
        return !operatorCommands.isEmpty();
    }

    public void killEtcd() {
        services.etcd().kill();
        hangs = false;
        proxies.forEach(proxy -> proxy.follow(false));
    }

    public void hang() {
        services.etcd().signal("STOP");
        hangs = services.etcd().runs();
    }

    public void resume() {
        services.etcd().signal("CONT");
        hangs = false;
    }

    /** Deletes etcd's data and restarts the machine. */
    public void wipe() {
        powerOff();
        try {
            ScratchDirectory.deleteTree(data());
        } catch (IOException e) {
            throw new SandboxException("cannot delete " + data() + ": " + e);
        }
        services.boot();
    }

    /** Kills etcd, and overwrites the beginning of its database, so that it fails at every start. */
    public void damage() {
        killEtcd();
        try {
            Files.write(data().resolve("member/snap/db"), new byte[DAMAGED_BYTES], StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new SandboxException("cannot damage the database of " + id() + ": " + e);
        }
    }

    void powerOff() {
        operatorCommands.forEach(ChildProcess::kill);
        agent.powerOff();
        services.powerOff();
        killEtcd();
    }

    public List<String> logs(int most) {
        return Stream.of(onceLog, periodicLog, new NodeLog(directory.resolve(NodeServices.ETCD_LOG)))
                .flatMap(log -> log.tail(most))
                .toList();
    }

    public NodeNews news() {
        // The file is read before the log, so that the log has all lines that have led to the file.
        List<String> peersFile = takePeersOfStart();
        return new NodeNews(id(), onceLog.newLines(), periodicLog.newLines(), peersFile);
    }

    private List<String> takePeersOfStart() {
        Path copy = directory.resolve(PEERS_OF_START);
        try {
            List<String> lines = Files.readAllLines(copy);
            Files.delete(copy);
            return lines;
        } catch (IOException _) {
            return List.of(); // etcd has not started since the last call.
        }
    }

    private Path data() {
        return directory.resolve("data");
    }

    /** Returns the command that runs etcd-aws. It contains the directory, so that the processes can be recognized. */
    private List<String> command() {
        List<String> command = new ArrayList<>(host.java());
        command.add(1, "-Dsandbox.node=" + directory);
        return command;
    }

    private Map<String, String> environment() {
        Map<String, String> environment = host.credentials();
        environment.put("PATH", host.etcd().path().getParent() + ":/usr/bin:/bin");

        environment.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", metadata);
        environment.put(
                "ETCD_AWS_PEERS_FILE_PATH", directory.resolve("etcd-peers").toString());
        environment.put("ETCD_AWS_MANAGEMENT_ADDRESS", instance.address() + ":" + MANAGEMENT_PORT);
        environment.put("ETCD_AWS_SNAPSHOT_LOCATION", host.snapshots().toUri().toString());
        environment.put("ETCD_AWS_RECOVERY_AUTOMATIC", host.automaticRecovery() ? "on" : "off");
        // The times are shorter than on AWS, because people watch.
        environment.put("ETCD_AWS_RECONCILE_INTERVAL", "2s");
        environment.put("ETCD_AWS_AWS_SCAN_MAX_AGE", "500ms");
        environment.put("ETCD_AWS_BOOTSTRAP_STABLE_MARGIN", "1s");
        environment.put("ETCD_AWS_METADATA_WATCH_INTERVAL", "1s");
        environment.put("ETCD_AWS_MEMBERSHIP_REMOVE_AFTER", "20s");
        environment.put("ETCD_AWS_RECOVERY_AFTER", "30s");
        environment.put("ETCD_AWS_ETCD_DATA_DIR", data().toString());
        environment.put(
                "ETCD_AWS_ETCD_LOG_FILE",
                directory.resolve(NodeServices.ETCD_LOG).toString());
        environment.put("ETCD_DATA_DIR", data().toString());
        environment.put("ETCD_LISTEN_CLIENT_URLS", etcdUrl());
        environment.put("ETCD_ADVERTISE_CLIENT_URLS", clientUrl());
        environment.put("ETCD_LISTEN_PEER_URLS", url(PEER_PORT + ETCD_OFFSET));
        environment.put("ETCD_INITIAL_ADVERTISE_PEER_URLS", url(PEER_PORT));
        environment.put("ETCD_QUOTA_BACKEND_BYTES", Long.toString(QUOTA_BYTES));
        environment.put("ETCD_AUTO_COMPACTION_MODE", "revision");
        environment.put("ETCD_AUTO_COMPACTION_RETENTION", "1000");
        environment.put("ETCD_LOGGER", "zap");
        environment.put("ETCD_LOG_LEVEL", "warn");
        return environment;
    }
}
