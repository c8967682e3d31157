package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Processes.Running;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.released.Release;
import io.etcdaws.sandbox.aws.ControlledGroup;
import io.etcdaws.sandbox.machine.ControlledServices;
import io.etcdaws.sandbox.machine.NodeServices;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Runs one instance of the group: its own loopback address, peers file, data directory, and etcd. */
public final class LabNode {
    /** etcd-aws itself times out after 5 minutes. This limit leaves a margin for a busy machine. */
    public static final Duration LIMIT = Duration.ofMinutes(6);

    /** Most runs of a test end within seconds, so the compilers that the launcher allows would cost more CPU time than they save. */
    private static final String LESS_COMPILING = "-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10"
            + " -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining";

    private final ControlledGroup emulatedGroup;
    private final String id;
    private final String address;
    private final Path directory;
    private volatile Etcd version;
    private final List<String> etcdFlags;
    private final Map<String, String> variables = new LinkedHashMap<>();
    private volatile List<String> program = Tools.runJar();
    private Optional<String> ipv6Address = Optional.empty();
    private String clientScheme = "http";
    private String peerScheme = "http";
    private int clientPort = 2379;
    private int peerPort = 2380;
    private List<String> serviceArguments = List.of();
    private boolean hasLabPort = true;
    private List<String> namespace = List.of();
    private List<String> asGroup = List.of();
    private List<String> etcdPrefix = List.of();
    private volatile boolean notifiesOften;
    private int runs;
    private final ControlledServices machine;

    LabNode(
            ControlledGroup emulatedGroup,
            String id,
            String address,
            Path directory,
            Etcd version,
            List<String> etcdFlags) {
        this.emulatedGroup = emulatedGroup;
        this.id = id;
        this.address = address;
        this.directory = directory.resolve(id);
        this.version = version;
        this.etcdFlags = new ArrayList<>(etcdFlags);
        variables.put("PATH", pathWith(version));
        variables.put("ETCD_AWS_PEERS_FILE_PATH", peersFile().toString());
        variables.put("JVM_OPTIONS", LESS_COMPILING);
        // A new cluster is formed sooner than by default.
        variables.put("ETCD_AWS_BOOTSTRAP_STABLE_MARGIN", "1s");
        variables.put("ETCD_AWS_AWS_SCAN_MAX_AGE", "500ms");
        machine = new ControlledServices(this::setup, Duration.ofSeconds(1));
        this.directory.toFile().mkdirs();
        Processes.supervise(machine);
    }

    public String id() {
        return id;
    }

    public String address() {
        return address;
    }

    /** Adds an address to the loopback interface until {@link #close}. The harness still reaches the node at {@link #address}. */
    void listenAtIpv6(String added) {
        Processes.run("ip -6 address replace " + added + "/128 dev lo nodad");
        ipv6Address = Optional.of(added);
    }

    /** Returns the address in etcd's URLs, without brackets. */
    public String etcdAddress() {
        return ipv6Address.orElse(address);
    }

    private String host() {
        return ipv6Address.map(it -> "[" + it + "]").orElse(address);
    }

    public String clientUrl() {
        return clientScheme + "://" + host() + ":" + clientPort;
    }

    public String peerUrl() {
        return peerScheme + "://" + host() + ":" + peerPort;
    }

    /** Returns a client URL that only the tests use. It needs no certificate. */
    public String labUrl() {
        return "http://" + address + ":2377";
    }

    public Path directory() {
        return directory;
    }

    public Path peersFile() {
        return directory.resolve("etcd-peers");
    }

    public Path dataDirectory() {
        return directory.resolve("data");
    }

    /** Sets a variable for the runs that follow. */
    public LabNode with(String variable, String value) {
        variables.put(variable, value);
        return this;
    }

    public LabNode without(String variable) {
        variables.remove(variable);
        return this;
    }

    public String variable(String name) {
        return Objects.requireNonNull(variables.get(name));
    }

    /** Installs another release of etcd and its tools for the next start. */
    public LabNode withEtcd(Etcd next) {
        version = next;
        return with("PATH", pathWith(next));
    }

    private static String pathWith(Etcd version) {
        return Path.of(version.binary("etcd")).getParent() + ":/usr/bin:/bin";
    }

