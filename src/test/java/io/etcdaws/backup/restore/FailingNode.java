package io.etcdaws.backup.restore;

import io.etcdaws.Samples;
import io.etcdaws.backup.changes.RecordedKeyHash;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.recovery.RestorePortsProvider;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.os.ChildProcess;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.MemberFiles;
import io.etcdaws.simulation.program.ToolsModel;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Node a of a cluster whose other instances are terminated, but for those that have a revision here. It announces its {@link OutsideCalls}. */
final class FailingNode extends NodeWithKeys implements RestorePortsProvider {
    /** As after a kill for lack of memory. */
    static final EtcdSnapshotTool TOOL = new EtcdSnapshotTool(Path.of("etcdutl"), command -> {
        String call = String.join(" ", command.subList(0, 4));
        return OutsideCalls.fails(call) ? new ChildProcess.Ended(128 + 9, "", "") : ToolsModel.etcdutl(command);
    });

    static final List<Member> MEMBERS =
            Stream.of(1, 2, 3, 5, 6).map(Samples::member).toList();

    final SnapshotStore store;

    /** By the number of the node: the revision of an etcd that runs without a quorum. */
    final Map<Integer, Long> running = new HashMap<>();

    /** Whether the etcd on node b sends its data. */
    boolean peerSends = true;

    FailingNode(Path disk, SnapshotStore store) {
        super(disk, false, announcing(store));
        this.store = announcing(store);
    }

