package io.etcdaws.it;

import com.google.gson.JsonObject;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.sandbox.aws.ControlledAws;
import io.etcdaws.sandbox.aws.ControlledGroup;
import io.etcdaws.sandbox.aws.EmulatedInstance;
import io.etcdaws.sandbox.aws.SubnetType;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assertions;

/** Runs an auto scaling group with its nodes. Every group has its own emulated AWS and a /24 of loopback addresses. */
public final class LabGroup {
    private static final AtomicInteger NUMBERS = new AtomicInteger(1);

    public static final ActorSystem<Void> SYSTEM = ActorSystem.create(Behaviors.empty(), "aws");

    private final ControlledGroup emulatedGroup;
    private final ControlledAws aws;
    private final String apis;
    private final Path directory;
    private final Etcd version;
    private final List<String> etcdFlags;
    private final List<LabNode> nodes = new CopyOnWriteArrayList<>();
    private Optional<OrdinaryClients> clients = Optional.empty();

    /** Creates a group with as many running instances as desired, and without lifecycle hooks. It never scales by itself. */
    public LabGroup(int desired, Path directory, Etcd version, String... etcdFlags) {
        int number = NUMBERS.getAndIncrement();
        this.emulatedGroup =
                new ControlledGroup("etcd-" + number, Tools.network() + number, desired, InstantSource.system());
        this.aws = new ControlledAws(SYSTEM, emulatedGroup);
        this.apis = aws.serveApis("127.0.0.1").toCompletableFuture().join();
        this.directory = directory;
        this.version = version;
        this.etcdFlags = List.of(etcdFlags);
        emulatedGroup.setHooks(false);
        IntStream.range(0, desired).forEach(_ -> launch());
    }

    private LabNode addNode(EmulatedInstance instance) {
        LabNode node = nodeOf(instance, instance.id());
        if (emulatedGroup.subnet().hasIpv6()) {
            node.listenAtIpv6(instance.ipv6Address());
        }
        if (clients.isPresent()) {
            node.notifyingOften();
        }
        nodes.add(node);
        return node;
    }

    /** Gives the group {@link OrdinaryClients}, which need no login. */
    public LabGroup withOrdinaryClients() {
        return withOrdinaryClients(node -> List.of("--endpoints=" + node.labUrl()));
    }

    /** The same with other options of etcdctl. */
    public LabGroup withOrdinaryClients(Function<LabNode, List<String>> options) {
        nodes.forEach(LabNode::notifyingOften);
        clients = Optional.of(new OrdinaryClients(this::nodes, options));
        return this;
    }

    /** Waits until the ordinary clients have worked, if the group has them. */
    public void awaitClients() {
        clients.ifPresent(OrdinaryClients::awaitAll);
    }

    /** Gives all instances, also later ones, an IPv6 address at which their etcd listens. etcd-aws is not told. Requires root. */
    public LabGroup withIpv6(SubnetType subnet) {
        emulatedGroup.setSubnet(subnet);
        nodes.forEach(node ->
                node.listenAtIpv6(emulatedGroup.find(node.id()).orElseThrow().ipv6Address()));
        return this;
    }

    /** Returns a machine in the group's network that AWS does not list. */
    public LabNode outsider(String name) {
        String address = node(0).address().replaceFirst("\\d+$", "250");
        return nodeOf(new EmulatedInstance(250, address, "us-east-1a", "InService", "running", Instant.now()), name);
    }

    private LabNode nodeOf(EmulatedInstance instance, String name) {
        String metadata = aws.serveMetadata(instance).toCompletableFuture().join();
        return new LabNode(emulatedGroup, name, instance.address(), directory, version, etcdFlags)
                .with("AWS_ENDPOINT_URL", apis)
                .with("AWS_EC2_METADATA_SERVICE_ENDPOINT", metadata);
    }

    public LabNode launch() {
        return addNode(emulatedGroup.add());
    }

    /** Lets the group act by itself once, and returns the nodes of its new instances. */
    public List<LabNode> advance() {
        emulatedGroup.advance();
        return emulatedGroup.inGroup().stream()
                .filter(it ->
                        it.isOn() && nodes.stream().noneMatch(node -> node.id().equals(it.id())))
                .map(this::addNode)
                .toList();
    }

    public LabNode launchAt(String address) {
        return addNode(emulatedGroup.addAt(address));
    }

