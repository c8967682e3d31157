package io.etcdaws.backup.restore;

import static io.etcdaws.Samples.monotonic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.simulation.etcd.MemberFiles;
import io.etcdaws.simulation.program.ToolsModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The only node left of cluster c1, beside a new one that confirms each restore. Its databases have keys, so a test sees which data serves. */
class NodeWithKeys extends FakePorts {
    final Path directory;
    final EtcdData data;
    Instant clock = GroupCase.NOW;
    boolean oldClusterServes;

    /** The answers of AWS, counted from the first tag of this run, that still show the old tag. */
    Set<Integer> staleAnswers = Set.of();

    private final Optional<Path> log;
    private int answers;

    NodeWithKeys(Path disk, boolean hasSeparateLog, SnapshotStore store) {
        super(disk);
        directory = disk.resolve("data");
        log = hasSeparateLog ? Optional.of(disk.resolve("log")) : Optional.empty();
        data = new EtcdData(directory, EtcdData.Origin.SETTING, log);
        snapshots = Optional.of(SnapshotRepository.of(store, "etcd"));
    }

    /** With revision 35. */
    void createData() throws IOException {
        GroupCase.SURVIVOR.createData(directory);
        if (log.isPresent()) {
            Files.move(directory.resolve("member/wal"), log.get());
        }
    }

    void restore(RestoreRequest call, String typedTimes) throws CommandFailedException, IOException {
        Runnable endClocks = Threads.use(clocks());
        try (RestoreExecutor restore = new RestoreExecutor(
                ports(),
                new EtcdSnapshotTool(Path.of("etcdutl"), ToolsModel::etcdutl),
                new RestoreExecutor.Target(directory, data, Samples.policy(DecisionPolicy.Role.MEMBER, false), false),
                new RestoreExecutor.Invocation(call, Optional.empty(), true, Duration.ofMinutes(5), typedTimes))) {
            restore.apply(restore.plan());
        } finally {
            endClocks.run();
        }
    }

    /** Checks that a new cluster serves the keys that the old one had at this revision. */
    void assertServes(long revision) throws IOException {
        assertEquals(
                BackupCase.keysAt(revision).values(),
                MemberFiles.in(directory).read().keys().values());
        assertTrue(tag.startsWith(data.inspect().directory().cluster().orElseThrow() + " replaces "), tag);
    }

    @Override
    public Observation observe() {
        if (othersConfirm && !tag.contains("fenced")) {
            tag = tag.replace(
                    " on i-0000000a",
                    " on i-0000000a fenced " + Samples.instance(4).id());
        }
        String shown = !tag.equals("c1") && staleAnswers.contains(++answers) ? "c1" : tag;
        DataDirectory here = data.inspect().directory();
        PeerState etcd = here.identity()
                .filter(own -> own.cluster().equals(Samples.CLUSTER) ? oldClusterServes && tag.equals("c1") : unitRuns)
                .<PeerState>map(own -> Samples.serving(
                        own.cluster(), own.member(), List.of(Samples.A), Optional.of(own.member()), true, false))
                .orElseGet(PeerState.NotServing::new);
        ScalingGroup group = new ScalingGroup(
                "etcd", 2, List.of(Samples.instance(1), Samples.instance(4)), Optional.of(ClusterTag.parse(shown)));
        return Samples.observation(
                monotonic(clock),
                Samples.SELF,
                group,
                here,
                Map.of(Samples.SELF.address(), etcd, Samples.address(4), new PeerState.NotServing()));
    }

    @Override
    public Optional<SnapshotRepository> snapshotsForSaving(Observation seen) {
        return Optional.empty();
    }

    @Override
    public MemberSnapshot snapshotOf(HostAddress member) {
        return GroupCase.SURVIVOR.ports(directory, Optional.empty()).peers().snapshotOf(member);
    }

    @Override
    public ChangeReplayer replay(EtcdSnapshotTool tool) throws IOException {
        return GroupCase.SURVIVOR.ports(directory, Optional.empty()).machine().replay(tool);
    }

    @Override
    Instant now() {
        clock = clock.plusSeconds(1);
        return clock;
    }
}