    private static SnapshotStore announcing(SnapshotStore store) {
        return (SnapshotStore) Proxy.newProxyInstance(
                FailingNode.class.getClassLoader(), new Class<?>[] {SnapshotStore.class}, (_, method, arguments) -> {
                    String names = Arrays.stream(arguments == null ? new Object[0] : arguments)
                            .filter(String.class::isInstance)
                            .limit(2)
                            .map(Object::toString)
                            .collect(Collectors.joining(" "));
                    if (method.getExceptionTypes().length > 0) {
                        OutsideCalls.make("store " + method.getName() + " " + names);
                    }
                    try {
                        Object answer = method.invoke(store, arguments);
                        return answer instanceof InputStream file && OutsideCalls.fails("store read " + names)
                                ? breakingOff(file)
                                : answer;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static InputStream breakingOff(InputStream file) {
        return new FilterInputStream(file) {
            @Override
            public int read(byte[] into, int from, int length) throws IOException {
                throw new IOException("connection reset");
            }
        };
    }

    void restore(RestoreRequest call) throws CommandFailedException, IOException {
        Runnable endClocks = Threads.use(clocks());
        try (RestoreExecutor restore = new RestoreExecutor(
                ports(), TOOL, target(), RestoreExecutor.Invocation.unattended(call, Duration.ofSeconds(30)))) {
            restore.apply(restore.plan());
        } finally {
            endClocks.run();
        }
    }

    void restore(RestoreRequest call, OutsideCalls calls) throws Exception {
        calls.during(directory, () -> {
            restore(call);
            return this;
        });
    }

    boolean hasRestoredData() {
        return data.inspect()
                .directory()
                .cluster()
                .filter(it -> !it.equals(Samples.CLUSTER))
                .isPresent();
    }

    /** Such as "revision 30". A restore raises the revision, so the keys tell it. */
    String revisionInPlace() throws IOException {
        String value = MemberFiles.in(directory).read().keys().values().get("k");
        return "revision " + (Long.parseLong(Objects.requireNonNull(value).substring(1)) + 1);
    }

    /** Fewer looks fit into each wait. */
    @Override
    public void sleep(Duration time) {
        super.sleep(Duration.ofSeconds(10));
    }

    @Override
    public Observation observe() {
        Observation alone = super.observe();
        DataDirectory here = alone.dataDirectory();
        Map<HostAddress, PeerState> peers = new HashMap<>(alone.peers());
        if (tag.equals("c1")) {
            running.keySet().forEach(node -> peers.put(Samples.address(node), probe(node)));
        } else if (running.containsKey(2)) {
            // That node confirms the restore, whatever it has.
            tag = tag.replace(" fenced i-0000000d", " fenced i-0000000b i-0000000d");
            peers.put(Samples.address(2), new PeerState.NotServing());
        }
        List<Instance> instances = Stream.of(1, 2, 4)
                .filter(node -> node != 2 || running.containsKey(2))
                .map(Samples::instance)
                .toList();
        ScalingGroup group = new ScalingGroup("etcd", instances.size(), instances, Optional.of(ClusterTag.parse(tag)));
        return Samples.observation(alone.now(), Samples.SELF, group, here, peers);
    }

    private PeerState probe(int node) {
        if (OutsideCalls.fails("etcd probe " + Samples.address(node))) {
            return new PeerState.Silent("timed out");
        }
        return node == 2 && !peerSends
                ? new PeerState.HoldsData(Samples.CLUSTER, MEMBERS, "3.5.0")
                : Samples.serving(Samples.CLUSTER, new MemberId(node), MEMBERS, Optional.empty(), false, false);
    }

    @Override
    public Map<InstanceId, Instance> lookUp(Set<InstanceId> ids, Observation seen) {
        return ids.stream()
                .collect(Collectors.toMap(id -> id, id -> seen.group().find(id).orElseGet(() -> terminated(id))));
    }

    private static Instance terminated(InstanceId id) {
        return new Instance(
                id,
                Samples.instance(1).lifecycle(),
                InstanceState.TERMINATED,
                Optional.empty(),
                Set.of(),
                "a",
                Optional.of(Samples.T0),
                Optional.of(GroupCase.NOW));
    }

    @Override
    public OptionalLong revision(HostAddress address) {
        return OutsideCalls.fails("etcd revision " + address) ? OptionalLong.empty() : revisionAt(address);
    }

    private OptionalLong revisionAt(HostAddress address) {
        return running.entrySet().stream()
                .filter(it -> Samples.address(it.getKey()).equals(address))
                .mapToLong(Map.Entry::getValue)
                .findFirst();
    }

    @Override
    public MemberSnapshot snapshotOf(HostAddress member) {
        if (OutsideCalls.fails("etcd snapshot " + member)) {
            throw new EtcdException(EtcdException.Kind.CONNECTION_REFUSED, "no etcd runs there");
        }
        long revision = revisionAt(member).orElseThrow();
        byte[] database = new DatabaseImage(BackupCase.keysAt(revision), 0).toBytes();
        return new MemberSnapshot(
                Samples.CLUSTER, Samples.A.id(), MEMBERS, "3.6.7", revision, new ByteArrayInputStream(database));
    }

    @Override
    public ChangeReplayer replay(EtcdSnapshotTool tool) {
        return replayWith(tool);
    }

    static ChangeReplayer replayWith(EtcdSnapshotTool tool) {
        return new ChangeReplayer(tool, (directory, _, _, hash) -> {
            OutsideCalls.make("etcd replay");
            return ToolsModel.applyLog(directory, hash.map(RecordedKeyHash::revision));
        });
    }

    @Override
    public Optional<String> serveInScratch(Path dataDirectory) throws IOException {
        OutsideCalls.make("etcd in scratch");
        return Optional.empty();
    }

    @Override
    public RestorePorts ports() {
        return super.ports();
    }

    @Override
    public EtcdSnapshotTool tool() {
        return TOOL;
    }

    @Override
    public RestoreExecutor.Target target() {
        return new RestoreExecutor.Target(directory, data, Samples.policy(DecisionPolicy.Role.MEMBER, false), false);
    }

    @Override
    public String write(RecordChange change, Observation seen) {
        throw new UnsupportedOperationException("no member serves in these tests");
    }

    @Override
    public String completeLaunchHook(Observation seen) {
        throw new AssertionError("there is no hook");
    }

    @Override
    public void close() {}
}