    /** Runs the only command of the AWS CLI with this action that the text advises, against this group's AWS. */
    public void runAdvised(String action, String text) {
        List<String> advised = text.lines()
                .map(String::strip)
                .filter(line -> line.startsWith("aws autoscaling " + action + " "))
                .distinct()
                .toList();
        Assertions.assertEquals(1, advised.size(), text);
        Path tools = Path.of(Tools.required("LAB_PYTHON")).getParent();
        Processes.run("env -i AWS_ACCESS_KEY_ID=lab AWS_SECRET_ACCESS_KEY=lab AWS_DEFAULT_REGION=us-east-1"
                + " AWS_EC2_METADATA_DISABLED=true '" + tools + "'/" + advised.getFirst() + " --endpoint-url " + apis);
    }

    public ControlledGroup cloud() {
        return emulatedGroup;
    }

    /** Leaves out the marks, which the voters renew at any time. */
    public Map<String, String> tagsWithoutMarks() {
        return emulatedGroup.tags().entrySet().stream()
                .filter(tag -> !tag.getKey().startsWith("etcd-aws:founders:"))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    public String name() {
        return emulatedGroup.group();
    }

    public ControlledAws aws() {
        return aws;
    }

    public List<LabNode> nodes() {
        return nodes;
    }

    public LabNode node(int index) {
        return nodes.get(index);
    }

    /** Returns the peers file of a node as all nodes of a new cluster write it. */
    public static String newClusterFile(LabNode self, List<LabNode> members) {
        return peersFile("new", self, members);
    }

    public static String existingClusterFile(LabNode self, List<LabNode> members) {
        return peersFile("existing", self, members);
    }

    private static String peersFile(String state, LabNode self, List<LabNode> members) {
        return "ETCD_INITIAL_CLUSTER_STATE=" + state + "\nETCD_NAME=" + self.id() + "\nETCD_INITIAL_CLUSTER=\""
                + initialCluster(members) + "\"\n";
    }

    public static String initialCluster(List<LabNode> members) {
        return members.stream()
                .map(node -> node.id() + "=" + node.peerUrl())
                .sorted()
                .collect(Collectors.joining(","));
    }

    /** Starts all nodes' etcd as a healthy cluster without the program, from the files that it would have written. */
    public LabGroup serving() {
        nodes.forEach(node -> node.writePeersFile(newClusterFile(node, nodes)));
        nodes.forEach(LabNode::startEtcd);
        awaitHealthy(nodes);
        awaitClients();
        return this;
    }

    /** Waits until each of these is a healthy member. */
    public static void awaitHealthy(List<LabNode> members) {
        for (LabNode node : members) {
            Awaitility.await(node.id() + " to be healthy")
                    .pollInterval(Duration.ofMillis(200))
                    .until(() -> node.etcdctl("endpoint", "health").exitCode() == 0);
        }
    }

    /** Returns the member list of a node. It maps each peer URL to {@code name}, {@code unstarted} or {@code learner}. */
    public static Map<String, String> members(LabNode node) {
        Map<String, String> members = new LinkedHashMap<>();
        for (String line : node.etcdctl("member", "list").succeeded().lines().toList()) {
            String[] fields = line.split(", ", -1);
            String state = fields[1].equals("unstarted") || fields[4].isEmpty() ? "unstarted" : fields[2];
            members.put(fields[3], fields[5].equals("true") ? "learner " + state : state);
        }
        return members;
    }

    /** Returns the cluster id that a node reports, in the format of the logs and the group's tag. */
    public static String clusterId(LabNode node) {
        return EtcdGateway.id(status(node).getAsJsonObject("header"), "cluster_id");
    }

    public static MemberId memberId(LabNode node) {
        return MemberId.parseHex(EtcdGateway.id(status(node).getAsJsonObject("header"), "member_id"));
    }

    public static boolean leads(LabNode node) {
        JsonObject status = status(node);
        return status.getAsJsonObject("header").get("member_id").equals(status.get("leader"));
    }

    private static JsonObject status(LabNode node) {
        return EtcdGateway.status(node, Duration.ofSeconds(5)).join().orElseThrow();
    }

    /** Waits until these nodes are healthy, and each lists exactly these nodes as started members. */
    public static void awaitMembers(List<LabNode> expected) {
        awaitHealthy(expected);
        Map<String, String> wanted = new LinkedHashMap<>();
        expected.forEach(node -> wanted.put(node.peerUrl(), node.id()));
        for (LabNode node : expected) {
            Awaitility.await("members as seen by " + node.id())
                    .untilAsserted(() -> Assertions.assertEquals(wanted, members(node)));
        }
    }

    void close() {
        nodes.forEach(LabNode::close);
        clients.ifPresent(OrdinaryClients::close);
    }
}