    public LabNode withEtcdFlag(String flag) {
        etcdFlags.add(flag);
        return this;
    }

    /** Sets whether etcd also listens at {@link #labUrl} from its next start. A second flag cannot close the port, because etcd uses the URLs of both. */
    public LabNode withLabPort(boolean open) {
        hasLabPort = open;
        return this;
    }

    /** Makes etcd send progress notifications every two seconds, and not every ten minutes. */
    void notifyingOften() {
        notifiesOften = true;
    }

    /** Configures the data directory, so that etcd-aws can recognize it as empty. */
    public LabNode knowingItsData() {
        return with("ETCD_AWS_ETCD_DATA_DIR", dataDirectory().toString());
    }

    /** Gives these arguments to etcd-aws when it runs as a service. */
    public LabNode withArguments(String... arguments) {
        serviceArguments = List.of(arguments);
        return this;
    }

    /** Installs a release of etcd-aws, with its own launcher, for the runs that follow. It may have to be built first. */
    public LabNode withRelease(Release release) {
        Path checkout = release.built();
        program = List.of(
                "env",
                "ETCD_AWS_JAVA_HOME=" + Tools.required("lab.java.home"),
                "JVM_JAR=" + checkout.resolve("target/etcd-aws.jar"),
                "JVM_ARCHIVE=" + directory.resolve("none/classes.jsa"),
                "JVM_SETTINGS=/dev/null",
                checkout.resolve("scripts/etcd-aws").toString());
        return this;
    }

    /** Overrides a variable of the launcher, such as for a Java or a jar that the test may change. */
    public LabNode launchedWith(String variable, Path value) {
        program = program.stream()
                .map(word -> word.startsWith(variable + "=") ? variable + "=" + value : word)
                .toList();
        return this;
    }

    /** Installs the jar under test for the runs that follow. */
    public void upgrade() {
        program = Tools.runJar();
    }

    /** Makes this node a member that somebody has set up by hand. Its unit sets the member's name after it has read the peers file. */
    public void setUpByHand(String name, String peerUrl) {
        etcdPrefix = List.of("env", "ETCD_NAME=" + name);
        etcdFlags.add("--initial-advertise-peer-urls=" + peerUrl);
    }

    /** Makes the machine's programs resolve host names from this file instead of {@code /etc/hosts}. */
    public void resolvingBy(Path hosts) {
        namespace = List.of(
                "unshare", "--mount", "sh", "-c", "mount --bind \"$0\" /etc/hosts && exec \"$@\"", hosts.toString());
    }

    /** Runs the services with their own group id, so that {@link Firewall} can match their packets. Requires root. */
    public LabNode behindFirewall() {
        Firewall.mark(this);
        asGroup = List.of("setpriv", "--regid", Long.toString(Firewall.groupId(this)), "--clear-groups", "--");
        return this;
    }

    /** Sets where etcd listens. etcd-aws is not told. */
    public LabNode listening(String clientScheme, int clientPort, String peerScheme, int peerPort) {
        this.clientScheme = clientScheme;
        this.clientPort = clientPort;
        this.peerScheme = peerScheme;
        this.peerPort = peerPort;
        return this;
    }

    /** Lets etcd listen with https on the same ports. */
    public LabNode listeningWithTls() {
        return listening("https", clientPort, "https", peerPort);
    }

    /** Enables TLS for etcd with these flags, and for etcd-aws with these curl options. */
    void withTls(List<String> flags, String curlOptions) {
        listeningWithTls();
        etcdFlags.addAll(flags);
        variables.put("ETCD_CLIENT_SCHEME", "https");
        variables.put("ETCD_PEER_SCHEME", "https");
        variables.put("ETCD_CURLOPTS", curlOptions);
    }

    public Running start(String... arguments) {
        return start(program, arguments);
    }

    /** Starts the jar, and answers its question with the first line that is written to this named pipe. */
    public Running startAnswering(Path pipe, String... arguments) {
        Processes.run("mkfifo " + pipe);
        return start(concat(List.of("sh", "-c", "exec \"$@\" <>\"$0\"", pipe.toString()), program), arguments);
    }

    /** Starts periodic mode through a command that ends by running its arguments. */
    public Running startThrough(List<String> wrapper) {
        return start(concat(wrapper, program));
    }

    private Running start(List<String> command, String... arguments) {
        runs++;
        return Processes.start(directory, "run-" + runs, variables, concat(command, List.of(arguments)));
    }

    /** Runs the jar and waits until it exits. */
    public Result run(String... arguments) {
        return start(arguments).await(LIMIT);
    }

    /** Starts the jar without the launcher. */
    Running startPlainly(String... arguments) {
        return start(Tools.runJarPlainly(), arguments);
    }

    /** Runs one-shot mode, which must succeed. Returns the peers file without the initial cluster token. */
    public String onceSucceeds(String... arguments) {
        run(Stream.concat(Stream.of("--once"), Stream.of(arguments)).toArray(String[]::new))
                .succeeded();
        return peers().replaceFirst("ETCD_INITIAL_CLUSTER_TOKEN=.*\n", "");
    }

    public String peers() {
        return assertDoesNotThrow(() -> Files.readString(peersFile()));
    }

    /** Puts a peers file in place that the program has not written. */
    public void writePeersFile(String file) {
        assertDoesNotThrow(() -> Files.writeString(peersFile(), file));
    }

    /** Starts this node's etcd from the peers file, as its unit does after the start decision. */
    public void startEtcd() {
        machine.startEtcdUnchecked();
    }

    /** Runs one-shot mode and then starts etcd, as its unit does. Returns the peers file like {@link #onceSucceeds}. */
    public String decideAndStartEtcd(String... arguments) {
        String file = onceSucceeds(arguments);
        startEtcd();
        return file;
    }

    private List<String> etcdCommand() {
        List<String> command = List.of(
                version.binary("etcd"),
                // No machine really loses power here, so writes survive without fsync.
                "--unsafe-no-fsync",
                "--data-dir=" + dataDirectory(),
                "--listen-client-urls=" + clientUrl() + (hasLabPort ? "," + labUrl() : ""),
                "--advertise-client-urls=" + clientUrl(),
                "--listen-peer-urls=" + peerUrl(),
                "--initial-advertise-peer-urls=" + peerUrl());
        return concat(command, etcdFlags);
    }

    private NodeServices.Setup setup() {
        return new NodeServices.Setup(
                directory,
                variables,
                concat(namespace, asGroup),
                concat(program, serviceArguments),
                NodeServices.PROGRAM_LOG,
                concat(concat(etcdPrefix, progressNotifications()), etcdCommand()));
    }

    /** A variable, because a release that does not know it only warns. */
    private List<String> progressNotifications() {
        String prefix = version.compareTo(Etcd.V3_6) < 0 ? "ETCD_EXPERIMENTAL" : "ETCD";
        return notifiesOften ? List.of("env", prefix + "_WATCH_PROGRESS_NOTIFY_INTERVAL=2s") : List.of();
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    public ControlledServices machine() {
        return machine;
    }

    public Result etcdctl(String... arguments) {
        List<String> etcdctl =
                List.of(Etcd.CURRENT.binary("etcdctl"), "--command-timeout=3s", "--endpoints=" + labUrl());
        List<String> command = concat(etcdctl, List.of(arguments));
        return Processes.start(directory, "etcdctl-" + System.nanoTime(), Map.of("ETCDCTL_API", "3"), command)
                .await(Duration.ofSeconds(30));
    }

    /** Repeats a command that etcd refuses for some seconds, such as a change of the members after a start, or a write in an election. */
    public void etcdctlUntilAccepted(String... arguments) {
        Awaitility.await("etcdctl " + List.of(arguments))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> etcdctl(arguments).exitCode() == 0);
    }

    /** Kills etcd to simulate a lost machine. Its port then refuses connections. */
    public void killEtcd() {
        machine.etcd().kill();
    }

    public void wipeData() {
        Processes.run("rm -rf " + dataDirectory());
    }

    /** Returns the number of member directories that etcd-aws has set aside. */
    public long dataSetAside() {
        return dataDirectory().toFile().list((_, name) -> name.startsWith("member.old-")).length;
    }

    /** Terminates the instance and stops its processes. */
    public void terminate() {
        close();
        emulatedGroup.remove(id);
    }

    public void close() {
        machine.powerOff();
        Firewall.heal(this);
        ipv6Address.ifPresent(it -> Processes.shell("ip -6 address delete " + it + "/128 dev lo"));
    }
}
